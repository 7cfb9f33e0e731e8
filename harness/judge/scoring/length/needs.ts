/**
 * The one rule for the length of a run. Each budget and check states the sample that it needs, and
 * `computeLengthFactor` compares that with the sample of a run: the planned one in `planned.ts`, and the scored
 * one in `scored.ts`.
 */
import type { Threshold } from '../../../base/model/checks.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { MIN_BOOTSTRAP_SAMPLE_SIZE } from '../../../base/stats/intervals.ts';
import { HOUR } from '../../../base/util/units.ts';
import type { PlannedSampleSizes } from '../totals/metric.ts';
import { requireMetric } from '../totals/metrics.ts';

export type Sample = Partial<PlannedSampleSizes>;

/**
 * A rate exactly at its limit should have this many false positives. A setting at a third of the limit then
 * clears `PREFERRED_MARGIN_CI_HALF_WIDTHS` in 19 of 20 fits.
 */
export const NEEDED_FALSE_POSITIVES = 50;

/** Other checks get this multiple of their least sample, so that one outlier leaves none undecided. */
const SAMPLE_RESERVE = 2;

/** What it takes to compare mean detection times. Crashes that share a moment count once. */
export const COMPARISON_NEED: Sample = { crashes: SAMPLE_RESERVE * MIN_BOOTSTRAP_SAMPLE_SIZE };

export function findRateNeed(perHour: number): Sample {
  return { observedTime: (NEEDED_FALSE_POSITIVES * HOUR) / perHour };
}

/** A limit on a count needs nothing, because it holds or fails exactly. */
export function findThresholdNeed(threshold: Threshold): Sample {
  if (threshold.metric === 'false_positive_rate') return findRateNeed(threshold.value);
  const needs = requireMetric(threshold.metric).needs?.(threshold);
  return needs?.least === undefined ? {} : { [needs.of]: SAMPLE_RESERVE * needs.least };
}

/** Returns how many times as long a run with this sample must be. Infinity if it has none of what is needed. */
export function computeLengthFactor(need: Sample, sample: Sample): number {
  const kinds = Object.keys(need) as (keyof Sample)[];
  return findMax([0, ...kinds.map((kind) => need[kind]! / (sample[kind] || 0))]);
}
