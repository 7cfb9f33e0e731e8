/** Whether a cluster stores the writes that it acknowledges. */
import type { Ms } from '../../base/model.ts';

export interface AcknowledgedWrite {
  readonly seq: number;
  readonly at: Ms;
}

interface StorageCheck {
  /** Whether the last reading found this write. */
  isFound(seq: number): boolean;
  /** The streak has to reach this write, or a later one. */
  readonly reaches: number;
  readonly lasts: Ms;
}

/**
 * Whether there is a streak in which every acknowledged write was stored. Writes after it may be missing, because a replica can lag.
 * @param writes in the order of their acknowledgements
 */
export function hasStoredStreak(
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
