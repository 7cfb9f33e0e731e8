/** Tells whether an undecided estimate is too much worse to pass, where the sides are no simulated pair. */
import type { TrialBlockValues } from '../../base/result/row.ts';
import { sum, sumBy } from '../../base/stats/arrays.ts';
import { clopperPearsonBounds } from '../../base/stats/intervals.ts';
import { findComparisonKind } from '../scoring/totals/metrics.ts';
import type { RowComparisonInput, UnjudgedComparison } from './measures.ts';

// The following numbers are judgement calls.
const TIME_FACTOR = 1.5;
/** With fewer crashes, their moments between two heartbeats can move an unpaired estimate by a whole interval. */
const MIN_SPREAD_CRASHES = 10;
const MIN_UNDETECTED_SHARE = 0.5;
const RATE_FACTOR = 2;
/** The confidence with which a rate must have grown by more than `RATE_FACTOR`. */
const RATE_CONFIDENCE = 0.995;

export function isFarWorse({ metric, a, b }: UnjudgedComparison, subject: RowComparisonInput): boolean {
  if (a === null || b === null) return false;
  const kind = findComparisonKind(metric);
  if (!kind) return false;
  switch (kind) {
    case 'detection times':
      return b > TIME_FACTOR * a && b - a > findPhaseSlack(subject);
    case 'undetected crashes':
      return b - a >= MIN_UNDETECTED_SHARE;
    case 'false positives':
      return hasRateMultiplied(metric, subject);
    case 'time in suspicion':
    case 'elections':
    case 'pauses':
    case 'sizes':
      return false;
  }
}

function findPhaseSlack({ scenario, row, paired, crashes }: RowComparisonInput): number {
  const interval = Math.max(row.a.interval ?? scenario.a.interval, row.b.interval ?? scenario.b.interval);
  const isAssumed = [row.a, row.b].every(({ trials }) => !trials || trials.assumedDetection);
  const isSpread = isAssumed || crashes.every(({ size }) => size >= MIN_SPREAD_CRASHES);
  return paired || isSpread ? interval / 2 : interval;
}

/** An exact binomial test of how the false positives divide between the sides, in which a burst counts as one. */
function hasRateMultiplied(metric: string, { scenario, row }: RowComparisonInput): boolean {
  const before = row.a.trials?.falsePositives;
  const after = row.b.trials?.falsePositives;
  // A replay has no counts of blocks, but its intervals allow for bursts.
  if (!before || !after) {
    const { high = null } = row.a.metrics[metric] ?? {};
    return high !== null && (row.b.metrics[metric]?.low ?? 0) > high;
  }
  const timeBefore = sum(scenario.a.trials.observedTime.flat());
  const timeAfter = sum(scenario.b.trials.observedTime.flat());
  const burst = Math.max(estimateBurstSize(before), estimateBurstSize(after));
  const countAfter = sum(after.flat()) / burst;
  const count = countAfter + sum(before.flat()) / burst;
  const expectedShare = (RATE_FACTOR * timeAfter) / (timeBefore + RATE_FACTOR * timeAfter);
  return countAfter > 0 && clopperPearsonBounds(countAfter, count, RATE_CONFIDENCE).low > expectedShare;
}

/** The variance of the counts in blocks of time over their mean, which is 1 for independent events. */
function estimateBurstSize(blocks: TrialBlockValues): number {
  const counts = blocks.flat();
  const total = sum(counts);
  if (total === 0) return 1;
  return Math.max(1, sumBy(counts, (count) => count ** 2) / total - total / counts.length);
}
