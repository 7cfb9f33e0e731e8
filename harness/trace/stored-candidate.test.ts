import { expect, test } from 'vitest';
import type { Candidate } from '../base/model/candidate.ts';
import { resolveCandidatesByName } from '../candidates/loading/resolve.ts';
import { buildTestProtocol } from '../dev/testing/literal-patterns.ts';
import { hashCandidates } from './run-folder.ts';
import { restoreCandidate, toStoredCandidate } from './stored-candidate.ts';

const STORED = { label: 'system:akka threshold=12', detector: 'phi', params: { threshold: 12 } } as const;

test('what the user wrote changes neither the stored candidate nor its hash', () => {
  const candidate: Candidate = { ...STORED, modelledSystem: 'akka', writtenParams: { threshold: '12' } };
  expect(JSON.stringify(toStoredCandidate(candidate))).toBe(JSON.stringify(STORED));
  expect(hashCandidates([candidate])).toBe(hashCandidates([STORED]));
});

test.each([
  ['system:akka', 1000, {}],
  ['system:akka', 100, {}],
  [
    'system:akka:threshold=12,acceptable-heartbeat-pause=5s',
    100,
    { threshold: '12', 'acceptable-heartbeat-pause': '5s' },
  ],
  ['system:akka:scale=2,threshold=12', 100, { threshold: '12' }],
])('restores the model %s at an interval of %i ms', async (spec, interval, writtenParams) => {
  const [candidate] = (await resolveCandidatesByName([spec], interval, 'test')) as [Candidate];
  expect([candidate.modelledSystem, candidate.writtenParams]).toEqual(['akka', writtenParams]);
  expect(restoreCandidate(toStoredCandidate(candidate))).toEqual(candidate);
});

test('restores the path of a modelled system', () => {
  const { modelledSystem } = restoreCandidate({ ...STORED, label: 'system:./my store.ts ×0.1 timeout=1s' });
  expect(modelledSystem).toBe('./my store.ts');
});

test.each<Candidate>([
  { ...STORED, label: 'phi threshold=12' },
  { ...STORED, pattern: buildTestProtocol('system:akka', { counts: 'dead' }) },
])('restores no modelled system for %j', (candidate) => {
  expect(restoreCandidate(toStoredCandidate(candidate))).toEqual(candidate);
});
