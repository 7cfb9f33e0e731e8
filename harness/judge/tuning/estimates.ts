/** Computes the figures of a setting from the counts of its replay, with 95 % intervals. */
import type { Ms } from '../../base/model.ts';
import { sum } from '../../base/stats/arrays.ts';
import { observedBlocks, type Stretch } from '../../base/stats/blocks.ts';
import { type Bounds, effectiveNumber, UNBOUNDED } from '../../base/stats/intervals.ts';
import { accuracyOf, durationOf } from '../../base/stats/mistakes.ts';
import { durationBounds, errorOfSum, rateEstimate, suspectedShare } from '../../base/stats/rates.ts';
import type { Tally } from '../candidates/replay.ts';
import { perHour } from '../scoring/estimates.ts';
import { aggregateId, type ReplayedDetection } from '../scoring/metric.ts';
import type { Curve } from './curve.ts';
import { atNextCheck, type DetectionTimes, type Part, quantilesOf, weightWithin } from './detection-times.ts';
import { chancesIn, type DetectorSetting, type ReplayInput } from './replay-input.ts';
import type { SettingResult } from './result.ts';

/** @param observedTime by block */
export function curvePoints(
  settings: readonly DetectorSetting[],
  curve: Curve,
  observedTime: readonly Ms[],
  { interval, shares }: Pick<ReplayInput, 'interval' | 'shares'>,
): SettingResult[] {
  // the next margin detects slightly later, so the last quantile is a good guess
  let about = interval;
  const mixtures = curve.mixtures();
  return settings.map((setting, margin) => {
    const ofMargin = (amounts: ArrayLike<number>): number[] =>
      observedTime.map((_, block) => amounts[block * settings.length + margin]!);
    const blocks = {
      count: ofMargin(curve.falsePositives),
      observedTime,
      suspected: ofMargin(curve.suspected),
    };
    const quantiles = quantilesOf(mixtures[margin]!, shares, about);
    const last = quantiles.at(-1)!;
    about = last > 0 && Number.isFinite(last) ? last : interval;
    return {
      ...counted(setting, blocks),
      detection: detectionOf(curve.detection(margin), shares, quantiles, curve.worst(margin)),
    };
  });
}

/**
 * A setting that was replayed by itself.
 * @param tallies by block
 * @param intervals whether detection times and durations get them: each block has its own mixture then
 */
export function replayedPoint(
  setting: DetectorSetting,
  tallies: readonly Tally[],
  input: Omit<ReplayInput, 'lives'>,
  intervals: boolean,
): SettingResult {
  const { interval, shares } = input;
  const blocks = {
    count: tallies.map(({ falsePositives }) => falsePositives),
    observedTime: tallies.map(({ observedTime }) => observedTime),
    suspected: tallies.map(({ suspected }) => suspected),
  };
  const times = [...new Set(tallies.map((tally) => tally.times as DetectionTimes))];
  const { check = 0 } = setting.params as { readonly check?: Ms };
  const mixture = times.map((one) => {
    const components = one.components();
    return { components: check > 0 ? atNextCheck(components, check) : components, margin: 0 };
  });
  const all = (value: (tally: Tally) => number): number => sum(tallies.map(value));
  const detection = detectionOf(
    all((tally) => tally.detection) / all(({ crashTime }) => crashTime) + check / 2,
    shares,
    quantilesOf(mixture, shares, interval),
    all(({ bounds }) => bounds) / all(({ sendings }) => sendings) + check / 2,
  );
  const point = { ...counted(setting, blocks), detection };
  const found = intervals ? detectionIntervals(tallies, mixture, { interval, shares }, check / 2) : undefined;
  if (!found) return point;
  const { low, high } = suspectedShare([blocks]);
  const bounds = {
    accuracy: { low: high === null ? null : 1 - high, high: low === null ? null : 1 - low },
    falsePositiveDuration: durationBounds([blocks]),
    chances: observedBlocks([blocks]) * chancesIn(input),
  };
  return { ...point, bounds, detection: { ...detection, intervals: found } };
}

function counted(setting: DetectorSetting, blocks: Stretch): Omit<SettingResult, 'detection'> {
  const observedTime = sum(blocks.observedTime);
  const suspected = sum(blocks.suspected);
  const rate = rateEstimate([blocks]);
  return {
    ...setting,
    falsePositives: rate.count,
    rate: perHour(rate),
    observedTime: rate.observedTime,
    clustering: rate.clustering,
    accuracy: accuracyOf(suspected, observedTime),
    falsePositiveDuration: rate.count > 0 ? durationOf(suspected, rate.count) : null,
  };
}

/** JSON has neither NaN (nothing measured) nor Infinity (never detected): both become null. */
function detectionOf(
  mean: Ms,
  shares: readonly number[],
  quantiles: readonly Ms[],
  worst: Ms,
): ReplayedDetection {
  const known = (value: Ms): Ms | null => (Number.isFinite(value) ? value : null);
  const named = shares.map((share, i) => [aggregateId({ quantile: share }), known(quantiles[i]!)] as const);
  const quantilesById = Object.fromEntries(named) as Pick<ReplayedDetection, 'p50' | 'p90' | 'p99'>;
  return { mean: known(mean), ...quantilesById, worst: known(worst) };
}

// 95 % intervals of detection times, from blocks of time as in stats/rates.ts.

/** The number of blocks that must contain longer detection times, to estimate the interval of a quantile. */
const MIN_BLOCKS = 8;

/**
 * undefined with too few blocks.
 * @param mixture of detection times, by block
 * @param wait mean time until the next check
 */
function detectionIntervals(
  tallies: readonly Tally[],
  mixture: readonly Part[],
  { interval, shares }: Pick<ReplayInput, 'interval' | 'shares'>,
  wait: Ms,
): NonNullable<ReplayedDetection['intervals']> | undefined {
  const time = sum(tallies.map(({ crashTime }) => crashTime));
  const mean = sum(tallies.map(({ detection }) => detection)) / time;
  const error = errorOfSum([
    tallies.flatMap(({ crashTime, detection }) => (crashTime > 0 ? [detection - mean * crashTime] : [])),
  ]);
  if (!error) return undefined;
  const half = error.half / time;
  const quantiles = quantilesOf(mixture, shares, interval);
  // a higher quantile is at least as long as a lower one, also where too few crashes take so long
  let least: Ms | null = null;
  const bounds = shares.map((share, i) => {
    const { low, high } = quantileBounds(share, quantiles[i]!, tallies, mixture, time);
    least = low === null ? least : Math.max(low, least ?? 0);
    return [aggregateId({ quantile: share }), { low: least, high }] as const;
  });
  return {
    mean: { low: Math.max(0, mean + wait - half), high: mean + wait + half },
    ...Object.fromEntries(bounds),
  };
}

/**
 * Woodruff's interval of a quantile (JASA 47, 1952): the share of crashes that take longer than the measured quantile has an
 * interval, and the times with these shares bound the quantile. The share is small and skewed, so its interval is on a log scale.
 */
function quantileBounds(
  share: number,
  quantile: Ms,
  tallies: readonly Tally[],
  mixture: readonly Part[],
  time: Ms,
): Bounds {
  if (!Number.isFinite(quantile)) return UNBOUNDED;
  const longer = tallies.map(({ crashTime }, i) => crashTime - weightWithin(mixture[i]!, quantile));
  if (effectiveNumber(longer) < MIN_BLOCKS) return UNBOUNDED;
  const rest = 1 - share;
  const { half } = errorOfSum([
    longer.flatMap((weight, i) => (tallies[i]!.crashTime > 0 ? [weight - rest * tallies[i]!.crashTime] : [])),
  ])!;
  const factor = Math.exp(half / time / rest);
  const reached = [1 - rest * factor, 1 - rest / factor];
  const [low, high] = quantilesOf(
    mixture,
    reached.map((one) => Math.max(0, one)),
    quantile || 1,
  ).map((one) => (Number.isFinite(one) ? one : null));
  // rounding must not exclude the quantile
  return {
    low: reached[0]! <= 0 ? 0 : Math.min(low!, quantile),
    high: high === null ? null : Math.max(high!, quantile),
  };
}
