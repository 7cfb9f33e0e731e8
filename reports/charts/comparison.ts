import type { TopLevelSpec } from 'vega-lite';
import type { ComparisonVerdict } from '../../harness/base/result/checks.ts';
import { findMax, findMin } from '../../harness/base/stats/arrays.ts';
import type { ComparisonMargins, MetricComparison } from '../../harness/judge/compare/result.ts';
import { DEFAULT_CHART_WIDTH_PX, type ThemeColourName, themeColour, VEGA_THEME_CONFIG } from './theme.ts';

interface ComparisonRow {
  readonly name: string;
  readonly comparison: MetricComparison;
  /** The two compared values as text, for the tooltip. */
  readonly figures: string;
  readonly change: string;
}

/**
 * Builds the chart that compares two results, a and b. For each metric it shows the ratio b / a, its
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
  const values = lines.map(({ name, comparison, figures, change }) => {
    const { metric, verdict, ratio, low, high, evidence, chance } = comparison;
    const margin = 1 + (/^(detection|unreachable_time)/.test(metric) ? margins.time : margins.rate);
    return {
      name,
      verdict,
      ratio: clamped(ratio!),
      low: clamped(chance === null ? ratio! : (low ?? 0)),
      high: clamped(chance === null ? ratio! : (high ?? Number.POSITIVE_INFINITY)),
      from: 1 / margin,
      until: margin,
      figures,
      change,
      evidence,
    };
  });
  const extremes = values.flatMap(({ ratio, low, high, from, until }) => [ratio, low, high, from, until]);
  const domain = [findMin(extremes) / 1.05, findMax(extremes) * 1.05];
  const ticks = domain[1]! / domain[0]! < 3 ? FINE_TICKS : TICKS;
  const verdicts = (Object.keys(COLOURS) as ComparisonVerdict[]).filter((verdict) =>
    values.some((value) => value.verdict === verdict),
  );
  const order = values.map(({ name }) => name);
  const x = {
    field: 'ratio',
    type: 'quantitative' as const,
    scale: { type: 'log' as const, domain, nice: false },
    axis: {
      title: isNarrow
        ? '← lower · b / a · higher →'
        : '← b is lower · ratio b / a · b is higher (slower, more false positives or more traffic) →',
      labelOverlap: true,
      values: ticks.filter((tick) => tick >= domain[0]! && tick <= domain[1]!),
      labelExpr: "datum.value == 1 ? 'equal' : '×' + format(datum.value, '~r')",
    },
  };
  const y = {
    field: 'name',
    type: 'nominal' as const,
    sort: order,
    // On a phone, the label takes two lines: the configuration above the metric.
    axis: isNarrow
      ? { title: null, labelLimit: 150, labelExpr: "split(datum.label, ' · ')" }
      : { title: null, labelLimit: 430 },
  };
  const scale = { domain: verdicts, range: verdicts.map((verdict) => themeColour(COLOURS[verdict])) };
  const color = { field: 'verdict', type: 'nominal' as const, scale };
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description:
      'Ratio of b to a for each metric, with confidence intervals and the margin; further right is worse.',
    padding: { left: 8, right: 18, top: 8, bottom: 8 },
    width,
    height: (isNarrow ? 34 : 24) * order.length + LEGEND_AND_AXIS_HEIGHT_PX,
    autosize: { type: 'fit', contains: 'padding' },
    data: { values },
    layer: [
      {
        mark: { type: 'bar', height: { band: 0.96 }, color: themeColour('strip'), tooltip: null },
        encoding: { y, x: { ...x, field: 'from' }, x2: { field: 'until' } },
      },
      {
        data: { values: [{ ratio: 1 }] },
        mark: { type: 'rule', color: themeColour('muted'), tooltip: null },
        encoding: { x },
      },
      {
        mark: { type: 'rule', strokeWidth: 2, tooltip: null },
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
            scale: { domain: verdicts, range: verdicts.map((verdict) => SHAPES[verdict]) },
          },
          tooltip: [
            { field: 'name', title: 'Figure' },
            { field: 'verdict', title: 'Verdict' },
            { field: 'figures', title: 'a → b' },
            { field: 'change', title: 'Change' },
            { field: 'evidence', title: 'Based on' },
          ],
        },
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
  worse: 'triangle-right',
  better: 'triangle-left',
  inconclusive: 'diamond',
  'no difference': 'circle',
};
/**
 * The axis ends at this ratio and at its inverse, unless an exact ratio lies further out. Estimated ratios
 * and their confidence intervals are clipped to the axis.
 */
const MAX_PLOTTED_RATIO = 10;
const TICKS = [0.001, 0.01, 0.1, 0.2, 0.5, 1, 2, 5, 10, 100, 1000];
const FINE_TICKS = [0.5, 0.6, 0.7, 0.8, 0.9, 0.95, 1, 1.05, 1.1, 1.2, 1.3, 1.5, 2];
