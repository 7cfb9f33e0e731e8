/** The tables of a comparison: one for each configuration, with a line for each metric. */
import type { ComparisonVerdict } from '../../harness/base/result.ts';
import { formatDurationInSentence } from '../../harness/base/util/format-time.ts';
import { formatNines, formatPercent, round } from '../../harness/base/util/units.ts';
import {
  type ComparedRow,
  type ComparedScenario,
  type Comparison,
  isTraffic,
} from '../../harness/judge/compare/result.ts';
import { type ColumnOf, figures, type Table, tableOf, type Verdict, words } from '../model.ts';
import { showTraffic } from './comparison-traffic.ts';
import { change } from './ratio.ts';

export interface ComparisonLine {
  readonly row: string;
  readonly comparison: Comparison;
}

const ORDER: readonly ComparisonVerdict[] = ['worse', 'better', 'inconclusive', 'no difference'];

/** All comparisons of a scenario, worst first. */
export function linesOf({ rows, matched, traffic }: ComparedScenario): ComparisonLine[] {
  const lines = [
    ...(traffic ?? []).map((comparison) => ({ row: 'heartbeats', comparison })),
    ...rows.flatMap((row) =>
      row.comparisons
        .filter(({ metric }) => !traffic || !isTraffic(metric))
        .map((comparison) => ({ row: nameOf(row), comparison: asShown(comparison) })),
    ),
    ...matched.flatMap(({ detector, comparison }) =>
      comparison ? [{ row: `${detector}, as a curve`, comparison }] : [],
    ),
  ];
  const rank = ({ comparison }: ComparisonLine): number => ORDER.indexOf(comparison.verdict);
  return lines.sort((x, y) => rank(x) - rank(y));
}

/** The ratio of query accuracy is that of its complement, so the values beside it must be the complement too. */
function asShown(comparison: Comparison): Comparison {
  const { metric, a, b } = comparison;
  if (metric !== 'query_accuracy') return comparison;
  const rest = (accuracy: number | null): number | null => (accuracy === null ? null : 1 - accuracy);
  return { ...comparison, label: 'time falsely suspected', a: rest(a), b: rest(b) };
}

export function nameOf({ label, labelB }: ComparedRow): string {
  return labelB === undefined ? label : `${label} → ${labelB}`;
}

/** The configuration with the worst verdict comes first. */
export function changeTables(
  lines: readonly ComparisonLine[],
  { rows }: ComparedScenario,
  confidence: number,
): Table[] {
  return [...Map.groupBy(lines, ({ row }) => row)].map(([name, own]) => {
    const isTrade = rows.some((row) => row.trade && nameOf(row) === name);
    return tableOf(own, columnsAt(confidence), { title: isTrade ? `${name}: ${tradeText(own)}` : name });
  });
}

export function identicalTable(lines: readonly ComparisonLine[], confidence: number): Table {
  return tableOf(lines, [words('configuration', ({ row }) => row), ...columnsAt(confidence)]);
}

function tradeText(lines: readonly ComparisonLine[]): string {
  const has = (metrics: RegExp, verdict: ComparisonVerdict): boolean =>
    lines.some(({ comparison }) => metrics.test(comparison.metric) && comparison.verdict === verdict);
  const isFaster = has(/^detection/, 'better') && has(/^(false_positive|query)/, 'worse');
  return isFaster ? 'faster detection, more false positives' : 'slower detection, fewer false positives';
}

const MARK: Readonly<Record<ComparisonVerdict, Verdict | undefined>> = {
  worse: 'fail',
  better: 'pass',
  inconclusive: 'inconclusive',
  'no difference': undefined,
};

function columnsAt(confidence: number): ColumnOf<ComparisonLine>[] {
  return [
    words('metric', ({ comparison }) => comparison.label),
    figures('old', ({ comparison }) => showCompared(comparison, comparison.a), 'The value on the old side.'),
    figures('new', ({ comparison }) => showCompared(comparison, comparison.b), 'The value on the new side.'),
    figures('change', ({ comparison }) => change(comparison.ratio), 'The new value relative to the old.'),
    words(
      `${formatPercent(confidence)} CI`,
      ({ comparison }) => between(comparison),
      'Confidence interval of the change, not corrected for multiple comparisons.',
    ),
    figures(
      'p-value',
      ({ comparison: { chance } }) => (chance === null ? '' : chance < 0.001 ? '<0.001' : round(chance)),
      'Probability of a difference this large if the true change is within the margin. Holm-corrected across all comparisons.',
    ),
    words('verdict', ({ comparison }) => ({
      text: verdictText(comparison),
      verdict: MARK[comparison.verdict],
    })),
    words('based on', ({ comparison }) => comparison.evidence, 'The sample size.'),
  ];
}

function verdictText({ verdict, corrected, unjudged }: Comparison): string {
  if (corrected) return 'computed differently';
  if (unjudged) return 'no verdict';
  return verdict === 'no difference' ? 'unchanged' : verdict;
}

export function showCompared(
  { metric, unit }: Pick<Comparison, 'metric' | 'unit'>,
  value: number | null,
): string {
  if (isTraffic(metric)) return value === null ? 'not measured' : showTraffic({ metric }, value);
  if (value === null) return '–';
  if (unit === 'ms') return formatDurationInSentence(value);
  if (unit === '1/h') return `${round(value)}/h`;
  if (unit === 'share') return value < 0.5 ? formatPercent(value) : formatNines(value);
  return unit === 'B' ? `${round(value)} B` : round(value);
}

export function between(comparison: Comparison): string {
  const { identical, low, high } = comparison;
  if (identical) return 'identical';
  if (low === null && high === null) return comparison.chance === null ? '' : 'unbounded';
  if (high === null) return `${change(low)} or more`;
  return low === null ? `${change(high)} or less` : `${change(low)} … ${change(high)}`;
}
