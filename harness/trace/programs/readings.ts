/**
 * Determines which acknowledged writes were missing when a client read them back. A read-back is one pass in
 * which the client reads all its writes.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { type JournalReader, RECORD_KIND } from '../journal.ts';

export class WriteReadBacks {
  /** The start time of each completed read-back, in order. */
  readonly #times: Ms[] = [];
  readonly #stored = new Set<number>();
  readonly #firstFoundAt = new Map<number, Ms>();
  /** For each write that was found and later disappeared, the time of the read-back that missed it. */
  readonly #vanishedAt = new Map<number, Ms>();

  constructor(journal: JournalReader) {
    for (const i of journal.indexesOf(RECORD_KIND.readBack)) {
      const seq = journal.seq(i);
      if (seq === 0) this.#times.push(journal.at(i));
      else if (journal.flag(i) === 1) {
        this.#stored.delete(seq);
        this.#vanishedAt.set(seq, journal.at(i));
      } else {
        this.#stored.add(seq);
        if (!this.#firstFoundAt.has(seq)) this.#firstFoundAt.set(seq, journal.at(i));
      }
    }
  }

  /** The start time of the last read-back. Undefined if nothing was read back. */
  get last(): Ms | undefined {
    return this.#times.at(-1);
  }

  /** Returns the start time of the last read-back before `time`, or undefined if there was none. */
  lastBefore(time: Ms): Ms | undefined {
    return this.#times.findLast((readAt) => readAt < time);
  }

  /** Returns whether a write was acknowledged before the last read-back and was missing from it. */
  isLost(seq: number, acknowledgedAt: Ms): boolean {
    return this.last !== undefined && acknowledgedAt <= this.last && !this.#stored.has(seq);
  }

  /** Returns the time of the first read-back that found a write, or undefined if none did. */
  firstFoundAt(seq: number): Ms | undefined {
    return this.#firstFoundAt.get(seq);
  }

  /** For a lost write, returns the time of the first read-back after which it never reappeared. */
  missingSince(seq: number, acknowledgedAt: Ms): Ms {
    return this.#vanishedAt.get(seq) ?? this.#times.find((time) => time >= acknowledgedAt)!;
  }
}
