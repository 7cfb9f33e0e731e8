/** Tells a backoff that was never reset from unlucky jitter. */

import type { Ms } from '../../../../base/model/cluster.ts';
import { findMax, findMin, sum } from '../../../../base/stats/arrays.ts';

// The following numbers are judgement calls. `kept-backoff.test.ts` measures their errors.
/** Each outage must have this many delays. */
export const FIRST_DELAYS = 3;
export const FRESH_DELAYS = 5;
export const LATER_DELAYS = 20;
/** Jitter of ±50% spreads delays by a factor of 3. */
const MAX_STEADY_SPREAD = 3.5;
const MIN_STEADY_GROWTH = 3;
/** The first delay lacks the round trip of a refusal. */
const MIN_STEADY_START_SHARE = 0.995;
/** A fixed delay with full jitter looks like a doubling from this share of it once in 10,000 outages. */
const LOW_START_SHARE = 1 / 25;
const HIGH_START_SHARE = 1 / 4;
const MIN_CERTAIN_GROWTH = 50;
/** Without jitter, a later outage that starts this much higher than the first has not started again. */
const MIN_EXACT_GROWTH = 1.2;
/** Delays that are computed alike differ by this share at most, because of the round trip of a refusal. */
const MAX_EXACT_ERROR_SHARE = 0.01;

/**
 * Whether the later delays start higher than jitter explains.
 * @param fresh the first delays of the client's first outage
 * @param later those of an outage after a stable connection
 */
export function hasKeptBackoff(fresh: readonly Ms[], later: readonly Ms[]): boolean {
  if (sum(later.slice(0, FIRST_DELAYS)) > MIN_CERTAIN_GROWTH * sum(fresh.slice(0, FIRST_DELAYS))) return true;
  if (continuesWithoutJitter(fresh, later)) return true;
  // The third delay may already have reached a low cap.
  if (isSteady(later)) return findMin(later) > Math.max(MIN_STEADY_GROWTH * fresh[0]!, fresh[0]! + fresh[1]!);
  const cap = findMax(later);
  const startedLow = fresh.length === FRESH_DELAYS && staysBelowDoubling(fresh, LOW_START_SHARE * cap);
  return startedLow && !staysBelowDoubling(later, HIGH_START_SHARE * cap);
}

/**
 * Whether the delays of both outages form one series that never falls. Jitter that is applied before a low cap
 * can give such a series too, but hardly one that starts with two equal steps, or with three rises.
 */
function continuesWithoutJitter(fresh: readonly Ms[], later: readonly Ms[]): boolean {
  const isAbove = (a: Ms, b: Ms): boolean => a > b * (1 + MAX_EXACT_ERROR_SHARE);
  const all = [...fresh, ...later];
  const [first, second, third] = all as [Ms, Ms, Ms];
  if (later[0]! < MIN_EXACT_GROWTH * first || all.slice(1).some((delay, i) => isAbove(all[i]!, delay)))
    return false;
  const hasEqualSteps = [second ** 2 / first, 2 * second - first].some(
    (expected) => !isAbove(expected, third) && !isAbove(third, expected),
  );
  const rises = all.slice(1).filter((delay, i) => isAbove(delay, all[i]!));
  return hasEqualSteps || rises.length >= FIRST_DELAYS;
}

/** Whether the delays vary little, and the first is like the others. */
function isSteady(delays: readonly Ms[]): boolean {
  if (delays.length < LATER_DELAYS) return false;
  const settled = delays.slice(FRESH_DELAYS).sort((a, b) => a - b);
  // Jitter that is applied before the cap leaves a rare short delay among equal ones.
  const low = settled[1]!;
  const spread = findMax(settled) - low;
  return (
    findMax(delays) <= MAX_STEADY_SPREAD * findMin(delays) &&
    delays[0]! >= MIN_STEADY_START_SHARE * low - spread
  );
}

function staysBelowDoubling(delays: readonly Ms[], first: Ms): boolean {
  return delays.every((delay, i) => delay <= first * 2 ** i);
}
