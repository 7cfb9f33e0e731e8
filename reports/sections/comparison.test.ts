import { expect, test } from 'vitest';
import { buildComparisonSide, DEFAULT_TEST_COMPARE_OPTIONS } from '../../harness/dev/testing/comparisons.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { MARKUP_INJECTION_STRING } from '../../harness/dev/testing/results.ts';
import { compareSides } from '../../harness/judge/compare/compare.ts';
import type { CompareResult } from '../../harness/judge/compare/result.ts';
import { compileVegaLite } from '../charts/compile.ts';
import { buildComparisonReport, formatComparisonHeadline } from './comparison.ts';
import { formatChangeConfidenceInterval } from './comparison-tables.ts';
import { formatRatioAsChange } from './ratio.ts';

async function compareText(given: CompareResult): Promise<string> {
  return (await renderReportFiles(buildComparisonReport(given), ['terminal']))['stdout']!;
}

/** Returns the chart of the comparison's first scenario. */
function chartOf(given: CompareResult) {
  const chart = buildComparisonReport(given).sections[0]!.blocks.find(({ kind }) => kind === 'chart');
  return chart?.kind === 'chart' ? chart.spec() : undefined;
}

const trials = Array.from({ length: 30 }, (_, i) => i);
const rows = (time: number, falsePositives: number) => ({
  'x y=1': {
    detection: trials.map((i) => [time + (i % 7)]),
    falsePositives: trials.map((i) => [falsePositives * (i % 3)]),
  },
  [`evil ${MARKUP_INJECTION_STRING}`]: {},
});
const found = compareSides(
  buildComparisonSide(rows(300, 4)),
  buildComparisonSide(rows(200, 12), {}, 'b'),
  DEFAULT_TEST_COMPARE_OPTIONS,
);

test('the headline counts worse, better and undecided comparisons', () => {
  expect(formatComparisonHeadline(found)).toMatch(
    /^a → b: 1 worse, \d better, \d inconclusive(, \d unchanged)?; worse: false-positive rate$/,
  );
});

test('sides of unequal revisions show their values, and no verdict', async () => {
  const [a, b] = [300, 600].map((value, revision) => {
    const [row] = buildComparisonSide({ fixed: {} }).scenarios[0].rows;
    const rows = [{ ...row, metrics: { detection_time_mean: { value } } }];
    return buildComparisonSide({ fixed: {} }, { revision, rows }, `r${revision}`);
  });
  const text = await compareText(compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS));
  expect(text).toMatch(/^r0 → r1: not compared/);
  expect(text).toMatch(/300 ms +600 ms .*computed differently/);
  expect(text).not.toContain('A longer run');
});

test('explains rows that trade speed for false positives', async () => {
  const scenarios = found.scenarios.map((scenario) => ({
    ...scenario,
    rows: scenario.rows.map((row) => ({ ...row, trade: row.label === 'x y=1' })),
  }));
  expect(await compareText({ ...found, scenarios })).toMatch(
    /^ {2}x y=1: faster detection, more false positives$/m,
  );
});

test('shows the figures of a comparison with their interval and sample size', async () => {
  const text = await compareText(found);
  expect(text).toMatch(
    /x y=1.*\n.*\n {2}false-positive rate +240\/h +720\/h +×3 +×3 … ×3 .* worse +120 false positives in 30 link-minutes \(old\), 360 in 30 link-minutes \(new\)/,
  );
  expect(text).toMatch(/seed 42/);
});

test('shows query accuracy as the time falsely suspected, which is what its change refers to', async () => {
  const scenarios = found.scenarios.map((scenario) => {
    const row = scenario.rows[0]!;
    const accuracy = { metric: 'query_accuracy', unit: 'share', a: 0.999, b: 0.997, ratio: 3 } as const;
    const comparisons = [{ ...row.comparisons[0]!, ...accuracy, identical: false }];
    return { ...scenario, rows: [{ ...row, comparisons }] };
  });
  expect(await compareText({ ...found, scenarios })).toMatch(/time falsely suspected +0\.1% +0\.3% +×3 /);
});

test('shows which side is live and which is simulated', async () => {
  const simulated = { cluster: 'simulated', engine: 'simulated' } as const;
  const mixed = compareSides(
    buildComparisonSide(rows(300, 4)),
    buildComparisonSide(rows(299, 4), simulated, 'b'),
    DEFAULT_TEST_COMPARE_OPTIONS,
  );
  expect(await compareText(mixed)).toMatch(/^test\n {2}live → simulated · 30 trials/m);
  expect(await compareText(found)).toMatch(/^test\n {2}live · 30 trials/m);
});

test('escapes names in Markdown and in the web page', async () => {
  const files = await renderReportFiles(buildComparisonReport(found), ['markdown', 'html']);
  expect(files['compare.md']).not.toMatch(/(?<!\\)<img/);
  const page = files['compare.html']!;
  expect(page.slice(0, page.indexOf('<script'))).not.toMatch(/<img/);
  expect(page).toMatch(/Content-Security-Policy/);
});

test('the chart compiles even without bounds, and is left out if all figures are identical', async () => {
  expect(compileVegaLite(chartOf(found)!).marks?.length).toBeGreaterThan(0);
  const simulated = { cluster: 'simulated' } as const;
  const same = compareSides(
    buildComparisonSide(rows(1, 1), simulated),
    buildComparisonSide(rows(1, 1), simulated),
    DEFAULT_TEST_COMPARE_OPTIONS,
  );
  expect(chartOf(same)).toBe(undefined);
  expect(await compareText(same)).toMatch(/^a → a: 0 worse, \d+ unchanged\n/);
});

test.each([
  [1, '0%'],
  [1.125, '+12.5%'],
  [0.9, '−10%'],
  [3.456, '×3.46'],
  [0.25, '×0.25'],
  [null, '–'],
])('shows a ratio of %j as %s', (ratio, text) => {
  expect(formatRatioAsChange(ratio)).toBe(text);
});

test('shows intervals with missing bounds', () => {
  const comparison = found.scenarios[0]!.rows[0]!.comparisons[0]!;
  expect(formatChangeConfidenceInterval({ ...comparison, low: 1.5, high: null })).toBe('+50% or more');
  expect(formatChangeConfidenceInterval({ ...comparison, low: null, high: null })).toBe('unbounded');
});
