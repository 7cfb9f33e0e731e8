/** The figure of detection time against false positives, or against the metrics that `--metric` names. */
import { basename, extname } from 'node:path';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { FlatlineError } from '../../harness/base/util/errors.ts';
import { formatRateUnitName, type RateScale } from '../../harness/base/util/rate.ts';
import { didYouMean } from '../../harness/base/util/suggest.ts';
import { noteCalculatedRatesInAxisTitle } from '../charts/tradeoff/calculated-line.ts';
import { buildTradeoffData } from '../charts/tradeoff/data.ts';
import type { TradeoffData, TradeoffPoint } from '../charts/tradeoff/model.ts';
import { buildStandaloneTradeoffChart } from '../charts/tradeoff/sheet.ts';
import { convertHourlyEstimate } from '../wording/quantities.ts';
import { formatHeadingWithUnit } from '../wording/text.ts';
import { FALSE_POSITIVE_RATE_METRIC, type FigureMetric } from './measures.ts';
import type { FigurePanelData, PlottedConfiguration } from './plots.ts';

/**
 * The metrics that `--metric` puts on the axes. An undefined axis keeps the default of the HTML report's
 * chart.
 */
interface Axes {
  readonly x: FigureMetric | undefined;
  readonly y: FigureMetric | undefined;
}

/**
 * Builds the trade-off figure with one panel per plot. Returns undefined if no configuration has a value on
 * both axes.
 */
export function buildTradeoffFigure(
  plots: readonly FigurePanelData[],
  measures: readonly FigureMetric[],
  highlightedDetectors: readonly string[],
  width: number,
): object | undefined {
  const { x, y } = assignAxes(measures);
  const panels = plots.map((plot) => ({
    title: plot.title,
    xTitle: x?.title ?? (plot.group ? 'Mean detection time' : 'Detection time, p99'),
    yTitle: formatAxisTitle(y ?? FALSE_POSITIVE_RATE_METRIC, plot.rateUnit),
    data: buildPanelData(plot, { x, y }, highlightedDetectors),
  }));
  if (panels.every(({ data }) => data.points.every((point) => point.x.value === null))) return undefined;
  return buildStandaloneTradeoffChart(panels.map(noteCalculatedRatesInAxisTitle), width);
}

function assignAxes(measures: readonly FigureMetric[]): Axes {
  const [x, secondTime] = measures.filter(({ isTime }) => isTime);
  const [y, secondAmount] = measures.filter(({ isTime }) => !isTime);
  const second = secondTime ?? secondAmount;
  if (second)
    throw new FlatlineError(
      'conflicting-options',
      `too many metrics: the chart has no axis for “${second.title}”`,
      {
        where: 'flag --metric',
        fix: 'choose one time metric and one other metric, such as detection_time_mean,query_accuracy; for more metrics, write a table with -o table.tex',
      },
    );
  return { x, y: y?.id === 'false_positive_rate' ? undefined : y };
}

function buildPanelData(
  { group, settings: configurations, rateUnit }: FigurePanelData,
  axes: Axes,
  highlightedDetectors: readonly string[],
): TradeoffData {
  const chart = group ? buildTradeoffData(group) : buildTraceData(configurations, rateUnit);
  const configurationByLabel = new Map(
    configurations.map((configuration) => [configuration.label, configuration]),
  );
  const points = chart.points.flatMap((point) => {
    const configuration = configurationByLabel.get(point.id);
    return configuration ? projectOntoAxes(point, configuration, axes) : [];
  });
  const highlighted = points
    .filter(({ id }) => highlightedDetectors.includes(configurationByLabel.get(id)!.detector))
    .map(({ curve }) => curve);
  const { choices, isUndecided = false } = chart.views[0]!;
  if (axes.y) return { points, views: [{ choices, isUndecided, highlighted }] };
  // Drop the measured lines if the horizontal axis is not the default one, for which alone they have values.
  const lines = axes.x
    ? []
    : (chart.lines ?? []).filter((line) => points.some(({ curve }) => curve === line.curve));
  return { ...chart, points, lines, views: [{ ...chart.views[0]!, highlighted }] };
}

/**
 * Builds the chart data for a trace. `flatline tune` has targets instead of a false-positive budget, so the
 * chart has no budget line. Rings mark the configurations that are currently in use.
 */
function buildTraceData(configurations: readonly PlottedConfiguration[], rateUnit: RateScale): TradeoffData {
  const points = configurations.map((configuration): TradeoffPoint => {
    const p99 = configuration.metrics?.['detection_time_p99']?.value ?? null;
    return {
      id: configuration.label,
      name: configuration.label,
      subject: configuration.detector,
      curve: configuration.title,
      x: { value: p99 === null ? null : p99 / 1000 },
      y: convertHourlyEstimate(configuration.figures.perHour, rateUnit),
    };
  });
  const choices = configurations
    .filter(({ isChosen }) => isChosen)
    .map(({ label }) => ({ id: label, note: 'current' }));
  return { points, views: [{ choices, highlighted: [] }] };
}

/**
 * Moves a point onto the chosen axes. Returns an empty array if the configuration lacks one of the two
 * metrics.
 */
function projectOntoAxes(
  original: TradeoffPoint,
  configuration: PlottedConfiguration,
  axes: Axes,
): TradeoffPoint[] {
  if (!axes.x && !axes.y) return [original];
  const { values: _, ...point } = original;
  const x = axes.x ? getAxisValue(axes.x, configuration) : point.x;
  const y = axes.y ? getAxisValue(axes.y, configuration) : point.y;
  if (!x || !y) return [];
  if (y.value !== null || !axes.y) return [{ ...point, x, y }];
  // A configuration without false positives has no false-positive duration, and is plotted as "none".
  return axes.y.unit === 'ms' ? [{ ...point, x, y: { value: 0 } }] : [];
}

/**
 * Returns a configuration's estimate in the units of the axis. Times are in seconds. A fraction that should
 * be high is plotted as its complement, because 99.9% and 99.99% would otherwise look alike.
 */
function getAxisValue(measure: FigureMetric, configuration: PlottedConfiguration): Estimate | undefined {
  const estimate = measure.of(configuration);
  if (!estimate) return undefined;
  const { value, low, high } = estimate;
  const isComplement = measure.unit === 'share' && measure.better === 'higher';
  const toAxisUnit = (amount: number | null | undefined): number | null =>
    typeof amount !== 'number'
      ? null
      : measure.unit === 'ms'
        ? amount / 1000
        : isComplement
          ? 1 - amount
          : amount;
  const [from, until] = isComplement ? [high, low] : [low, high];
  return { value: toAxisUnit(value), low: toAxisUnit(from), high: toAxisUnit(until) };
}

function formatAxisTitle({ title, unit, better }: FigureMetric, rateUnit: RateScale): string {
  if (unit === 'ms') return `${title}, seconds`;
  if (unit === '1/h') return `${title} per ${formatRateUnitName(rateUnit)}`;
  if (unit === 'share' && better === 'higher') return `1 − ${title.toLowerCase()}`;
  return formatHeadingWithUnit(title, unit);
}

/**
 * Resolves the names given to `--highlight` to detectors in the figure. The names are written as for `-d`.
 * @param names The names to resolve. If undefined, returns the detectors that the run recommends.
 */
export function resolveHighlightedDetectors(
  names: readonly string[] | undefined,
  plots: readonly FigurePanelData[],
): string[] {
  const configurations = plots.flatMap((plot) => plot.settings);
  const listDetectors = (configurations: readonly PlottedConfiguration[]): string[] => [
    ...new Set(configurations.map(({ detector }) => detector)),
  ];
  if (!names) return listDetectors(configurations.filter(({ isChosen }) => isChosen));
  const resolved = names.flatMap((name) => {
    const file = basename(name, extname(name));
    const matches = configurations.filter(
      // A system's label may end with the factor by which its times were scaled, as in `system:akka ×0.1`.
      ({ detector, plain }) => [name, file].includes(plain) || `${detector} `.startsWith(`${name} `),
    );
    if (matches.length > 0) return listDetectors(matches);
    const available = listDetectors(configurations);
    throw new FlatlineError(
      'unknown-name',
      `this run has no detector "${name}"${didYouMean(name, available)}`,
      {
        where: 'flag --highlight',
        fix: `use one of ${available.join(', ')}`,
      },
    );
  });
  return [...new Set(resolved)];
}
