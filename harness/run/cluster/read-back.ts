/** Journals which writes a client finds when it looks for them. */
import type { Ms } from '../../base/model.ts';
import { type JournalWriter, KIND } from '../../trace/journal.ts';

export class ReadBack {
  readonly #journal: Pick<JournalWriter, 'write'>;
  /** What was there when somebody looked last. */
  readonly #there = new Set<number>();

  constructor(journal: Pick<JournalWriter, 'write'>) {
    this.#journal = journal;
  }

  /** Whether the last reading found this write. */
  has(seq: number): boolean {
    return this.#there.has(seq);
  }

  /** @param at when it began to look */
  found(numbers: readonly number[], at: Ms): void {
    const stored = new Set(numbers);
    for (const seq of stored) {
      if (!this.#there.has(seq)) this.#journal.write({ kind: KIND.readBack, seq, at });
      this.#there.add(seq);
    }
    for (const seq of this.#there) {
      if (stored.has(seq)) continue;
      this.#journal.write({ kind: KIND.readBack, flag: 1, seq, at });
      this.#there.delete(seq);
    }
    this.#journal.write({ kind: KIND.readBack, at });
  }
}
