import { expect, test } from 'vitest';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { buildTestEvidence } from '../../../dev/testing/literal-evidence.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';
import {
  type DetectorSpecList,
  type HeartbeatArrivalFunction,
  REPEATED_CRASHES_SCENARIO,
  scoreScriptedTrials,
} from '../../../dev/testing/trials.ts';
import { LatenessTally } from '../overhead/lateness.ts';
import { findFailoverWarnings } from '../programs/failover-warnings.ts';

test('warns if the replay of a detector differs from its live opinions', async () => {
  const fixed = (timeout: string): DetectorSpecList => [{ use: 'fixed', with: { timeout }, grid: {} }];
  const { candidates } = await resolveCandidates(fixed('400ms'), 100, '.');
  const same = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, {
    candidates,
    detectors: fixed('400ms'),
  });
  expect(same.result.warnings).toEqual([]);
  const other = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, {
    candidates,
    detectors: fixed('180ms'),
  });
  // The warning covers all 24 suspicions of the run.
  expect(other.result.warnings).toMatchObject([
    {
      id: 'disagreement',
      message: expect.stringContaining('24 state changes occurred only live, and 24 only'),
    },
  ]);
});

test('warns of rough intervals if false positives cluster in few blocks of time', async () => {
  const warnings = async (length: string, network: HeartbeatArrivalFunction) => {
    const fault = { fault: 'latency', delay: '400ms', from: 'senders', every: '10s', for: '4s' } as const;
    const phases = [{ name: 'a', for: length, faults: [{ ...fault, to: 'observer' }] }];
    return (await scoreScriptedTrials({ warmup: '3s', phases }, { network })).result.warnings;
  };
  const fast: HeartbeatArrivalFunction = (_, at) => at + 1;
  // Each slow period causes false positives on all links at once.
  const slow: HeartbeatArrivalFunction = (_, at) =>
    at >= 3000 && (at - 3000) % 10_000 < 4000 ? at + 401 : at + 1;
  expect(await warnings('60s', slow)).toMatchObject([
    { id: 'few-blocks', message: expect.stringContaining('this run has only 15 independent time blocks') },
  ]);
  expect(await warnings('60s', fast)).toEqual([]);
  // This run has too few time blocks for a confidence interval, so there is no interval to warn about.
  expect(await warnings('25s', slow)).toEqual([]);
});

test.each([
  ['a scenario', {}, true],
  ['a cross-check', { repeats: 'other' }, false],
])('a short warm-up of %s', async (_, identity, isReported) => {
  const scenario = { warmup: '1s', duration: '5s', detectors: ['cassandra'] };
  const { warnings } = await scoreSimulatedScenario(scenario, {}, identity);
  expect(warnings.some(({ id }) => id === 'short-warmup')).toBe(isReported);
});

test('warns if timeouts are still far from their final value after the warm-up', async () => {
  const warnings = async (warmup: string, detectors: DetectorSpecList) =>
    (await scoreScriptedTrials({ warmup, phases: [{ name: 'a', for: '5s' }] }, { detectors })).result
      .warnings;
  const settled = [{ use: 'phi', with: { window: 1000, minStd: '10ms' }, grid: {} }];
  expect(await warnings('3s', settled)).toEqual([]);
  const guessing = [{ use: 'akka', with: { minStd: '1ms', firstEstimate: '1s', pause: '0ms' }, grid: {} }];
  expect((await warnings('1s', guessing)).map(({ id }) => id)).toEqual(['short-warmup']);
  const phases = [
    { name: 'learning', for: '110s', score: false },
    { name: 'a', for: '5s' },
  ];
  const { result } = await scoreScriptedTrials({ warmup: '1s', phases }, { detectors: guessing });
  expect(result.warnings).toEqual([]);
});

test('warns of late timers, but not of a difference between live and replay', async () => {
  const { result } = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, { late: 30 });
  const row = result.rows[0]!;
  expect(row.metrics['lateness_p50']!.value).toBeCloseTo(30, 6);
  expect(result.metrics['harness_lateness_p99']!.value).toBeCloseTo(30, 6);
  expect(result.warnings.map(({ id }) => id)).toContain('late-suspicions');
  expect(result.warnings.map(({ id }) => id)).not.toContain('disagreement');
});

test('counts the faults that struck during an outage, for each figure that leaves them out', () => {
  const overhead = { lateness: new LatenessTally(), crashLateness: new LatenessTally(), watched: 0 };
  const counted = { time: 3000, end: 'took over' };
  const leftOut = { time: 0, end: 'took over', duringOutage: true };
  const fault = (downtime: object, outage: object, second: object, others = {}) => ({
    kind: 'killed',
    noticed: 100,
    downtime,
    outage,
    patient: [{ patience: 20_000, ...second }],
    ...others,
  });
  const warningsAfter = (...failovers: object[]) => {
    const evidence = new Map([['etcd', buildTestEvidence({ cluster: { failovers } as never })]]);
    const run = { evidence, overhead, detectorFailures: [], disagreements: [], unsettled: [], cliffs: [] };
    return findFailoverWarnings(run as never).filter(({ id }) => id === 'faults-during-outage');
  };
  const first = fault(counted, counted, counted);
  expect(warningsAfter(first, first)).toEqual([]);
  // The warning `early-faults` already counts this fault.
  expect(warningsAfter(first, fault(leftOut, leftOut, leftOut, { early: true }))).toEqual([]);
  expect(warningsAfter(first, fault(counted, counted, leftOut))[0]!.message).toMatch(
    /left out: 1 of 2 for the downtime of the client with a 20 s timeout$/,
  );
  expect(
    warningsAfter(first, fault(leftOut, leftOut, counted), fault(counted, leftOut, counted)),
  ).toMatchObject([
    {
      candidate: 'etcd',
      message: expect.stringMatching(/: 1 of 3 for write_downtime, 2 of 3 for write_outage$/),
    },
  ]);
});

test.each([
  ['a crash that the model missed too', 'killed', null, []],
  ['a crash that the model detected', 'killed', 2100, ['silent-members']],
  ['a partition, about which the model’s crashes say nothing', 'isolated', null, ['silent-members']],
])('whether a log without a detection gets a warning after %s', (_, kind, slowest, ids) => {
  const overhead = { lateness: new LatenessTally(), crashLateness: new LatenessTally(), watched: 0 };
  const cluster = { failovers: [{ kind, node: 'n1' }] } as never;
  const evidence = new Map([['redis', buildTestEvidence({ cluster })]]);
  const rows = [{ modelOf: 'redis', figures: { crashes: 1, slowest } }];
  const run = {
    evidence,
    rows,
    overhead,
    detectorFailures: [],
    disagreements: [],
    unsettled: [],
    cliffs: [],
  };
  expect(findFailoverWarnings(run as never).map(({ id }) => id)).toEqual(ids);
});

test.each([
  ['stopped', 'serf', []],
  ['killed', 'serf', ['silent-members']],
  ['stopped', 'redis', ['silent-members']],
])('only an announced shutdown needs no logged detection: a %s node of %s', (kind, label, ids) => {
  const run = {
    evidence: new Map([[label, buildTestEvidence({ cluster: { failovers: [{ kind, node: 'n1' }] } })]]),
    announcingShutdown: ['serf'],
    overhead: { lateness: new LatenessTally(), crashLateness: new LatenessTally(), watched: 0 },
    detectorFailures: [],
    disagreements: [],
    unsettled: [],
    cliffs: [],
  };
  expect(findFailoverWarnings(run).map(({ id }) => id)).toEqual(ids);
});

test.each([
  ['client', []],
  ['server', ['silent-members']],
])('if only the client watches, an undetected crash of the %s gets %j', (node, ids) => {
  const overhead = { lateness: new LatenessTally(), crashLateness: new LatenessTally(), watched: 0 };
  const cluster = { failovers: [{ kind: 'killed', node }] } as never;
  const run = {
    evidence: new Map([['heartbeat', buildTestEvidence({ cluster })]]),
    watchers: ['client'],
    overhead,
    detectorFailures: [],
    disagreements: [],
    unsettled: [],
    cliffs: [],
  };
  expect(findFailoverWarnings(run as never).map(({ id }) => id)).toEqual(ids);
});
