/** Which acknowledged writes a client no longer found when it read them back. */
import type { Ms } from '../base/model.ts';
import { type JournalReader, KIND } from './journal.ts';

export class Readings {
  /** When each completed reading began, in order. */
  readonly #times: Ms[] = [];
  readonly #stored = new Set<number>();
  readonly #firstFoundAt = new Map<number, Ms>();
  /** For writes that were found once: the reading that no longer found them. */
  readonly #vanishedAt = new Map<number, Ms>();

  constructor(journal: JournalReader) {
    for (const i of journal.of(KIND.readBack)) {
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

  /** When the last reading began; undefined if nothing was read back. */
  get last(): Ms | undefined {
    return this.#times.at(-1);
  }

  /** A write is lost if it was acknowledged before the last reading, which did not find it. */
  isLost(seq: number, acknowledgedAt: Ms): boolean {
    return this.last !== undefined && acknowledgedAt <= this.last && !this.#stored.has(seq);
  }

  /** The first reading that found a write; undefined if none did. */
  firstFoundAt(seq: number): Ms | undefined {
    return this.#firstFoundAt.get(seq);
  }

  /** The reading from which on a lost write was missing. */
  missingSince(seq: number, acknowledgedAt: Ms): Ms {
    return this.#vanishedAt.get(seq) ?? this.#times.find((time) => time >= acknowledgedAt)!;
  }
}
