/** Summarises the writes that a client made to a real system while faults were injected. */

import type { Ms } from '../../base/model/cluster.ts';
import { type JournalReader, RECORD_KIND } from '../journal.ts';
import type { TimeSpan } from '../timeline.ts';
import type { ClientWriteSummary } from '../trace.ts';
import { WriteReadBacks } from './readings.ts';

/**
 * The shortest time without an acknowledged write that counts as an outage. A judgement call: a normal write
 * takes a few milliseconds, and longer on a busy machine.
 */
export const MIN_WRITE_OUTAGE_MS: Ms = 200;

/**
 * With concurrent writes, a write that waits this long indicates an outage. A judgement call: a busy disk
 * does not explain such a delay.
 */
export const STUCK_WRITE_THRESHOLD_MS: Ms = 500;

/**
 * Asynchronous replication can lose writes that were acknowledged within this time before a fault, but older
 * writes must survive. A judgement call: a longer grace period would hide real data loss.
 */
export const REPLICATION_GRACE_MS: Ms = 1000;

/**
 * Finds the write outages and the lost writes in a client's journal.
 * @param reads the journal of the client that read the writes back; by default, the same client
 * @param shortest the minimum duration of an outage
 */
export function summarizeClientWrites(
  journal: JournalReader,
  end: Ms,
  reads: JournalReader = journal,
  shortest: Ms = MIN_WRITE_OUTAGE_MS,
): ClientWriteSummary {
  const readings = new WriteReadBacks(reads);
  const writeRecords = journal.indexesOf(RECORD_KIND.wrote);
  const failed: TimeSpan[] = [];
  const forgotten: TimeSpan[] = [];
  let confirmed = 0;
  let lost = 0;
  let confirmedAt = 0;
  let triedAt = 0;
  let unread = 0;
  let hasFailed = false;
  let isForgetting = false;
  const endAt = (until: Ms): void => {
    // A write that was merely slow is not an outage, because the disk or the machine may be busy.
    const gap = { from: confirmedAt, until };
    if (until - confirmedAt >= shortest && (hasFailed || hasStuckWrite(journal, writeRecords, gap)))
      failed.push(gap);
    confirmedAt = until;
    hasFailed = false;
  };
  for (const i of writeRecords) {
    const at = journal.at(i);
    if (at > end) break;
    const isConfirmed = journal.flag(i) === 1;
    const isLost = isConfirmed && readings.isLost(journal.seq(i), at);
    if (isLost && isForgetting) forgotten.push({ ...forgotten.pop()!, until: at });
    else if (isLost) forgotten.push({ from: triedAt, until: at });
    isForgetting = isLost;
    triedAt = at;
    if (isConfirmed) {
      confirmed++;
      if (isLost) lost++;
      if (readings.last !== undefined && at > readings.last) unread++;
      endAt(at);
    } else hasFailed = true;
  }
  endAt(end);
  return {
    failed,
    forgotten,
    confirmed,
    lost: readings.last === undefined ? null : lost,
    ...(unread > 0 && { unread }),
  };
}

/**
 * Returns whether a write was stuck between two acknowledgements. Such a write began in that period and was
 * still pending at its end. It either failed later, or had already waited `STUCK_WRITE_THRESHOLD_MS`. A
 * client that waits for each response before the next write has no such writes.
 */
function hasStuckWrite(
  journal: JournalReader,
  writeRecords: Uint32Array,
  { from, until }: TimeSpan,
): boolean {
  return writeRecords.some((i) => {
    const began = journal.other(i);
    const isOpen = began > from && began < until && journal.at(i) > until;
    return isOpen && (journal.flag(i) !== 1 || until - began >= STUCK_WRITE_THRESHOLD_MS);
  });
}
