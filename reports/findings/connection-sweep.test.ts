/** Tests the report of a sweep of a connection system, which is timed by silent failures. */
import { expect, test } from 'vitest';
import type { Row } from '../../harness/base/result/row.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { tabulateDetectionTimes } from '../../harness/base/stats/survival.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../harness/dev/testing/results.ts';
import { deriveFindings } from '../../harness/judge/scoring/conclusions/findings.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import { buildTradeoffData } from '../charts/tradeoff/data.ts';
import { buildRunReport } from '../sections/run.ts';
import { formatScenarioSetup } from '../sections/setup.ts';
import { describeFindings } from './index.ts';

const SAMPLE = SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!;

/** Builds a row with one partition for each time. A negative time is a partition that ended undetected. */
function buildRow(name: string, times: readonly number[], figures: Partial<Row['figures']> = {}): Row {
  return {
    label: name,
    detector: name,
    title: name,
    params: {},
    metrics: { unreachable_time_p50: { value: null, n: times.length } },
    partitionsByTrial: times.map((time) => [time < 0 ? null : time]),
    trials: { falsePositives: times.map(() => [0]), suspected: [], detection: [], outcomes: [] },
    detection: [],
    crashes: 0,
    views: 0,
    phases: [],
    partitionTimes: tabulateDetectionTimes(
      times.map((time) => ({ kind: time < 0 ? 'censored' : 'detected', time: Math.abs(time) })),
    ),
    figures: {
      crashes: 0,
      typical: null,
      slowest: null,
      mean: null,
      unnoticed: 0,
      falsePositives: 0,
      suspectedWhileCut: 0,
      excused: 0,
      observedTime: 36_000_000,
      perHour: { value: 0, low: 0, high: 0.3 },
      phases: [],
      ...figures,
    },
  };
}

function buildRun(rows: readonly Row[], overrides: Partial<ScenarioResult> = {}): Result {
  const scenario = {
    ...SAMPLE,
    cluster: 'real' as const,
    length: 4000,
    rows,
    checks: [],
    warnings: [],
    links: [],
    testsConnections: true as const,
    ...overrides,
  };
  const run = { ...SAMPLE_RESULT_WITH_CHECKS, scenarios: [scenario], pooled: [] };
  return { ...run, findings: deriveFindings(run) };
}

/** Returns the detection times of 20 trials that cover an interval of 10 s. */
function coverPhases(timeout: number): number[] {
  return Array.from({ length: 20 }, (_, trial) => timeout + 500 * trial);
}

/** Builds a row with two crashes and no partition. */
function buildCrashRow(name: string, kind: 'killed' | 'silent', time: number): Row {
  const figures = { crashes: 2, typical: time, slowest: time, mean: time };
  const {
    partitionTimes,
    partitionsByTrial: _,
    trials: _trials,
    ...row
  } = buildRow(name, [time, time], figures);
  return { ...row, detectionTimes: partitionTimes!, failovers: [{ trial: 0, at: 0, kind, fault: 'crash' }] };
}

const SOME_FALSE_POSITIVES = { falsePositives: 35, perHour: { value: 3.5, low: 2.4, high: 4.9 } };
const HASTY = buildRow('hasty', coverPhases(1000), SOME_FALSE_POSITIVES);
const STEADY = buildRow('steady', coverPhases(2000));
const SLOW = buildRow('slow', coverPhases(3000));

test.each([
  [1, 'steady'],
  [20, 'hasty'],
])('with a budget of %d per hour, the headline and the chart choose %s', (budget, best) => {
  const run = buildRun([SLOW, HASTY, STEADY], { budget });
  expect(run.findings[0]).toMatchObject({ candidates: [best], crashes: 20 });
  expect(describeFindings(run)[0]!.more).toContain('detected all 20 silent failures');
  const { points, views } = buildTradeoffData(groupScenarios(run.scenarios)[0]!);
  expect(points.map(({ x }) => x.value)).toEqual([7.75, 5.75, 6.75]);
  expect(views[0]!.choices.map(({ id }) => id)).toEqual([best]);
});

test('configurations that differ by chance are tied', () => {
  const twin = buildRow('twin', coverPhases(2500).reverse());
  expect(buildRun([STEADY, twin]).findings[0]).toMatchObject({ candidates: ['steady', 'twin'] });
});

test('a short run names its leader within the budget, and the trials that would decide', () => {
  const rows = [buildRow('hasty', [1000, 6000], SOME_FALSE_POSITIVES), buildRow('slow', [3000, 8000])];
  expect(describeFindings(buildRun(rows, { budget: 20 }))[0]).toMatchObject({
    text: expect.stringMatching(/^Best so far: hasty, .* at most 20 /),
    more: expect.stringContaining('--trials 24'),
  });
});

test('a configuration that missed a partition is never the best', () => {
  const patchy = buildRow('patchy', [...coverPhases(100).slice(1), -20_000]);
  expect(buildRun([patchy, STEADY]).findings[0]).toMatchObject({ candidates: ['steady'] });
  const blind = [buildRow('a', [-9000]), buildRow('b', [-9000])];
  expect(describeFindings(buildRun(blind))[0]!.text).toMatch(/^No configuration detected/);
});

test('a crash ranks configurations only if it leaves the sockets open', () => {
  const crash = (kind: 'killed' | 'silent') =>
    buildRun([buildCrashRow('steady', kind, 200), buildCrashRow('slow', kind, 100)]);
  expect(crash('silent').findings[0]).toMatchObject({ candidates: ['slow'] });
  expect(describeFindings(crash('killed'))[0]!.more).toContain('add the scenario silent');

  const scenarios = [...crash('killed').scenarios, ...buildRun([STEADY, SLOW], { id: 'silent' }).scenarios];
  expect(groupScenarios(scenarios)[0]!.configurations.map(({ mean }) => Math.round(mean!))).toEqual([
    6750, 7750,
  ]);
});

test('a refused connection is not a silent failure', () => {
  const run = buildRun([STEADY, SLOW], { faults: [{ fault: 'partition', kind: 'refuse', at: 0 }] });
  expect(run.findings[0]).toMatchObject({ kind: 'nothing to compare' });
});

test('claims nothing about false positives if no live peer was observed', () => {
  const run = buildRun([
    buildRow('a', [900], { observedTime: 0 }),
    buildRow('b', [400], { observedTime: 3 }),
  ]);
  expect(describeFindings(run)[0]).toMatchObject({
    text: 'Detection of a silent failure: p50 0.40 s with b and p50 0.90 s with a.',
    more: expect.stringContaining('False positives were not measured'),
  });
});

test('reports the trial length of each configuration, and that their faults differ', async () => {
  const run = buildRun([
    { ...buildCrashRow('steady', 'silent', 1000), timing: { length: 4000, phases: [] } },
    { ...buildCrashRow('slow', 'silent', 3000), timing: { length: 10_000, phases: [] } },
  ]);
  expect(formatScenarioSetup(run.scenarios[0]!)).toContain('4 s to 10 s');
  const files = await renderReportFiles(buildRunReport(run), ['markdown']);
  expect(Object.values(files)[0]).toContain('different faults');
});

test('a boolean setting keeps its name', () => {
  const rows = [STEADY, SLOW].map((row, i) => ({
    ...row,
    label: `ws careful=${i === 0}`,
    detector: 'ws',
    traffic: {},
  }));
  expect(describeFindings(buildRun(rows))[0]!.text).toContain('Best: ws careful=true.');
});

test('a chart does not recommend a system whose measured rate exceeds the budget', () => {
  const hasty = buildRow('hasty', [500, 500], {
    falsePositives: 6,
    perHour: { value: 360, low: null, high: null },
  });
  const { scenarios } = buildRun([
    hasty,
    buildRow('steady', [1000, 1000], { observedTime: 60_000, perHour: { value: 0, low: 0, high: 180 } }),
  ]);
  const { views } = buildTradeoffData(groupScenarios(scenarios)[0]!);
  expect(views[0]!.choices.map(({ id }) => id)).not.toContain('hasty');
});
