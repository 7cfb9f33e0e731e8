/**
 * The accuracy metrics of a failure detector, as defined by Chen, Toueg and Aguilera (2002). Runs, trace
 * replays and comparisons all use these formulas. The observed time is the time in which a suspicion would be
 * a false positive, summed over all observer–peer pairs.
 */
import type { Ms } from '../model/cluster.ts';
import { HOUR } from '../util/units.ts';

/** Returns the false-positive rate (λ_M) per hour of observed time. */
export function computeHourlyRate(count: number, observedTime: Ms): number {
  return (count * HOUR) / observedTime;
}

/** Returns the query accuracy (P_A): the probability that a live peer is trusted at a random instant. */
export function computeQueryAccuracy(suspected: Ms, observedTime: Ms): number {
  return 1 - suspected / observedTime;
}

/**
 * Returns the mean duration of a false positive (T_M), from the total suspected time and the number of false
 * positives.
 */
export function computeMeanFalsePositiveDuration(suspected: Ms, count: number): Ms {
  return suspected / count;
}
