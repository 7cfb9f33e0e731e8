/**
 * Infers the value of a timeout setting from log lines such as "session timed out after 10012 ms". A timeout
 * never fires early, so each such line gives an upper bound on the setting.
 */
import type { Ms } from '../../base/model/cluster.ts';

/** An upper bound on a timeout setting, inferred from how long the timeout took to fire. */
export interface TimeoutUpperBound {
  /**
   * The shortest time after which the log shows the timeout firing. A time of 1 s or more is rounded down to
   * whole seconds, so 10012 ms becomes 10 s.
   */
  readonly value: Ms;
  /** The timestamp of the first log line that gave this bound. */
  readonly at: Ms;
  /**
   * Whether a later, separate incident gave the same bound. Random delays would rarely do that, so the bound
   * is then probably the timeout's exact value.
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
 * Returns the timeout that the system really used according to its log, or undefined if the log is
 * inconclusive. A logged time above the assumed timeout is usually inconclusive, because a stalled process
 * reports its timeout late.
 */
export function inferEffectiveTimeout(
  { value, isRepeated }: TimeoutUpperBound,
  assumed: AssumedTimeout,
): Ms | undefined {
  if (value < assumed.value) return value <= assumed.value - 1000 ? value : undefined;
  if (value === assumed.value) return value;
  return !assumed.isGiven && (isRepeated || assumed.usual.includes(value)) ? value : undefined;
}
