/** Attributes lost acknowledged writes to the tries of `flatline outage`. */
import type { Ms } from '../../../base/model/cluster.ts';
import { type JournalReader, RECORD_KIND } from '../../../trace/journal.ts';
import { WriteReadBacks } from '../../../trace/programs/readings.ts';
import { REPLICATION_GRACE_MS } from '../../../trace/programs/writes.ts';
import type { RecordedOutageTries } from '../trace/format.ts';

export interface LostWriteCounts {
  /** The number of acknowledged writes that were missing when read back. */
  readonly total: number;
  /**
   * The number of lost writes that were acknowledged over a second before the fault. Replication lag does not
   * explain these losses.
   */
  readonly old: number;
}

/** The lost writes that are attributed to one try (fault injection). */
export interface OutageTryLosses {
  readonly lost: LostWriteCounts;
  /**
   * The length of the period whose writes were lost: the sum of the time between each lost write and the
   * write before it.
   */
  readonly forgotten: Ms;
  /**
   * The writes that were acknowledged after the fault but never found by any read-back, as a map from
   * sequence number to time of acknowledgement.
   */
  readonly dropped: ReadonlyMap<number, Ms>;
  /** When each lost write was acknowledged, in chronological order. */
  readonly acknowledgedAt: readonly Ms[];
}

/**
 * Attributes each lost write to the try that caused the loss.
 * @returns one entry per try, which is null if the writes were not read back after that try
 */
export function attributeLostWritesToTries(
  { tries, end }: RecordedOutageTries,
  journal: JournalReader,
): (OutageTryLosses | null)[] {
  const readings = new WriteReadBacks(journal);
  const { last = Number.NEGATIVE_INFINITY } = readings;
  // Writes that are missing from a read-back before the first fault are only replication lag, not losses.
  if (tries.every(({ struck }) => last < struck)) return tries.map(() => null);
  const losses = tries.map(() => ({
    lost: { total: 0, old: 0 },
    forgotten: 0,
    dropped: new Map<number, Ms>(),
    acknowledgedAt: [] as Ms[],
  }));
  /** Returns the index of the last try that began before `time`, or 0 if none did. */
  const findTryBefore = (time: Ms): number =>
    Math.max(
      0,
      tries.findLastIndex(({ struck }) => struck < time),
    );
  const findResponsibleTry = (seq: number, acknowledgedAt: Ms, laterWriteFoundAt: Ms | undefined): number => {
    const missingSince = readings.missingSince(seq, acknowledgedAt);
    if (readings.firstFoundAt(seq) !== undefined) return findTryBefore(missingSince);
    // A write that was acknowledged during a try and never found belongs to that try, even if only a later
    // try was read back.
    const during = tries.findIndex(
      (recordedTry) =>
        acknowledgedAt >= recordedTry.struck - REPLICATION_GRACE_MS && acknowledgedAt <= recordedTry.end,
    );
    if (during >= 0) return during;
    // A lagging replica may still receive this write. It counts as lost only from the first read-back that
    // contains a later write.
    return findTryBefore(Math.max(missingSince, laterWriteFoundAt ?? missingSince));
  };
  const writes = withoutLaggingTail(journal, readings, tries.at(-1)!.end);
  let laterWriteFoundAt: Ms | undefined;
  for (let position = writes.length - 1; position >= 0; position--) {
    const record = writes[position]!;
    const seq = journal.seq(record);
    const acknowledgedAt = journal.at(record);
    if (journal.flag(record) !== 1 || acknowledgedAt > end) continue;
    const foundAt = readings.firstFoundAt(seq);
    if (foundAt !== undefined) laterWriteFoundAt = Math.min(foundAt, laterWriteFoundAt ?? foundAt);
    if (!readings.isLost(seq, acknowledgedAt)) continue;
    const cause = findResponsibleTry(seq, acknowledgedAt, laterWriteFoundAt);
    const tryLosses = losses[cause]!;
    tryLosses.lost.total++;
    tryLosses.acknowledgedAt.push(acknowledgedAt);
    if (acknowledgedAt < tries[cause]!.struck - REPLICATION_GRACE_MS) tryLosses.lost.old++;
    if (foundAt === undefined && acknowledgedAt > tries[cause]!.struck)
      tryLosses.dropped.set(seq, acknowledgedAt);
    const previousAnswerAt = position === 0 ? journal.other(record) : journal.at(writes[position - 1]!);
    tryLosses.forgotten += acknowledgedAt - previousAnswerAt;
  }
  for (const { acknowledgedAt } of losses) acknowledgedAt.reverse();
  return tries.map((recordedTry, i) =>
    last >= recordedTry.end || losses[i]!.lost.total > 0 ? losses[i]! : null,
  );
}

/**
 * Returns the recorded writes without the newest ones that no read-back has found, provided that all of those
 * were acknowledged after the last try. The client keeps writing while flatline waits for a replica to catch
 * up, so such writes are missing because of replication lag.
 */
function withoutLaggingTail(journal: JournalReader, readings: WriteReadBacks, lastTryEnd: Ms): Uint32Array {
  const writes = journal.indexesOf(RECORD_KIND.wrote);
  const isAcknowledged = (record: number): boolean => journal.flag(record) === 1;
  const newestFound = writes.findLastIndex(
    (record) => isAcknowledged(record) && readings.firstFoundAt(journal.seq(record)) !== undefined,
  );
  const tail = writes.subarray(newestFound + 1).filter(isAcknowledged);
  const hasCaughtUp = tail.every((record) => journal.at(record) > lastTryEnd);
  return hasCaughtUp ? writes.subarray(0, newestFound + 1) : writes;
}

/** Sums the lost writes of the tries that were read back. Returns null if no try was read back. */
export function sumLostWrites(
  tries: readonly { readonly lost: LostWriteCounts | null }[],
): LostWriteCounts | null {
  const checked = tries.flatMap(({ lost }) => lost ?? []);
  if (checked.length === 0) return null;
  return checked.reduce((a, b) => ({ total: a.total + b.total, old: a.old + b.old }));
}
