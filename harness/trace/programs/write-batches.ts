/** Condenses a client's acknowledged writes into batches, so that a trace can tell which fault lost them. */
import type { Ms } from '../../base/model/cluster.ts';
import { type JournalReader, RECORD_KIND } from '../journal.ts';
import type { WriteBatch } from '../trace.ts';
import { WriteReadBacks } from './readings.ts';

/**
 * Groups the acknowledged writes of a journal into batches. Returns no batches if no write was lost.
 * @param reads the journal of the client that read the writes back
 * @param faultTimes the start of each fault
 */
export function groupAcknowledgedWrites(
  journal: JournalReader,
  reads: JournalReader,
  faultTimes: readonly Ms[],
  end: Ms,
): WriteBatch[] {
  const readings = new WriteReadBacks(reads);
  const batches: WriteBatch[] = [];
  for (const record of journal.indexesOf(RECORD_KIND.wrote)) {
    const at = journal.at(record);
    if (journal.flag(record) !== 1 || at > end) continue;
    const fate = findFate(readings, journal.seq(record), at);
    const last = batches.at(-1);
    const continuesLast =
      last !== undefined &&
      last.missingSince === fate.missingSince &&
      last.lastFoundAt === fate.lastFoundAt &&
      !faultTimes.some((time) => last.until < time && time <= at);
    if (continuesLast) batches[batches.length - 1] = { ...last, until: at, count: last.count + 1 };
    else batches.push({ from: at, until: at, count: 1, ...fate });
  }
  return batches.some(({ missingSince }) => missingSince !== undefined) ? batches : [];
}

function findFate(
  readings: WriteReadBacks,
  seq: number,
  acknowledgedAt: Ms,
): Pick<WriteBatch, 'missingSince' | 'lastFoundAt'> {
  if (!readings.isLost(seq, acknowledgedAt)) return {};
  const missingSince = readings.missingSince(seq, acknowledgedAt);
  if (readings.firstFoundAt(seq) === undefined) return { missingSince };
  return { missingSince, lastFoundAt: readings.lastBefore(missingSince)! };
}
