/** Arranges a comparison for a web page: what got worse and by how much, what to do, and then the statistics. */
import { pluralize } from '../../harness/base/util/text.ts';
import { CHECK_METRIC, type CompareResult } from '../../harness/judge/compare/result.ts';
import { buildComparisonChart } from '../charts/comparison.ts';
import { PHONE_CHART_WIDTH_PX } from '../charts/theme.ts';
import {
  buildTable,
  createTextBlock,
  defineNumberColumn,
  defineTextColumn,
  type ReportBlock,
  type ReportContent,
} from '../model.ts';
import type { ComparisonPolicy } from './comparison-gaps.ts';
import {
  buildComparisonEnding,
  listChangedLines,
  listConfigurations,
  type ScreenLine,
} from './comparison-screen.ts';
import { formatComparedValue, formatVerdict, VALUE_COLUMNS, VERDICT_COLUMN } from './comparison-tables.ts';
import { decideComparison, formatVerdictCounts } from './comparison-verdict.ts';
import { formatRatioAsChange } from './ratio.ts';

export function buildComparisonPage(
  result: CompareResult,
  policy: ComparisonPolicy,
  { facts, sections: details }: Omit<ReportContent, 'title'>,
): ReportContent {
  const { aboveTitle, belowTitle } = buildComparisonEnding(result, policy).screen;
  const lines = listChangedLines(result);
  const verdict = decideComparison(result, policy).toUpperCase();
  const counts = formatVerdictCounts(result, policy);
  const regression = describeWorstChange(lines);
  const sides = `Old is ${result.a.name}, and new is ${result.b.name}`;
  const blocks = [
    createTextBlock(regression === undefined ? `${sides}.` : `${sides}: ${counts}.`),
    ...belowTitle,
    ...aboveTitle,
    ...buildChangeBlocks(lines, result),
  ];
  return {
    title: `${verdict}  ${regression ?? counts}`,
    facts,
    sections: [{ blocks }, ...details.map((section) => ({ ...section, more: true as const }))],
  };
}

/** Names the metric that got worse by the largest factor. */
function describeWorstChange(lines: readonly ScreenLine[]): string | undefined {
  const measureChange = ({ comparison: { ratio } }: ScreenLine): number =>
    ratio ? Math.abs(Math.log(ratio)) : Number.MAX_VALUE;
  const [worst, ...others] = lines
    .filter(({ comparison }) => comparison.verdict === 'worse')
    .sort((a, b) => measureChange(b) - measureChange(a));
  if (!worst) return undefined;
  const { comparison, row } = worst;
  const { label, a, b, ratio, metric } = comparison;
  const subject = listConfigurations(lines).length > 1 ? `${label} of ${row}` : label;
  const change = ratio === null || metric === CHECK_METRIC ? '' : ` (${formatRatioAsChange(ratio)})`;
  const rest = others.length > 0 ? `. So did ${pluralize(others.length, 'other metric')}.` : '';
  return `${subject} got worse: ${formatComparedValue(comparison, a)} → ${formatComparedValue(comparison, b)}${change}${rest}`;
}

/** The table and the chart have the same lines, in the same order. */
function buildChangeBlocks(
  lines: readonly ScreenLine[],
  { scenarios, margins }: CompareResult,
): ReportBlock[] {
  if (lines.length === 0) return [];
  const hasSeveralRows = listConfigurations(lines).length > 1;
  const locate = ({ scenario, row }: ScreenLine): string =>
    [...(scenarios.length > 1 ? [scenario] : []), ...(hasSeveralRows ? [row] : [])].join(', ');
  const table = buildTable<ScreenLine>(lines, [
    defineTextColumn('metric', (line) => ({ text: line.comparison.label, small: locate(line) })),
    VERDICT_COLUMN,
    ...VALUE_COLUMNS.slice(1),
    defineNumberColumn('change', ({ comparison }) => formatRatioAsChange(comparison.ratio)),
  ]);
  const rows = lines.map((line) => ({
    name: [line.comparison.label, locate(line)].filter(Boolean).join(' · '),
    comparison: line.comparison,
    verdict: formatVerdict(line.comparison),
    change: formatRatioAsChange(line.comparison.ratio),
  }));
  if (!buildComparisonChart(rows, margins)) return [table];
  const chart: ReportBlock = {
    kind: 'chart',
    title: 'Change from old to new',
    caption: 'A line is the confidence interval. A change within the grey band is too small to count.',
    spec: () => buildComparisonChart(rows, margins),
    narrow: () => buildComparisonChart(rows, margins, PHONE_CHART_WIDTH_PX),
  };
  return [table, chart];
}
