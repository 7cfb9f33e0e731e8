import type { TopLevelSpec } from 'vega-lite';
import type { ComparisonVerdict } from '../../harness/base/result/checks.ts';
import { findMax, findMin } from '../../harness/base/stats/arrays.ts';
import type { ComparisonMargins, MetricComparison } from '../../harness/judge/compare/result.ts';
import { DEFAULT_CHART_WIDTH_PX, type ThemeColourName, themeColour, VEGA_THEME_CONFIG } from './theme.ts';

interface ComparisonRow {
  readonly name: string;
  readonly comparison: MetricComparison;
  /** The verdict and the change, in the words of the table. */
  readonly verdict: string;
  readonly change: string;
}

/**
 * Builds the chart that compares two results. For each metric it shows the ratio of new to old, its
 * confidence interval, and the margin that a regression must exceed. Returns undefined if no metric differs
 * by a known ratio.
 */
export function buildComparisonChart(
  rows: readonly ComparisonRow[],
  margins: ComparisonMargins,
  width: number = DEFAULT_CHART_WIDTH_PX,
): TopLevelSpec | undefined {
  const isNarrow = width < DEFAULT_CHART_WIDTH_PX;
  const lines = rows.filter(({ comparison }) => !comparison.identical && comparison.ratio !== null);
  if (lines.length === 0) return undefined;
  // The axis always extends to ratios that are exact and have no confidence interval, such as 100 times the
  // traffic.
  const exactRatios = lines.flatMap(({ comparison: { chance, ratio } }) =>
    chance === null && ratio ? [ratio] : [],
  );
  const lowest = findMin([1 / MAX_PLOTTED_RATIO, ...exactRatios]);
  const highest = findMax([MAX_PLOTTED_RATIO, ...exactRatios]);
  const clamped = (value: number): number => Math.min(highest, Math.max(lowest, value));
  const values = lines.map(({ name, comparison, verdict, change }) => {
    const { metric, ratio, low, high } = comparison;
    const hasInterval = low !== null || high !== null;
    const margin =
      1 + (/^(detection|unreachable_time|tolerated_pause)/.test(metric) ? margins.time : margins.rate);
    return {
      name,
      verdict,
      ratio: clamped(ratio!),
      low: clamped(hasInterval ? (low ?? 0) : ratio!),
      high: clamped(hasInterval ? (high ?? Number.POSITIVE_INFINITY) : ratio!),
      from: 1 / margin,
      until: margin,
      change,
    };
  });
  const extremes = values.flatMap(({ ratio, low, high, from, until }) => [ratio, low, high, from, until]);
  const domain = [findMin(extremes) / 1.05, findMax(extremes) * 1.05];
  const fineTicks = isNarrow ? FINE_TICKS_ON_PHONE : FINE_TICKS;
  const ticks = domain[1]! / domain[0]! < 3 ? fineTicks : TICKS;
  const styles = new Map(lines.map(({ verdict, comparison }) => [verdict, comparison.verdict]));
  const verdicts = [...styles.keys()];
  const order = values.map(({ name }) => name);
  const x = {
    field: 'ratio',
    type: 'quantitative' as const,
    scale: { type: 'log' as const, domain, nice: false },
    axis: {
      title: '← new is lower than old · new is higher →',
      labelOverlap: true,
      values: ticks.filter((tick) => tick >= domain[0]! && tick <= domain[1]!),
      labelExpr:
        "datum.value == 1 ? 'as old' : datum.value >= 2 || datum.value < 0.5 ? '×' + format(datum.value, '~r') : format(datum.value - 1, '+.0%')",
    },
  };
  const y = {
    field: 'name',
    type: 'nominal' as const,
    sort: order,
    // On a phone, the label takes two lines: the metric above its configuration.
    axis: isNarrow
      ? { title: null, labelLimit: 150, labelExpr: "split(datum.label, ' · ')" }
      : { title: null, labelLimit: 430 },
  };
  const scale = { domain: verdicts, range: [...styles.values()].map((style) => themeColour(COLOURS[style])) };
  const legend = isNarrow ? { columns: 2 } : {};
  const color = { field: 'verdict', type: 'nominal' as const, scale, legend };
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'The change of each metric from old to new, with confidence intervals and the margin.',
    padding: { left: 8, right: 28, top: 8, bottom: 8 },
    width,
    height: 38 * order.length + LEGEND_AND_AXIS_HEIGHT_PX,
    autosize: { type: 'fit', contains: 'padding' },
    data: { values },
    layer: [
      {
        mark: { type: 'bar', height: { band: 0.96 }, color: themeColour('strip') },
        encoding: { y, x: { ...x, field: 'from' }, x2: { field: 'until' } },
      },
      {
        data: { values: [{ ratio: 1 }] },
        mark: { type: 'rule', color: themeColour('muted') },
        encoding: { x },
      },
      {
        mark: { type: 'rule', strokeWidth: 2 },
        encoding: { y, x: { ...x, field: 'low' }, x2: { field: 'high' }, color },
      },
      {
        mark: { type: 'point', filled: true, size: 90, opacity: 1 },
        encoding: {
          y,
          x,
          color,
          shape: {
            field: 'verdict',
            type: 'nominal',
            scale: { domain: verdicts, range: [...styles.values()].map((style) => SHAPES[style]) },
          },
        },
      },
      {
        name: 'changes',
        mark: { type: 'text', dy: -12, fontSize: 11 },
        encoding: { y, x, text: { field: 'change' } },
      },
    ],
    config: VEGA_THEME_CONFIG,
  };
}

/** The height that the legend and the axis need. */
const LEGEND_AND_AXIS_HEIGHT_PX = 80;
const COLOURS: Readonly<Record<ComparisonVerdict, ThemeColourName>> = {
  worse: 'bad',
  better: 'best',
  inconclusive: 'muted',
  'no difference': 'ink',
};
const SHAPES: Readonly<Record<ComparisonVerdict, string>> = {
  worse: 'square',
  better: 'circle',
  inconclusive: 'diamond',
  'no difference': 'cross',
};
/**
 * The axis ends at this ratio and at its inverse, unless an exact ratio lies further out. Estimated ratios
 * and their confidence intervals are clipped to the axis.
 */
const MAX_PLOTTED_RATIO = 10;
const TICKS = [0.001, 0.01, 0.1, 0.2, 0.5, 1, 2, 5, 10, 100, 1000];
const FINE_TICKS_ON_PHONE = [0.5, 0.75, 1, 1.25, 1.5, 2];
const FINE_TICKS = [0.5, 0.6, 0.7, 0.8, 0.9, 0.95, 1, 1.05, 1.1, 1.2, 1.3, 1.5, 2];
