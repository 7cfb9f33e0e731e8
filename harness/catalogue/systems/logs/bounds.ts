/** Infers a timeout from lines that say after how long it fired, which is at the timeout or later. */
import type { Ms } from '../../../base/model.ts';

export interface TimeoutBound {
  /** The shortest of those times, rounded down to a whole second: the timeout is no longer than that. */
  readonly value: Ms;
  /** When it first fired after that time. */
  readonly at: Ms;
  /** It fired after the same time in another incident, which stalls of random length would not do. */
  readonly isRepeated: boolean;
}

/** @param bound from the lines before */
export function tightenBound(bound: TimeoutBound | undefined, firedAfter: Ms, at: Ms): TimeoutBound {
  const value = firedAfter < 1000 ? firedAfter : 1000 * Math.floor(firedAfter / 1000);
  if (!bound || value < bound.value) return { value, at, isRepeated: false };
  const isRepeat = value === bound.value && Math.abs(at - bound.at) >= value;
  return isRepeat ? { ...bound, isRepeated: true } : bound;
}

interface Assumed {
  readonly value: Ms;
  /** The user gave it; otherwise it is a default. */
  readonly isGiven: boolean;
  /** Values that people commonly choose. */
  readonly usual: readonly Ms[];
}

/** Undefined if the log is no reason to doubt the assumed value: a stalled process reports its timeout late. */
export function timeoutInForce({ value, isRepeated }: TimeoutBound, assumed: Assumed): Ms | undefined {
  if (value < assumed.value) return value <= assumed.value - 1000 ? value : undefined;
  if (value === assumed.value) return value;
  return !assumed.isGiven && (isRepeated || assumed.usual.includes(value)) ? value : undefined;
}
