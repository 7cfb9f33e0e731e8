import { expect, test } from 'vitest';
import { buildComparisonSide, DEFAULT_TEST_COMPARE_OPTIONS } from '../../harness/dev/testing/comparisons.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { MARKUP_INJECTION_STRING } from '../../harness/dev/testing/results.ts';
import { listLinesBeyondTables } from '../../harness/dev/testing/screen-lines.ts';
import { compareSides } from '../../harness/judge/compare/compare.ts';
import type { CompareResult } from '../../harness/judge/compare/result.ts';
import { compileVegaLite } from '../charts/compile.ts';
import { buildComparisonReport } from './comparison.ts';
import { formatChangeConfidenceInterval } from './comparison-tables.ts';
import { formatRatioAsChange } from './ratio.ts';

async function compareText(given: CompareResult): Promise<string> {
  return (await renderReportFiles(buildComparisonReport(given), ['terminal'], { verbose: true }))['stdout']!;
}

async function printScreen(given: CompareResult, policy?): Promise<string> {
  return (await renderReportFiles(buildComparisonReport(given, policy), ['terminal']))['stdout']!;
}

/** Returns the chart of the comparison's page. */
function chartOf(given: CompareResult) {
  const chart = buildComparisonReport(given)
    .buildPage()
    .sections[0]!.blocks.find(({ kind }) => kind === 'chart');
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

test('the screen has what was compared, each metric that moved, and the counts of the result', async () => {
  const screen = await printScreen(found);
  const { worse, better, inconclusive, 'no difference': unchanged } = found.verdicts;
  const counts = `${worse} worse, ${better} better, ${inconclusive} inconclusive`;
  expect(listLinesBeyondTables(screen)).toEqual([
    'a → b: test, live',
    '',
    `FAIL  ${counts}${unchanged > 0 ? `, ${unchanged} unchanged` : ''}`,
    'Unless you accept what got worse, keep the old side, or fix the new one and compare again.',
  ]);
  expect(screen.match(/ {2}(worse|better|inconclusive)$/gm)).toHaveLength(worse + better + inconclusive);
  expect(screen.split('\n')[2]).toMatch(/^x y=1 +false-positive rate +240\/h +720\/h +×3 .* worse$/);
});

test('a regression against a baseline ends with the command that accepts it, unless that has run', async () => {
  const isFailure = () => true;
  expect(await printScreen(found, { isFailure, saveCommand: 'flatline save' })).toMatch(
    /^FAIL .*\nFix what got worse, .*\nsave the baseline again +flatline save$/m,
  );
  expect(await printScreen(found, { isFailure, isAccepted: true })).not.toContain('got worse');
});

test('an inconclusive metric is on the screen, and decides the verdict only if the comparison is strict', async () => {
  const [a, b] = ['a', 'b'].map((name) => buildComparisonSide({ fixed: {} }, {}, name));
  const undecided = compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS);
  const lenient = await printScreen(undecided);
  expect(lenient).toMatch(/ inconclusive\n\nPASS {2}0 worse, \d inconclusive/);
  const strict = await printScreen(undecided, { isStrict: true, isFailure: () => false });
  expect(strict).toMatch(/^INCONCLUSIVE {2}0 worse, .*\nTo decide, run both sides for longer\.$/m);
});

test('the screen names the configurations that only one side has', async () => {
  const [a, b] = ['old', 'new'].map((name) =>
    buildComparisonSide({ fixed: {}, [`${name}-one`]: { params: { name } } }, {}, name),
  );
  const partial = compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS);
  const lenient = await printScreen(partial);
  expect(lenient).toMatch(/^Only in new, so not compared: new-one\.\ntest: new lacks old-one\nPASS/m);
  expect(await printScreen(partial, { isFailure: () => true })).toMatch(
    /^FAIL {2}1 part not compared, 0 worse/m,
  );
});

test('sides of unequal revisions show their values, and no verdict', async () => {
  const [a, b] = [300, 600].map((value, revision) => {
    const [row] = buildComparisonSide({ fixed: {} }).scenarios[0].rows;
    const rows = [{ ...row, metrics: { detection_time_mean: { value } } }];
    return buildComparisonSide({ fixed: {} }, { revision, rows }, `r${revision}`);
  });
  const text = await printScreen(compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS), { isFailure: () => true });
  expect(text).toMatch(/^FAIL {2}1 part not compared, 1 computed differently$/m);
  expect(text).toMatch(/300 ms +600 ms .*computed differently/);
  expect(text).not.toContain('for longer');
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
  expect(await printScreen(same)).toMatch(/^a → a: test, simulated\n\nPASS {2}0 worse, \d+ unchanged$/);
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
  expect(formatChangeConfidenceInterval({ ...comparison, low: 1.5, high: null })).toBe('+50% … +∞');
  expect(formatChangeConfidenceInterval({ ...comparison, low: null, high: 0.6 })).toBe('−100% … −40%');
  expect(formatChangeConfidenceInterval({ ...comparison, low: null, high: null })).toBe('unbounded');
});
