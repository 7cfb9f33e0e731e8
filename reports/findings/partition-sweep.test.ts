/** Tests the report of a sweep whose detection times come from partitions. */
import { expect, test } from 'vitest';
import type { Row } from '../../harness/base/result/row.ts';
import type { Result } from '../../harness/base/result.ts';
import { tabulateDetectionTimes } from '../../harness/base/stats/survival.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../harness/dev/testing/results.ts';
import { deriveFindings } from '../../harness/judge/scoring/findings.ts';
import { groupScenarios } from '../../harness/judge/scoring/summary.ts';
import { buildTradeoffData } from '../charts/tradeoff/data.ts';
import { describeFindings } from '../findings.ts';
import { buildRunReport } from '../sections/run.ts';
import { formatScenarioSetup } from '../sections/setup.ts';

const SAMPLE = SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!;

/** Builds a row with one partition for each time. A negative time is a partition that ended undetected. */
function buildRow(name: string, times: readonly number[], figures: Partial<Row['figures']> = {}): Row {
  return {
    label: name,
    detector: name,
    title: name,
    params: {},
    metrics: {},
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
      observedTime: 60_000,
      perHour: { value: 0, low: 0, high: 180 },
      phases: [],
      ...figures,
    },
  };
}

function buildRun(...rows: readonly Row[]): Result {
  const scenario = {
    ...SAMPLE,
    cluster: 'real' as const,
    length: 4000,
    rows,
    checks: [],
    warnings: [],
    links: [],
  };
  const run = { ...SAMPLE_RESULT_WITH_CHECKS, scenarios: [scenario], pooled: [] };
  return { ...run, findings: deriveFindings(run) };
}

const HASTY = buildRow('hasty', [500, 600, 700], {
  falsePositives: 2,
  perHour: { value: 120, low: 15, high: 430 },
});
const STEADY = buildRow('steady', [1000, 1200, 1900]);
const SLOW = buildRow('slow', [3000, 3100, 3200]);

test('names the fastest configuration without false positives, and charts the medians', async () => {
  const run = buildRun(SLOW, HASTY, STEADY);
  expect(describeFindings(run)[0]).toMatchObject({
    text: 'Too little data to rank the configurations (1 link-minute). So far, steady is the fastest with no false positives (partition detection p50 1.20 s).',
    more: 'Of the faster ones, hasty had 2 false positives.',
  });
  const { points } = buildTradeoffData(groupScenarios(run.scenarios)[0]!, [1]);
  expect(points.map(({ x }) => x.value)).toEqual([3.1, 0.6, 1.2]);

  const files = await renderReportFiles(buildRunReport(run), ['markdown']);
  expect(Object.values(files)[0]).toMatch(/steady +\| +1\.20 s \| +1\.90 s \| +0 \|/);
});

test('a configuration that missed a partition is never the best', () => {
  const patchy = buildRow('patchy', [400, 500, -9000]);
  expect(describeFindings(buildRun(patchy, STEADY))[0]).toMatchObject({
    text: expect.stringContaining('So far, steady is the fastest'),
    more: 'Of the faster ones, patchy missed a partition.',
  });
  expect(describeFindings(buildRun(patchy, HASTY))[0]!.text).toMatch(/^Every configuration had/);
  const blind = [buildRow('a', [-9000]), buildRow('b', [-9000])];
  expect(describeFindings(buildRun(...blind))[0]!.text).toMatch(/^No configuration detected/);
});

test('claims nothing about false positives if no live peer was observed', () => {
  const run = buildRun(buildRow('a', [900], { observedTime: 0 }), buildRow('b', [400], { observedTime: 3 }));
  expect(describeFindings(run)[0]).toMatchObject({
    text: 'Partition detection: p50 0.40 s with b and p50 0.90 s with a.',
    more: expect.stringContaining('False positives were not measured'),
  });
});

test('reports the trial length of each configuration, and that their faults differ', () => {
  const run = buildRun(
    { ...STEADY, timing: { length: 4000, phases: [] } },
    { ...SLOW, timing: { length: 10_000, phases: [] } },
  );
  expect(formatScenarioSetup(run.scenarios[0]!)).toContain('4 s to 10 s');
  expect(describeFindings(run)[0]!.more).toContain('different faults');
});

test('a boolean setting keeps its name', () => {
  const rows = [STEADY, SLOW].map((row, i) => ({
    ...row,
    label: `ws careful=${i === 0}`,
    detector: 'ws',
    traffic: {},
  }));
  expect(describeFindings(buildRun(...rows))[0]!.text).toContain('So far, ws careful=true is');
});

test('a chart does not recommend a system whose measured rate exceeds the budget', () => {
  const crashes = (time: number) => ({ crashes: 2, typical: time, slowest: time, mean: time });
  const hasty = buildRow('hasty', [], {
    ...crashes(500),
    falsePositives: 6,
    perHour: { value: 360, low: null, high: null },
  });
  const { scenarios } = buildRun(hasty, buildRow('steady', [], crashes(1000)));
  const { views } = buildTradeoffData(groupScenarios(scenarios)[0]!, [1]);
  expect(views[0]!.choices.map(({ id }) => id)).not.toContain('hasty');
});
