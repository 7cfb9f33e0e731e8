/** Attributes lost acknowledged writes to the tries of `flatline outage`. */
import type { Ms } from '../../base/model.ts';
import { type JournalReader, KIND } from '../../trace/journal.ts';
import { REPLICATION_GRACE, type RecordedTries } from '../../trace/outage/format.ts';
import { Readings } from '../../trace/readings.ts';

export interface LostWrites {
  /** Acknowledged writes that were gone afterwards. */
  readonly total: number;
  /** Those that were acknowledged over a second before the fault, which replication lag does not explain. */
  readonly old: number;
}

export interface LossesOfTry {
  readonly lost: LostWrites;
  /** The time in which these writes were acknowledged, before or after the fault. */
  readonly forgotten: Ms;
  /** Those that were acknowledged after the fault and that no reading ever found: the time of each, by its number. */
  readonly dropped: ReadonlyMap<number, Ms>;
}

/** @returns an entry for each try; null if no reading followed it */
export function lostWritesByTry(
  { tries, end }: RecordedTries,
  journal: JournalReader,
): (LossesOfTry | null)[] {
  const readings = new Readings(journal);
  const { last = Number.NEGATIVE_INFINITY } = readings;
  // what a reading before the first fault lacks is replication lag
  if (tries.every(({ struck }) => last < struck)) return tries.map(() => null);
  const losses = tries.map(() => ({
    lost: { total: 0, old: 0 },
    forgotten: 0,
    dropped: new Map<number, Ms>(),
  }));
  /** The last try that began before a time, or else the first one. */
  const tryBefore = (time: Ms): number =>
    Math.max(
      0,
      tries.findLastIndex(({ struck }) => struck < time),
    );
  const causeOf = (seq: number, acknowledgedAt: Ms, laterWriteFoundAt: Ms | undefined): number => {
    const missingSince = readings.missingSince(seq, acknowledgedAt);
    if (readings.firstFoundAt(seq) !== undefined) return tryBefore(missingSince);
    // a write of one try that was never found is not blamed on a later try, even if only that one was read back
    const during = tries.findIndex(
      (one) => acknowledgedAt >= one.struck - REPLICATION_GRACE && acknowledgedAt <= one.end,
    );
    if (during >= 0) return during;
    // until a reading has a later write, this one may only be on its way to a lagging replica
    return tryBefore(Math.max(missingSince, laterWriteFoundAt ?? missingSince));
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
    const cause = causeOf(seq, acknowledgedAt, laterWriteFoundAt);
    const own = losses[cause]!;
    own.lost.total++;
    if (acknowledgedAt < tries[cause]!.struck - REPLICATION_GRACE) own.lost.old++;
    if (foundAt === undefined && acknowledgedAt > tries[cause]!.struck) own.dropped.set(seq, acknowledgedAt);
    const previousAnswerAt = position === 0 ? journal.other(record) : journal.at(writes[position - 1]!);
    own.forgotten += acknowledgedAt - previousAnswerAt;
  }
  return tries.map((one, i) => (last >= one.end || losses[i]!.lost.total > 0 ? losses[i]! : null));
}

/** The client keeps writing while flatline waits for a replica to catch up with the last try. Once it has, what it still lacks is lag. */
function withoutLaggingTail(journal: JournalReader, readings: Readings, lastTryEnd: Ms): Uint32Array {
  const writes = journal.of(KIND.wrote);
  const isAcknowledged = (record: number): boolean => journal.flag(record) === 1;
  const newestFound = writes.findLastIndex(
    (record) => isAcknowledged(record) && readings.firstFoundAt(journal.seq(record)) !== undefined,
  );
  const tail = writes.subarray(newestFound + 1).filter(isAcknowledged);
  const hasCaughtUp = tail.every((record) => journal.at(record) > lastTryEnd);
  return hasCaughtUp ? writes.subarray(0, newestFound + 1) : writes;
}

/** The sum over the tries that were read back; null if none was. */
export function totalLost(tries: readonly { readonly lost: LostWrites | null }[]): LostWrites | null {
  const checked = tries.flatMap(({ lost }) => lost ?? []);
  if (checked.length === 0) return null;
  return checked.reduce((a, b) => ({ total: a.total + b.total, old: a.old + b.old }));
}
