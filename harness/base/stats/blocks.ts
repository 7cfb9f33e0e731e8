/**
 * Observed time divided into blocks. False positives cluster, so confidence intervals of rates treat the
 * blocks, not single events, as the independent samples.
 */

/**
 * False positives and observed time in consecutive blocks of time, summed over all observer–peer pairs of a
 * trial. Each array has one entry per block. The blocks of one series have no breaks between them, so
 * adjacent blocks may be merged. Blocks of different series may not.
 */
export interface TimeBlockSeries {
  /** The number of false positives in each block. */
  readonly count: readonly number[];
  /** The time for which live peers were observed in each block, in ms. */
  readonly observedTime: readonly number[];
  /** The time for which live peers were suspected in each block, in ms. */
  readonly suspected: readonly number[];
  /** The part of `suspected` during which the link was not partitioned. Defaults to all of `suspected`. */
  readonly suspectedReachable?: readonly number[];
  /**
   * The part of `observedTime` that is the same for all candidates (default: all of it). A candidate with a
   * persistent suspicion can have additional observed time.
   */
  readonly sharedTime?: readonly number[];
}

/** Counts the time blocks that contain any observed time. */
export function countObservedBlocks(stretches: readonly TimeBlockSeries[]): number {
  let blocks = 0;
  for (const { observedTime } of stretches) for (const time of observedTime) if (time > 0) blocks++;
  return blocks;
}
