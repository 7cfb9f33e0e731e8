/** Checks whether a cluster stores the writes that it acknowledges. */
import type { Ms } from '../../../base/model/cluster.ts';

export interface AcknowledgedWrite {
  readonly seq: number;
  readonly at: Ms;
}

interface StorageCheck {
  /** Returns whether the last read-back found the write with this number. */
  isFound(seq: number): boolean;
  /** The number of the write up to which, at least, consecutive acknowledged writes must have been stored. */
  readonly reaches: number;
  /** The minimum time for which all acknowledged writes must have been stored. */
  readonly lasts: Ms;
}

/**
 * Returns whether there is a long enough streak in which every acknowledged write was stored. Writes after
 * the streak may be missing, because a replica can lag.
 * @param writes the acknowledged writes, in the order of their acknowledgements
 */
export function hasStreakOfStoredWrites(
  writes: readonly AcknowledgedWrite[],
  { isFound, reaches, lasts }: StorageCheck,
): boolean {
  let since: Ms | undefined;
  for (const { seq, at } of writes) {
    if (!isFound(seq)) {
      since = undefined;
      continue;
    }
    since ??= at;
    if (seq >= reaches && at - since >= lasts) return true;
  }
  return false;
}
