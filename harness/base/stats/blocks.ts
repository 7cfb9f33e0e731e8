/** Time in blocks, which are the independent observations of rates. */

/**
 * What happened in consecutive blocks of time, over all pairs of a trial. Each list has one amount per block. Only neighbours within a
 * stretch are joined.
 */
export interface Stretch {
  readonly count: readonly number[];
  readonly observedTime: readonly number[];
  readonly suspected: readonly number[];
  /** The part of it in which the link let heartbeats through (default: all of it). */
  readonly suspectedReachable?: readonly number[];
  /** The part of the observed time that is the same for all candidates (default: all of it). */
  readonly sharedTime?: readonly number[];
}

export function observedBlocks(stretches: readonly Stretch[]): number {
  let blocks = 0;
  for (const { observedTime } of stretches) for (const time of observedTime) if (time > 0) blocks++;
  return blocks;
}
