/** Computes the metrics of a configuration from the counts of its replay, with 95% confidence intervals. */
import type { Ms } from '../../base/model/cluster.ts';
import { finiteOrNull } from '../../base/result/values.ts';
import { sum } from '../../base/stats/arrays.ts';
import { countObservedBlocks, type TimeBlockSeries } from '../../base/stats/blocks.ts';
import {
  type ConfidenceBounds,
  kishEffectiveSampleSize,
  UNBOUNDED_INTERVAL,
} from '../../base/stats/intervals.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import { computeMeanFalsePositiveDuration, computeQueryAccuracy } from '../../base/stats/mistakes.ts';
import {
  estimateClusterRobustError,
  estimateRateFromBlocks,
  falsePositiveDurationBounds,
  suspectedTimeFractionBounds,
} from '../../base/stats/rates.ts';
import type { ReplayTotals } from '../../candidates/replay/replay.ts';
import { toHourlyRateEstimate } from '../scoring/totals/estimates.ts';
import { formatAggregateId, type ReplayedDetectionTimes } from '../scoring/totals/metric.ts';
import type { TradeoffCurveAccumulator } from './curve.ts';
import {
  addPeriodicCheckDelay,
  computeDetectionQuantiles,
  type DetectionTimeDistribution,
  type MixturePart,
  sumWeightDetectedWithin,
} from './detection-times.ts';
import {
  countSilenceOpportunitiesPerBlock,
  type DetectorConfigurationToReplay,
  type ReplayInput,
} from './replay-input.ts';
import type { ConfigurationReplayResult } from './result.ts';

/**
 * Computes the results of each configuration on a replayed curve.
 * @param observedTime the observed time in each block
 */
export function computeCurvePointResults(
  settings: readonly DetectorConfigurationToReplay[],
  curve: TradeoffCurveAccumulator,
  observedTime: readonly Ms[],
  { interval, shares }: Pick<ReplayInput, 'interval' | 'shares'>,
): ConfigurationReplayResult[] {
  // Each configuration on the curve is slightly slower than the previous one, so the previous quantile is a
  // good first guess.
  let guess = interval;
  const mixtures = curve.mixtures();
  return settings.map((setting, margin) => {
    const selectMargin = (amounts: ArrayLike<number>): number[] =>
      observedTime.map((_, block) => amounts[block * settings.length + margin]!);
    const blocks = {
      count: selectMargin(curve.falsePositives),
      observedTime,
      suspected: selectMargin(curve.suspected),
    };
    const quantiles = computeDetectionQuantiles(mixtures[margin]!, shares, guess);
    const last = quantiles.at(-1)!;
    guess = last > 0 && Number.isFinite(last) ? last : interval;
    return {
      ...computeAccuracyMetrics(setting, blocks),
      detection: buildDetectionMetrics(curve.detection(margin), shares, quantiles, curve.worst(margin)),
    };
  });
}

/**
 * Computes the results of a configuration that was replayed on its own, not as part of a curve.
 * @param tallies The counts for each block of time.
 * @param intervals Whether to compute confidence intervals for detection times and durations. This requires a
 * separate distribution of detection times for each block.
 */
export function computeSingleReplayResult(
  setting: DetectorConfigurationToReplay,
  tallies: readonly ReplayTotals[],
  input: Omit<ReplayInput, 'lives'>,
  intervals: boolean,
): ConfigurationReplayResult {
  const { interval, shares } = input;
  const blocks = {
    count: tallies.map(({ falsePositives }) => falsePositives),
    observedTime: tallies.map(({ observedTime }) => observedTime),
    suspected: tallies.map(({ suspected }) => suspected),
  };
  const times = [...new Set(tallies.flatMap((tally) => (tally.times as DetectionTimeDistribution) ?? []))];
  const { check = 0 } = setting.params as { readonly check?: Ms };
  const mixture = times.map((distribution) => {
    const components = distribution.components();
    return { components: check > 0 ? addPeriodicCheckDelay(components, check) : components, margin: 0 };
  });
  const sumTallies = (value: (tally: ReplayTotals) => number): number => sum(tallies.map(value));
  const detection = buildDetectionMetrics(
    sumTallies((tally) => tally.detection) / sumTallies(({ crashTime }) => crashTime) + check / 2,
    shares,
    computeDetectionQuantiles(mixture, shares, interval),
    sumTallies(({ bounds }) => bounds) / sumTallies(({ sendings }) => sendings) + check / 2,
  );
  const point = { ...computeAccuracyMetrics(setting, blocks), detection };
  const confidenceIntervals = intervals
    ? detectionIntervals(tallies, mixture, { interval, shares }, check / 2)
    : undefined;
  if (!confidenceIntervals) return point;
  const { low, high } = suspectedTimeFractionBounds([blocks]);
  const bounds = {
    accuracy: { low: high === null ? null : 1 - high, high: low === null ? null : 1 - low },
    falsePositiveDuration: falsePositiveDurationBounds([blocks]),
    chances: countObservedBlocks([blocks]) * countSilenceOpportunitiesPerBlock(input),
  };
  return { ...point, bounds, detection: { ...detection, intervals: confidenceIntervals } };
}

function computeAccuracyMetrics(
  setting: DetectorConfigurationToReplay,
  blocks: TimeBlockSeries,
): Omit<ConfigurationReplayResult, 'detection'> {
  const observedTime = sum(blocks.observedTime);
  const suspected = sum(blocks.suspected);
  const rate = estimateRateFromBlocks([blocks]);
  return {
    ...setting,
    falsePositives: rate.count,
    rate: toHourlyRateEstimate(rate),
    observedTime: rate.observedTime,
    clustering: rate.clustering,
    accuracy: computeQueryAccuracy(suspected, observedTime),
    falsePositiveDuration: rate.count > 0 ? computeMeanFalsePositiveDuration(suspected, rate.count) : null,
  };
}

const getQuantileIds = memoizeWeak((shares: readonly number[]) =>
  shares.map((quantile) => formatAggregateId({ quantile })),
);

/**
 * Builds the stored detection times. JSON has neither NaN (nothing measured) nor Infinity (never detected),
 * so both become null.
 */
function buildDetectionMetrics(
  mean: Ms,
  shares: readonly number[],
  quantiles: readonly Ms[],
  worst: Ms,
): ReplayedDetectionTimes {
  const named = getQuantileIds(shares).map((id, i) => [id, finiteOrNull(quantiles[i]!)] as const);
  const quantilesById = Object.fromEntries(named) as Pick<ReplayedDetectionTimes, 'p50' | 'p90' | 'p99'>;
  return { mean: finiteOrNull(mean), ...quantilesById, worst: finiteOrNull(worst) };
}

// The 95% confidence intervals of detection times are estimated from blocks of time, as in stats/rates.ts.

/**
 * The confidence interval of a quantile needs at least this many blocks of time with detection times above
 * the quantile. The value is a judgement call: fewer blocks give a less reliable estimate of the variance.
 */
const MIN_BLOCKS = 8;

/**
 * Returns confidence intervals for the mean and the quantiles of detection time, or undefined if there are
 * too few blocks.
 * @param mixture the detection times of each block
 * @param wait the mean time until the next periodic check
 */
function detectionIntervals(
  tallies: readonly ReplayTotals[],
  mixture: readonly MixturePart[],
  { interval, shares }: Pick<ReplayInput, 'interval' | 'shares'>,
  wait: Ms,
): NonNullable<ReplayedDetectionTimes['intervals']> | undefined {
  const time = sum(tallies.map(({ crashTime }) => crashTime));
  const mean = sum(tallies.map(({ detection }) => detection)) / time;
  const error = estimateClusterRobustError([
    tallies.flatMap(({ crashTime, detection }) => (crashTime > 0 ? [detection - mean * crashTime] : [])),
  ]);
  if (!error) return undefined;
  const half = error.half / time;
  const quantiles = computeDetectionQuantiles(mixture, shares, interval);
  // The lower bound of a lower quantile also holds for a higher quantile. For example, p99 uses the bound of
  // p90 if it has too little data for its own.
  let lowerBound: Ms | null = null;
  const bounds = shares.map((share, i) => {
    const { low, high } = quantileBounds(share, quantiles[i]!, tallies, mixture, time);
    lowerBound = low === null ? lowerBound : Math.max(low, lowerBound ?? 0);
    return [formatAggregateId({ quantile: share }), { low: lowerBound, high }] as const;
  });
  return {
    mean: { low: Math.max(0, mean + wait - half), high: mean + wait + half },
    ...Object.fromEntries(bounds),
  };
}

/**
 * Returns Woodruff's confidence interval for a quantile (JASA 47, 1952). It computes an interval for the
 * fraction of crashes that take longer than the measured quantile, and maps both ends back to times. The
 * fraction is small and skewed, so its interval is computed on a log scale.
 */
function quantileBounds(
  share: number,
  quantile: Ms,
  tallies: readonly ReplayTotals[],
  mixture: readonly MixturePart[],
  time: Ms,
): ConfidenceBounds {
  if (!Number.isFinite(quantile)) return UNBOUNDED_INTERVAL;
  const longer = tallies.map(
    ({ crashTime }, i) => crashTime - sumWeightDetectedWithin(mixture[i]!, quantile),
  );
  if (kishEffectiveSampleSize(longer) < MIN_BLOCKS) return UNBOUNDED_INTERVAL;
  const tailFraction = 1 - share;
  const { half } = estimateClusterRobustError([
    longer.flatMap((weight, i) =>
      tallies[i]!.crashTime > 0 ? [weight - tailFraction * tallies[i]!.crashTime] : [],
    ),
  ])!;
  const factor = Math.exp(half / time / tailFraction);
  const reached = [1 - tailFraction * factor, 1 - tailFraction / factor];
  const [low, high] = computeDetectionQuantiles(
    mixture,
    reached.map((probability) => Math.max(0, probability)),
    quantile || 1,
  ).map((bound) => (Number.isFinite(bound) ? bound : null));
  // Widen the interval if rounding would exclude the quantile itself.
  return {
    low: reached[0]! <= 0 ? 0 : Math.min(low!, quantile),
    high: high === null ? null : Math.max(high!, quantile),
  };
}
