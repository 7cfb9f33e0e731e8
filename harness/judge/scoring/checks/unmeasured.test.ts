/** Tests thresholds on a real system, using hand-written measurements. */
import { describe, expect, test } from 'vitest';
import { buildTestEvidence } from '../../../dev/testing/literal-evidence.ts';
import { buildTestClusterSystem, buildTestConnectionSystem } from '../../../dev/testing/literal-patterns.ts';
import type { ClusterEvidence } from '../totals/cluster.ts';
import { evaluateThresholds, explainUnmeasuredThreshold } from './checks.ts';
import { readThresholds } from './thresholds.ts';

const pattern = buildTestClusterSystem();

function check(metric: string, limit: string, writes: ClusterEvidence['writes']) {
  const { thresholds } = readThresholds({ [metric]: limit }, { phases: [] });
  const cluster = { writes, traffic: {}, upSeconds: 60 } as ClusterEvidence;
  return evaluateThresholds(
    thresholds.map((threshold) => ({ ...threshold, where: 'test' })),
    { label: 'redis', detector: 'redis' },
    () => buildTestEvidence({ cluster }),
    {
      candidate: { pattern },
      cluster: 'real',
      hasWrites: writes !== undefined,
      isPartial: false,
      plansCrashes: () => true,
    },
  )[0]!;
}

test.each([
  [{ confirmed: 900, lost: 0 }, 'pass', /^0 in this run/],
  [{ confirmed: 900, lost: 1 }, 'fail', /^1 in this run/],
  [{ confirmed: 900, lost: null }, 'fail', /^not measured: .*read back/],
  [{ confirmed: 0, lost: 0 }, 'fail', /^not measured: .*read back/],
  [undefined, 'fail', /^not measured: no client wrote/],
])('writes_lost <= 0 with the writes %j: %s', (writes, verdict, why) => {
  expect(check('writes_lost', '<= 0', writes)).toMatchObject({ verdict, why: expect.stringMatching(why) });
});

test.each([
  ['bytes_sent', '< 1MB/s'],
  ['messages_per_node', '< 1000/s'],
  ['state_bytes', '< 1MB'],
  ['peak_messages', '< 1000'],
])('%s of a real system is not measured, so it fails', (metric, limit) => {
  expect(check(metric, limit, { confirmed: 900, lost: 0 })).toMatchObject({
    verdict: 'fail',
    why: expect.stringMatching(/^not measured/),
    measured: { value: null },
  });
});

test.each([
  ['bytes_sent', '< 1kB/s'],
  ['wire_bytes_sent', '< 1kB/s'],
  ['messages_sent', '< 10/s'],
])('%s of a connection system is measured, also if an end is a command', (metric, limit) => {
  const [threshold] = readThresholds({ [metric]: limit }, { phases: [] }).thresholds;
  const explain = (ends: { commands?: 'client'[] }) => {
    return explainUnmeasuredThreshold(threshold!, {
      candidate: { pattern: buildTestConnectionSystem(ends) },
      cluster: 'real',
    });
  };
  expect(explain({})).toBeUndefined();
  expect(explain({ commands: ['client'] })).toBeUndefined();
});

describe('a threshold that the subject has no metric for', () => {
  function verdicts(body: Record<string, string>, subject: object | undefined, marks: object) {
    const { thresholds } = readThresholds(body, { phases: [] });
    const candidate = { label: 'own', detector: 'own', pattern: subject };
    return evaluateThresholds(
      thresholds.map((threshold) => ({ ...threshold, where: 'test', ...marks })),
      candidate,
      () => buildTestEvidence(),
      { candidate, cluster: 'real', hasWrites: false, isPartial: false, plansCrashes: () => true },
    ).map(({ verdict }) => verdict);
  }
  const WRITES = { writes_lost: '<= 0' };
  const DISAGREEMENT = { disagreement: '< 1%' };

  test.each([
    ['writes of a detector', WRITES, undefined, false],
    ['writes of a system without a client', WRITES, { ...pattern, hasClient: false }, false],
    ['writes of a system whose client never wrote', WRITES, pattern, true],
    ['disagreement without a pattern', DISAGREEMENT, undefined, false],
    ['memory per peer of a system', { state_bytes: '< 1MB' }, pattern, false],
  ])('%s: fails in a scenario file, and in a config file only if it applies', (_, body, subject, applies) => {
    expect(verdicts(body, subject, {})).toEqual(['fail']);
    expect(verdicts(body, subject, { shared: true })).toEqual([applies ? 'fail' : 'inconclusive']);
    expect(verdicts(body, subject, { shared: true, skipped: 'for other subjects' })).toEqual(
      applies ? ['fail'] : [],
    );
  });
});
