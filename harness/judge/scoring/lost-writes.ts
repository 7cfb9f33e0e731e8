/** Attributes lost acknowledged writes to the tries of `flatline outage`. */
import type { Ms } from '../../base/model.ts';
import { type JournalReader, KIND } from '../../trace/journal.ts';
import { Readings } from '../../trace/readings.ts';
import { REPLICATION_GRACE, type RecordedTries } from '../../trace/tries.ts';

export interface LostWrites {
  /** Acknowledged writes that were gone afterwards. */
  readonly total: number;
  /** Those that were acknowledged over a second before the fault, which replication lag does not explain. */
  readonly old: number;
}

/** @returns an entry for each try; null if no reading followed it */
export function lostWritesByTry(
  { tries, end }: RecordedTries,
  journal: JournalReader,
): (LostWrites | null)[] {
  const readings = new Readings(journal);
  const counts = tries.map(() => ({ total: 0, old: 0 }));
  /** The last try that began before a time, or else the first one. */
  const tryBefore = (time: Ms): number =>
    Math.max(
      0,
      tries.findLastIndex(({ struck }) => struck < time),
    );
  for (const i of tries.length === 0 ? [] : journal.of(KIND.wrote)) {
    const seq = journal.seq(i);
    const acknowledgedAt = journal.at(i);
    if (journal.flag(i) !== 1 || acknowledgedAt > end || !readings.isLost(seq, acknowledgedAt)) continue;
    // a write of one try that was never found is not blamed on a later try, even if only that one was read back
    const during = readings.wasEverFound(seq)
      ? -1
      : tries.findIndex(
          (one) => acknowledgedAt >= one.struck - REPLICATION_GRACE && acknowledgedAt <= one.end,
        );
    const cause = during >= 0 ? during : tryBefore(readings.missingSince(seq, acknowledgedAt));
    counts[cause]!.total++;
    if (acknowledgedAt < tries[cause]!.struck - REPLICATION_GRACE) counts[cause]!.old++;
  }
  const { last = Number.NEGATIVE_INFINITY } = readings;
  return tries.map((one, i) => (last >= one.end || counts[i]!.total > 0 ? counts[i]! : null));
}

/** The sum over the tries that were read back; null if none was. */
export function totalLost(tries: readonly { readonly lost: LostWrites | null }[]): LostWrites | null {
  const checked = tries.flatMap(({ lost }) => lost ?? []);
  if (checked.length === 0) return null;
  return checked.reduce((a, b) => ({ total: a.total + b.total, old: a.old + b.old }));
}
