/** Accounts for the time that `rewarm` keeps from being scored. */

import type { Threshold } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { formatPercent } from '../../../base/util/units.ts';
import { totalSpanDuration } from '../../../trace/timeline.ts';
import { judgeThreshold, type PredeterminedVerdict, type ThresholdEstimate } from '../checks/verdict.ts';
import { computeObservedTime, type PairScoringContext } from './observation.ts';

// The following fractions are judgement calls.
const MAX_UNREPORTED_FRACTION = 0.5;
const MAX_FRACTION_FOR_PASS = 0.9;

const REMEDY = 'to measure false positives, use a scenario with a shorter `rewarm` or fewer restarts';

/** Times that are summed over all observer–peer pairs. */
export interface RewarmTimes {
  /** The time in scored phases in which both the peer and its observer were up. */
  readonly uptime: Ms;
  /**
   * The part of `uptime` in which false positives did not count, because the peer or observer had restarted.
   */
  readonly rewarming: Ms;
}

export function measureRewarm(view: PairScoringContext): RewarmTimes {
  const { truth, time, rewarm } = view;
  const counted = totalSpanDuration(time!.alive);
  const hasRestart = truth.lives.length > 1 || truth.observed.incarnation > 0;
  if (!hasRestart || rewarm === 0) return { uptime: counted, rewarming: 0 };
  const uptime = totalSpanDuration(computeObservedTime({ ...view, rewarm: 0 }).alive);
  return { uptime, rewarming: uptime - counted };
}

/**
 * Warns if `rewarm` leaves almost no time scored, or less than half of it for a limit on a count of false
 * positives. A rate states its scored time.
 * @param rows the times of each configuration
 */
export function warnOfRewarm(
  rows: readonly RewarmTimes[],
  thresholds: readonly Threshold[],
): ResultWarning[] {
  const fraction = findMax([0, ...rows.map(computeRemovedFraction)]);
  const maxFraction = thresholds.some(limitsFalsePositiveCount)
    ? MAX_UNREPORTED_FRACTION
    : MAX_FRACTION_FOR_PASS;
  if (fraction <= maxFraction) return [];
  return [{ id: 'long-rewarm', message: describeRemovedTime(fraction), advice: REMEDY }];
}

/**
 * Makes a passed threshold on a count of false positives inconclusive if `rewarm` left almost no time scored.
 * A rate needs no such rule, because its confidence interval already reflects the scored time.
 */
export function judgeRewarmedCount(
  threshold: Threshold,
  estimate: ThresholdEstimate,
  times: RewarmTimes,
): PredeterminedVerdict | undefined {
  const fraction = computeRemovedFraction(times);
  if (!limitsFalsePositiveCount(threshold) || fraction <= MAX_FRACTION_FOR_PASS) return undefined;
  const { verdict, why } = judgeThreshold(threshold, estimate);
  if (verdict !== 'pass') return undefined;
  return {
    verdict: 'inconclusive',
    why: `${why}, but ${describeRemovedTime(fraction)}; ${REMEDY}`,
    moreObservedTime: Number.POSITIVE_INFINITY,
  };
}

function limitsFalsePositiveCount({ metric }: Threshold): boolean {
  return metric.startsWith('false_positives');
}

function computeRemovedFraction({ uptime, rewarming }: RewarmTimes): number {
  return uptime > 0 ? rewarming / uptime : 0;
}

function describeRemovedTime(fraction: number): string {
  return `\`rewarm\` left ${formatPercent(fraction)} of the time in which peers were up unscored`;
}
