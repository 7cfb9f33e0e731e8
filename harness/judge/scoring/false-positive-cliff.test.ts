import { expect, test } from 'vitest';
import { planFirstTestTrial } from '../../dev/testing/scenarios.ts';
import { buildTestPlannedScenario, simulateTestTrial } from '../../dev/testing/simulated.ts';
import {
  createInMemoryTrialSource,
  REPEATED_CRASHES_SCENARIO,
  scoreScriptedTrials,
} from '../../dev/testing/trials.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import { loadDetector } from '../candidates/load.ts';
import { createOpinionSource } from '../candidates/opinions.ts';
import { resolveCandidates } from '../candidates/resolve.ts';
import { scoreScenario } from './score.ts';

/**
 * Returns a scenario that loses one heartbeat in ten, so that gaps are close to multiples of the 100 ms
 * interval.
 */
const lossy = (senders: number, length: string): Partial<ScenarioInput> => ({
  topology: { shape: 'star', senders },
  heartbeat: { interval: '100ms' },
  warmup: '3s',
  background: [{ fault: 'loss', rate: '10%' }],
  phases: [{ name: 'a', for: length }],
});

const candidatesOf = async (...timeouts: string[]) =>
  (await resolveCandidates([{ use: 'fixed', with: {}, grid: { timeout: timeouts } }], 100, '.')).candidates;

async function scored(given: Partial<ScenarioInput>, ...timeouts: string[]) {
  const trialPlan = planFirstTestTrial(given);
  const trial = await simulateTestTrial(trialPlan);
  const scenario = buildTestPlannedScenario([trialPlan], await candidatesOf(...timeouts));
  const { result } = (await scoreScenario(scenario, () => createInMemoryTrialSource([trial])))!;
  return {
    warnings: result.warnings.filter(({ id }) => id === 'cliff').map(({ message }) => message),
    counts: result.rows.map(({ metrics }) => metrics['false_positives']!.value!),
  };
}

test('warns if slightly earlier or later deadlines change the false positives several-fold', async () => {
  const { warnings, counts } = await scored(lossy(5, '30s'), '200ms', '206ms', '250ms', '291ms');
  const [at200, at206, at250] = counts as [number, number, number];
  expect(at200).toBeGreaterThan(3 * at206);
  expect(at250).toBe(at206);
  const [late, early, ...others] = warnings;
  expect(late).toBe(
    `a 3% longer timeout would give fixed timeout=200ms ${at206} false positives instead of ${at200}`,
  );
  expect(early).toMatch(/^a 3% shorter timeout would give fixed timeout=206ms .* instead of/);
  expect(others).toEqual([]);
});

test('replays a bounded sample of long trials', async () => {
  const { warnings } = await scored(lossy(2, '30m'), '200ms', '250ms');
  expect(warnings).toEqual([
    expect.stringMatching(/ fixed timeout=200ms .* \(in a sample of 10000 heartbeats\)$/),
  ]);
});

test('says nothing if there are too few false positives to tell', async () => {
  const { warnings, counts } = await scored(lossy(1, '8s'), '200ms');
  expect(counts[0]).toBeGreaterThan(3);
  expect(warnings).toEqual([]);
});

test('moves deadlines of live detectors too, but not opinions that no deadline decides', async () => {
  // Every tenth heartbeat is lost, and the heartbeat after it arrives 1 ms late.
  const network = (_: unknown, at: number, seq: number) =>
    seq % 10 === 9 ? undefined : at + (seq % 10 === 0 ? 1 : 0);
  const detectors = [{ use: 'fixed', with: { timeout: '200ms' }, grid: {} }];
  const { result } = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, { network, detectors });
  expect(result.warnings).toMatchObject([
    { id: 'cliff', message: expect.stringMatching(/ 0 false positives instead of/) },
  ]);

  const trialPlan = planFirstTestTrial(lossy(5, '30s'));
  const trial = await simulateTestTrial(trialPlan);
  const [candidate] = await candidatesOf('200ms');
  const source = createOpinionSource(candidate!, await loadDetector(candidate!), 0);
  const decided = await scoreScenario(
    buildTestPlannedScenario([trialPlan], [candidate!]),
    () => createInMemoryTrialSource([trial]),
    [source],
  );
  expect(decided!.result.warnings).toEqual([]);
});
