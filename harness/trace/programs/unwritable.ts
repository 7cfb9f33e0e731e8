/** Finds the periods in which a real system acknowledged the writes of none of its clients. */
import type { Ms } from '../../base/model/cluster.ts';
import { type JournalReader, RECORD_KIND } from '../journal.ts';
import type { TimeSpan } from '../timeline.ts';
import { MIN_WRITE_OUTAGE_MS, STUCK_WRITE_THRESHOLD_MS } from './writes.ts';

export interface AttemptedWrite {
  readonly sent: Ms;
  /** The time at which the write was acknowledged, failed or was given up. */
  readonly ended: Ms;
  readonly isAcknowledged: boolean;
}

export function readAttemptedWrites(journal: JournalReader): AttemptedWrite[] {
  return Array.from(journal.indexesOf(RECORD_KIND.wrote), (i) => ({
    sent: journal.other(i),
    ended: journal.at(i),
    isAcknowledged: journal.flag(i) === 1,
  }));
}

/**
 * Returns the outages of the cluster. Each lasts from an acknowledgement to any client until the next one.
 * An acknowledgement counts even if the write is later lost, because lost writes are reported separately.
 * @param writes The writes of all clients, in any order.
 * @param faults The times at which faults began. A write that was pending then does not end an outage,
 * because it may have been stored before the fault.
 */
export function findUnwritableSpans(
  writes: readonly AttemptedWrite[],
  faults: readonly Ms[],
  end: Ms,
): TimeSpan[] {
  const acknowledgements = writes
    .filter(({ isAcknowledged, ended }) => isAcknowledged && ended <= end)
    .filter(({ sent, ended }) => !faults.some((at) => sent < at && at < ended))
    .map(({ ended }) => ended)
    .sort((a, b) => a - b);
  return [...acknowledgements, end]
    .map((until, i): TimeSpan => ({ from: acknowledgements[i - 1] ?? 0, until }))
    .filter(({ from, until }) => until - from >= MIN_WRITE_OUTAGE_MS)
    .filter((gap) => writes.some((write) => showsOutage(write, gap)));
}

/**
 * Returns whether a write shows that a gap between acknowledgements was an outage, and not a slow moment of a
 * busy host. A write that hangs throughout the gap shows nothing, because an earlier fault blocked it.
 */
function showsOutage({ sent, ended, isAcknowledged }: AttemptedWrite, { from, until }: TimeSpan): boolean {
  const wasSentInGap = from <= sent && sent < until;
  if (isAcknowledged) return wasSentInGap && Math.min(ended, until) - sent >= STUCK_WRITE_THRESHOLD_MS;
  return wasSentInGap || (from < ended && ended <= until);
}
