/**
 * Prepares the data for the chart of `flatline tune`: a curve for each detector, and the current
 * configurations.
 */
import { findMax, findMin } from '../../../../base/stats/arrays.ts';
import type { RateUnit } from '../../../../base/util/rate.ts';
import { HOUR } from '../../../../base/util/units.ts';
import {
  type ComparisonQuantile,
  getRoundedDetectionTime,
  type ParetoFrontStep,
  type TraceParetoFronts,
} from '../../../../judge/tuning/frontier.ts';
import type { ConfigurationReplayResult } from '../../../../judge/tuning/result.ts';

export interface TuneChartData {
  readonly curves: readonly StepCurveVertex[];
  /** The Pareto front over all detectors, which is drawn as a wide band. */
  readonly band: readonly Omit<StepCurveVertex, 'detector'>[];
  /** The configurations that are currently in use. */
  readonly today: readonly CurrentConfiguration[];
  /** The range of the time axis, in ms. */
  readonly times: readonly [low: number, high: number];
  /** The range of the rate axis, in false positives per hour. Rates of 0 are excluded. */
  readonly rates: readonly [low: number, high: number];
  /** The unit to which the chart converts all rates. */
  readonly rateUnit: RateUnit;
}

/** A vertex of a detector's step curve of detection time against false-positive rate. */
export interface StepCurveVertex {
  readonly detector: string;
  readonly time: number;
  /** False positives per hour. */
  readonly rate: number;
}

/**
 * A configuration that is currently in use, with its confidence intervals. The rate has no interval if there
 * were no false positives.
 */
interface CurrentConfiguration extends Omit<StepCurveVertex, 'detector'> {
  readonly setting: string;
  readonly timeLow: number;
  readonly timeHigh: number;
  readonly rateLow: number;
  readonly rateHigh: number;
}

/**
 * Computes the chart's curves and axis ranges. Returns undefined if no configuration has both a detection
 * time and a false-positive rate.
 */
export function computeTuneChartData(
  frontiers: TraceParetoFronts,
  quantile: ComparisonQuantile,
): TuneChartData | undefined {
  const { detectors, trace } = frontiers;
  const currentConfigurations = trace.today
    .filter((point) => isPlottable(point, quantile))
    .map((point) => toCurrentConfiguration(point, quantile));
  const scale = computeAxisRanges(frontiers, quantile, currentConfigurations);
  if (!scale) return undefined;
  return {
    curves: detectors.flatMap(({ frontier, name }) =>
      buildStepCurve(frontier[quantile], quantile, scale).map((corner) => ({ detector: name, ...corner })),
    ),
    band: buildStepCurve(frontiers.frontier[quantile], quantile, scale),
    today: currentConfigurations,
    ...scale,
    rateUnit: trace.rateUnit ?? 'hour',
  };
}

/**
 * Two corners of a step curve are merged if they are closer than this fraction of both axes, because they
 * would look like one corner.
 */
const MIN_CORNER_DISTANCE = 1 / 300;
/**
 * Limits how far an error bar extends below its value: to the value divided by this factor. A logarithmic
 * axis cannot show a lower bound of 0.
 */
const MAX_ERROR_BAR_RATIO = 30;

/**
 * The chart's axes ignore configurations that have more than one false positive per this many heartbeats.
 * Such configurations are useless, and would fill half of the chart.
 */
export const MIN_HEARTBEATS_PER_FALSE_POSITIVE = 20;

/**
 * Returns axis ranges that cover the Pareto front and the configurations that are currently in use. Slower
 * configurations fall outside the chart.
 */
function computeAxisRanges(
  { frontier, trace }: TraceParetoFronts,
  quantile: ComparisonQuantile,
  currentConfigurations: readonly CurrentConfiguration[],
): Pick<TuneChartData, 'times' | 'rates'> | undefined {
  const steps = frontier[quantile].map(({ point }) => point).filter((point) => isPlottable(point, quantile));
  const useful = steps.filter(
    ({ rate }) => rate.value! <= HOUR / (MIN_HEARTBEATS_PER_FALSE_POSITIVE * trace.interval),
  );
  const drawn = useful.length > 0 ? useful : steps;
  if (drawn.length === 0) return undefined;
  const times = [
    ...drawn.map((point) => getRoundedDetectionTime(point, quantile)),
    ...currentConfigurations.flatMap(({ timeLow, timeHigh }) => [timeLow, timeHigh]),
  ];
  const rates = [
    ...drawn.map(({ rate }) => rate.value!),
    ...currentConfigurations.flatMap(({ rateLow, rateHigh }) => [rateLow, rateHigh]),
  ].filter((rate) => rate > 0);
  return {
    times: [roundForChart(findMin(times) / 1.06), roundForChart(findMax(times) * 1.15)],
    rates:
      rates.length > 0 ? [roundForChart(findMin(rates) / 1.3), roundForChart(findMax(rates) * 1.3)] : [1, 10],
  };
}

function isPlottable(point: ConfigurationReplayResult, quantile: ComparisonQuantile): boolean {
  const time = getRoundedDetectionTime(point, quantile);
  return time > 0 && Number.isFinite(time) && point.rate.value !== null;
}

function toCurrentConfiguration(
  point: ConfigurationReplayResult,
  quantile: ComparisonQuantile,
): CurrentConfiguration {
  const time = getRoundedDetectionTime(point, quantile);
  const rate = point.rate.value!;
  const bounds = point.detection.intervals?.[quantile];
  const { low, high } = point.rate;
  return {
    setting: point.spec,
    time: roundForChart(time),
    rate: roundForChart(rate),
    timeLow: roundForChart(bounds ? Math.max(bounds.low ?? 0, time / MAX_ERROR_BAR_RATIO) : time),
    timeHigh: roundForChart(bounds?.high ?? time),
    rateLow: roundForChart(Math.max(low ?? rate, rate / MAX_ERROR_BAR_RATIO)),
    rateHigh: roundForChart(rate > 0 ? (high ?? rate) : 0),
  };
}

/**
 * Returns the corners of the step curve through the configurations, without corners that are too close to
 * tell apart.
 */
function buildStepCurve(
  steps: readonly ParetoFrontStep[],
  quantile: ComparisonQuantile,
  { times, rates }: Pick<TuneChartData, 'times' | 'rates'>,
): Omit<StepCurveVertex, 'detector'>[] {
  const corners = steps.flatMap(({ point }, i) => {
    const time = getRoundedDetectionTime(point, quantile);
    const rate = point.rate.value ?? 0;
    const before = steps[i - 1]?.point.rate.value;
    return typeof before === 'number'
      ? [
          { time, rate: before },
          { time, rate },
        ]
      : [{ time, rate }];
  });
  const width = Math.log(times[1] / times[0]);
  const height = Math.log(rates[1] / rates[0]);
  const kept: typeof corners = [];
  for (const [i, corner] of corners.entries()) {
    const before = kept.at(-1);
    const isDistinct =
      !before ||
      Math.abs(Math.log(corner.time / before.time)) / width > MIN_CORNER_DISTANCE ||
      Math.abs(Math.log(corner.rate / before.rate)) / height > MIN_CORNER_DISTANCE;
    if (isDistinct || i === corners.length - 1) kept.push(corner);
  }
  return kept.map(({ time, rate }) => ({ time: roundForChart(time), rate: roundForChart(rate) }));
}

/**
 * Rounds to four significant digits. The HTML report contains thousands of these numbers, and screen readers
 * read some of them aloud.
 */
function roundForChart(value: number): number {
  return Number(value.toPrecision(4));
}
