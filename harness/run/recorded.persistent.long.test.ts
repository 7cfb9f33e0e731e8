import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ScenarioResult } from '../base/result.ts';
import {
  createTestFolder,
  selectProjectScenariosAndTraces,
  simulateAndWriteResult,
  writeTestConfigFile,
  writeTestFiles,
} from '../dev/testing/projects.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  writeTestTrace,
} from '../dev/testing/traces.ts';
import { groupScenarios } from '../judge/scoring/totals/summary.ts';
import { parseTargets } from '../judge/tuning/targets.ts';
import { resolveCurrentConfigurations } from '../operations/tune/judge/in-use.ts';
import { parseDetectorArguments } from '../operations/tune/judge/named-detectors.ts';
import { recommendConfigurationForTargets } from '../operations/tune/judge/recommend.ts';

const INDEX = new URL('../index.ts', import.meta.url).href;

/**
 * The source code of a detector that keeps suspecting the peer during the heartbeats `from` to `to`
 * (exclusive). After any other heartbeat, it uses a fixed `timeout`.
 */
const DISTRUST = `import { defineDetector, z } from '${INDEX}';
export default defineDetector({
  params: { from: z.number().default(0), to: z.number().default(1e9), timeout: z.number().default(300) },
  create: ({ from, to, timeout }) => ({ heartbeat: (at, seq) => (seq >= from && seq < to ? at : at + timeout) }),
});`;

/** A trace of 1000 heartbeats, one every 100 ms. Before them, the 100 heartbeats of the lead-in warm the detector up. */
const trace = buildTestTrace([buildTestObservation(buildSteadyHeartbeats(1000, 100))]);

async function replay(detectors: readonly string[]): Promise<{ scenario: ScenarioResult; exit: number }> {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'distrust.ts': DISTRUST });
  writeTestTrace(join(folder, 'office.fltrace'), trace);
  const thresholds = { false_positives: '<= 1', detection_time: 'p(50) < 1s' };
  writeTestConfigFile(folder, {
    projects: [{ name: 'wan', traces: ['*.fltrace'], detectors: [...detectors], thresholds }],
  });
  const { result, exit } = await simulateAndWriteResult(
    [],
    folder,
    undefined,
    (await selectProjectScenariosAndTraces(folder)).traces,
  );
  return { scenario: result.scenarios[0]!, exit };
}

const SUSPICIONS = [
  ['from the first heartbeat', 'from=0', 1, { count: 1, endless: 1, longest: 99_900 }, ['fail', 'fail']],
  ['from the warm-up', 'from=50', 1, { count: 1, endless: 1, longest: 99_900 }, ['fail', 'fail']],
  [
    'from the first scored heartbeat',
    'from=100',
    1,
    { count: 1, endless: 1, longest: 99_900 },
    ['fail', 'fail'],
  ],
  ['for the last tenth', 'from=1000', 1, { count: 1, endless: 1, longest: 9900 }, ['fail', 'pass']],
  ['beyond the warm-up', 'from=50,to=200', 1, { count: 1, endless: 0, longest: 10_000 }, ['pass', 'pass']],
  ['only in the warm-up', 'from=0,to=100', 0, undefined, ['pass', 'pass']],
  ['from the warm-up, within the allowance', 'from=98,to=103', 0, undefined, ['pass', 'pass']],
  // The allowance starts with heartbeat 501, which is the first heartbeat sent after the suspicion began.
  ['until the allowance ends', 'from=500,to=506', 1, undefined, ['pass', 'pass']],
  ['one heartbeat longer', 'from=500,to=507', 1, { count: 1, endless: 0, longest: 700 }, ['pass', 'pass']],
];

test.each([0, 1])('suspicions in a trace that exit with %i', async (expectedExit) => {
  const cases = SUSPICIONS.filter((row) => Number(row.at(-1).includes('fail')) === expectedExit);
  const { scenario, exit } = await replay(cases.map(([, params]) => `./distrust.ts:${params}`));
  for (const [index, [name, , falsePositives, persistent, verdicts]] of cases.entries()) {
    const row = scenario.rows[index]!;
    const checks = scenario.checks.filter((check) => check.row === row.label);
    expect([row.figures.falsePositives, row.persistent], name).toEqual([falsePositives, persistent]);
    expect(
      checks.map(({ verdict }) => verdict),
      name,
    ).toEqual(verdicts);
  }
  expect(exit).toBe(expectedExit);
});

test('a recorded row with 1 % accuracy is not ranked, although none of its suspicions persists', async () => {
  const { scenario } = await replay(['fixed:timeout=1ms|300ms']);
  expect(scenario.rows[0]!.metrics['query_accuracy']!.value).toBeCloseTo(0.01, 6);
  expect(scenario.rows[0]!.persistent).toBeUndefined();
  const { configurations } = groupScenarios([{ ...scenario, checks: [] }])[0]!;
  expect(configurations.map(({ isComparable, isParetoOptimal }) => [isComparable, isParetoOptimal])).toEqual([
    [false, false],
    [true, true],
  ]);
});

async function tune(
  detectors: readonly string[],
  today: readonly string[] = [],
): ReturnType<typeof recommendConfigurationForTargets> {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'distrust.ts': DISTRUST });
  return recommendConfigurationForTargets({
    file: 'office.fltrace',
    trace,
    targets: parseTargets(['false_positive_rate < 1000/h']),
    detectors: parseDetectorArguments(detectors, folder),
    ...(await resolveCurrentConfigurations(today, folder)),
    interval: undefined,
    warmup: undefined,
    thresholds: 2,
    folder,
    jobs: 1,
    cache: undefined,
    stop: new AbortController().signal,
    progress: () => undefined,
  });
}

test.each([
  ['never ends', 'from=0'],
  ['ends in the half that chooses', 'from=200,to=220'],
  ['begins in the half that tests', 'from=900'],
  ['begins and ends in the half that tests', 'from=900,to=920'],
])('tune does not recommend a faster setting whose persistent suspicion %s', async (_, params) => {
  const { rows, recommended } = await tune([`./distrust.ts:${params}`, 'fixed:timeout=1s']);
  expect(rows[recommended!]!.point.detector).toBe('fixed');
});

test('tune recommends the same detector without a persistent suspicion', async () => {
  const { rows, recommended } = await tune(['./distrust.ts:to=0', 'fixed:timeout=1s']);
  expect(rows[recommended!]!.point.detector).toBe('distrust');
});

test('tune does not keep a setting in use whose suspicion never ends', async () => {
  const { rows, decision } = await tune(['fixed:timeout=1s'], ['./distrust.ts:from=900']);
  expect(rows[0]).toMatchObject({ today: true, verdict: 'fail' });
  expect(decision).not.toBe('keep');
});
