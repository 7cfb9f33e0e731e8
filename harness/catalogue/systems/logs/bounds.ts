/**
 * Infers a timeout setting from log lines that report how long it took to fire. A timeout never fires early,
 * so each such line gives an upper bound.
 */
import type { Ms } from '../../../base/model.ts';

/** An upper bound on a timeout setting, inferred from how long the timeout took to fire. */
export interface TimeoutUpperBound {
  /** The shortest logged time to fire, rounded down to whole seconds. The timeout is at most this long. */
  readonly value: Ms;
  /** The time in the log at which the timeout first fired after `value`. */
  readonly at: Ms;
  /**
   * Whether the timeout fired after the same time in a separate incident. Stalls of random length would not
   * do that, so the bound is probably the timeout itself.
   */
  readonly isRepeated: boolean;
}

/**
 * Updates the bound with one more line that reports a fired timeout.
 * @param bound the bound from the earlier lines, if there were any
 */
export function tightenTimeoutBound(
  bound: TimeoutUpperBound | undefined,
  firedAfter: Ms,
  at: Ms,
): TimeoutUpperBound {
  const value = firedAfter < 1000 ? firedAfter : 1000 * Math.floor(firedAfter / 1000);
  if (!bound || value < bound.value) return { value, at, isRepeated: false };
  const isRepeat = value === bound.value && Math.abs(at - bound.at) >= value;
  return isRepeat ? { ...bound, isRepeated: true } : bound;
}

interface AssumedTimeout {
  readonly value: Ms;
  /** True if the user supplied the value, false if it is a default. */
  readonly isGiven: boolean;
  /** The values that operators commonly choose for this timeout. */
  readonly usual: readonly Ms[];
}

/**
 * Returns the effective timeout that the bound implies, or undefined if the log gives no reason to doubt the
 * assumed value. A longer bound alone is no such reason, because a stalled process reports its timeout late.
 */
export function inferEffectiveTimeout(
  { value, isRepeated }: TimeoutUpperBound,
  assumed: AssumedTimeout,
): Ms | undefined {
  if (value < assumed.value) return value <= assumed.value - 1000 ? value : undefined;
  if (value === assumed.value) return value;
  return !assumed.isGiven && (isRepeated || assumed.usual.includes(value)) ? value : undefined;
}
