/** The tables of `flatline compare`: one table per configuration, with a line per metric. */

import type { ComparisonVerdict } from '../../harness/base/result/checks.ts';
import { finiteOrNull } from '../../harness/base/result/values.ts';
import { unique } from '../../harness/base/stats/arrays.ts';
import { formatDurationSpaced } from '../../harness/base/util/format-time.ts';
import { formatRate, toRateScale } from '../../harness/base/util/rate.ts';
import { formatPercent, formatPercentWithNines, formatThreeDigits } from '../../harness/base/util/units.ts';
import {
  CHECK_METRIC,
  type ComparedRow,
  type ComparedScenario,
  isTrafficMetric,
  type MetricComparison,
} from '../../harness/judge/compare/result.ts';
import {
  buildTable,
  type ColumnDefinition,
  type DisplayedVerdict,
  defineNumberColumn,
  defineTextColumn,
  type TableBlock,
} from '../model.ts';
import { formatByteSize, formatCpuTime } from '../wording/quantities.ts';
import { describePriceBases } from '../wording/traffic-price.ts';
import { formatTrafficMetric } from './comparison-traffic.ts';
import { formatRatioAsChange } from './ratio.ts';

/** One line of a comparison table: one metric of one configuration, on the old and the new side. */
export interface ComparisonTableLine {
  readonly row: string;
  readonly comparison: MetricComparison;
}

/** Stands for the configuration in the lines about the traffic that all configurations share. */
export const SHARED_TRAFFIC_ROW = 'heartbeats';

const VERDICT_ORDER: readonly ComparisonVerdict[] = ['worse', 'better', 'inconclusive', 'no difference'];

/** Returns all metric comparisons of a scenario as table lines, worst verdict first. */
export function listComparisonLines({ rows, matched, traffic }: ComparedScenario): ComparisonTableLine[] {
  const lines = [
    ...(traffic ?? []).map((comparison) => ({
      row: SHARED_TRAFFIC_ROW,
      comparison: toDisplayedComparison(comparison),
    })),
    ...rows.flatMap((row) =>
      row.comparisons
        .filter(({ metric }) => !traffic || !isTrafficMetric(metric))
        .map((comparison) => ({
          row: formatComparedRowName(row),
          comparison: toDisplayedComparison(comparison),
        })),
    ),
    ...matched.flatMap(({ detector, comparison }) =>
      comparison ? [{ row: `${detector}, as a curve`, comparison }] : [],
    ),
  ];
  return lines.sort(compareByVerdict);
}

/** Orders lines with the worst verdict first. */
export function compareByVerdict(x: ComparisonTableLine, y: ComparisonTableLine): number {
  return VERDICT_ORDER.indexOf(x.comparison.verdict) - VERDICT_ORDER.indexOf(y.comparison.verdict);
}

/**
 * Replaces query accuracy with its complement, the fraction of time in which a live peer was suspected. The
 * change is computed from the complement, so the old and new values beside it must be complements too.
 * Likewise, wire bytes are replaced with their price.
 */
function toDisplayedComparison(comparison: MetricComparison): MetricComparison {
  const { metric, a, b, price } = comparison;
  if (price) {
    const bases = unique([price.a, price.b].map((side) => describePriceBases([side])));
    const label = `traffic per node, ${bases.join(' → ')}`;
    return { ...comparison, label, a: price.a.bytesPerSecond, b: price.b.bytesPerSecond };
  }
  if (metric === 'tolerated_pause') return invertRatio(comparison);
  if (metric !== 'query_accuracy') return comparison;
  const complement = (accuracy: number | null): number | null => (accuracy === null ? null : 1 - accuracy);
  return { ...comparison, label: 'time falsely suspected', a: complement(a), b: complement(b) };
}

/** A stored ratio above 1 always means worse, whereas reports show new over old. */
function invertRatio(comparison: MetricComparison): MetricComparison {
  const { a, b, low, high } = comparison;
  const invert = (bound: number | null): number | null => (bound === null ? null : finiteOrNull(1 / bound));
  const ratio = a === null || b === null ? null : finiteOrNull(b / a);
  return { ...comparison, ratio, low: invert(high), high: invert(low) };
}

/** A new label does not repeat the detector's name, as in `fixed timeout=2s → timeout=3s`. */
export function formatComparedRowName({ label, labelB, detector }: ComparedRow): string {
  if (labelB === undefined) return label;
  const name = `${detector} `;
  const sharesName = label.startsWith(name) && labelB.startsWith(name);
  return `${label} → ${sharesName ? labelB.slice(name.length) : labelB}`;
}

/** Builds a table of changed metrics for each configuration, in the order of `lines`. */
export function buildChangedMetricTables(
  lines: readonly ComparisonTableLine[],
  { rows }: ComparedScenario,
  confidence: number,
): TableBlock[] {
  return [...Map.groupBy(lines, ({ row }) => row)].map(([name, rowLines]) => {
    const isTrade = rows.some((row) => row.trade && formatComparedRowName(row) === name);
    return buildTable(rowLines, buildColumns(confidence), {
      title: isTrade ? `${name}: ${describeTradeoff(rowLines)}` : name,
    });
  });
}

export function buildIdenticalMetricsTable(
  lines: readonly ComparisonTableLine[],
  confidence: number,
): TableBlock {
  return buildTable(lines, [
    defineTextColumn('configuration', ({ row }) => row),
    ...buildColumns(confidence),
  ]);
}

function describeTradeoff(lines: readonly ComparisonTableLine[]): string {
  const hasVerdict = (metrics: RegExp, verdict: ComparisonVerdict): boolean =>
    lines.some(({ comparison }) => metrics.test(comparison.metric) && comparison.verdict === verdict);
  const isFaster = hasVerdict(/^detection/, 'better') && hasVerdict(/^(false_positive|query)/, 'worse');
  return isFaster ? 'faster detection, more false positives' : 'slower detection, fewer false positives';
}

const DISPLAY_VERDICTS: Readonly<Record<ComparisonVerdict, DisplayedVerdict | undefined>> = {
  worse: 'fail',
  better: 'pass',
  inconclusive: 'inconclusive',
  'no difference': undefined,
};

export const VALUE_COLUMNS: readonly ColumnDefinition<ComparisonTableLine>[] = [
  defineTextColumn('metric', ({ comparison }) => comparison.label),
  defineNumberColumn(
    'old',
    ({ comparison }) => formatComparedValue(comparison, comparison.a),
    'The value on the old side.',
  ),
  defineNumberColumn(
    'new',
    ({ comparison }) => formatComparedValue(comparison, comparison.b),
    'The value on the new side.',
  ),
];

export const VERDICT_COLUMN: ColumnDefinition<ComparisonTableLine> = defineTextColumn(
  'verdict',
  ({ comparison }) => ({
    text: formatVerdict(comparison),
    verdict: DISPLAY_VERDICTS[comparison.verdict],
  }),
);

function buildColumns(confidence: number): ColumnDefinition<ComparisonTableLine>[] {
  return [
    ...VALUE_COLUMNS,
    defineNumberColumn(
      'change',
      ({ comparison }) => formatRatioAsChange(comparison.ratio),
      'The new value relative to the old.',
    ),
    defineTextColumn(
      `${formatPercent(confidence)} CI`,
      ({ comparison }) => formatChangeConfidenceInterval(comparison),
      'Confidence interval of the change, not corrected for multiple comparisons.',
    ),
    defineNumberColumn(
      'p-value',
      ({ comparison: { chance } }) =>
        chance === null ? '' : chance < 0.001 ? '<0.001' : formatThreeDigits(chance),
      'Probability of a difference this large if the true change is within the margin. Holm-corrected across all comparisons.',
    ),
    VERDICT_COLUMN,
    defineTextColumn('based on', ({ comparison }) => comparison.evidence, 'The sample size.'),
  ];
}

export function formatVerdict({
  verdict,
  corrected,
  unjudged,
  looksWorse,
  isTradeOff,
}: MetricComparison): string {
  if (isTradeOff) return 'trade-off';
  if (looksWorse) return 'looks worse';
  if (corrected) return 'computed differently';
  if (unjudged) return 'no verdict';
  return verdict === 'no difference' ? 'unchanged' : verdict;
}

export function formatComparedValue(
  {
    metric,
    unit,
    rateUnit,
    clusterLinks,
  }: Pick<MetricComparison, 'metric' | 'unit' | 'rateUnit' | 'clusterLinks'>,
  value: number | null,
): string {
  if (isTrafficMetric(metric))
    return value === null ? 'not measured' : formatTrafficMetric({ metric }, value);
  if (unit === 'us') return value === null ? 'too slow' : formatCpuTime(1000 * value);
  if (value === null) return '–';
  if (metric === CHECK_METRIC) return value === 0 ? 'met' : 'not met';
  if (unit === 'ms') return formatDurationSpaced(value);
  if (unit === '1/h')
    return `${formatRate(value, toRateScale({ rateUnit, clusterLinks }))}${clusterLinks ? ' per cluster' : ''}`;
  if (unit === 'share') return value < 0.5 ? formatPercent(value) : formatPercentWithNines(value);
  return unit === 'B' ? formatByteSize(value) : formatThreeDigits(value);
}

/** Formats the confidence interval of a change, as in "+5% … +12%". */
export function formatChangeConfidenceInterval(comparison: MetricComparison): string {
  const { identical, low, high } = comparison;
  if (identical) return 'identical';
  if (low === null && high === null) return comparison.chance === null ? '' : 'unbounded';
  const from = low === null ? '−100%' : formatRatioAsChange(low);
  return `${from} … ${high === null ? '+∞' : formatRatioAsChange(high)}`;
}
