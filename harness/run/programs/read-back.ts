/** Records in a journal which writes a client finds when it reads the data back. */
import type { Ms } from '../../base/model/cluster.ts';
import { type JournalWriter, RECORD_KIND } from '../../trace/journal.ts';

export class ReadBackRecorder {
  readonly #journal: Pick<JournalWriter, 'write'>;
  /** The sequence numbers of the writes that the latest read returned. */
  readonly #present = new Set<number>();

  constructor(journal: Pick<JournalWriter, 'write'>) {
    this.#journal = journal;
  }

  /** Returns whether the latest read returned this write. */
  has(seq: number): boolean {
    return this.#present.has(seq);
  }

  /**
   * Records the writes that have appeared or disappeared since the previous read.
   * @param at The time at which the read began.
   */
  found(numbers: readonly number[], at: Ms): void {
    const stored = new Set(numbers);
    for (const seq of stored) {
      if (!this.#present.has(seq)) this.#journal.write({ kind: RECORD_KIND.readBack, seq, at });
      this.#present.add(seq);
    }
    for (const seq of this.#present) {
      if (stored.has(seq)) continue;
      this.#journal.write({ kind: RECORD_KIND.readBack, flag: 1, seq, at });
      this.#present.delete(seq);
    }
    this.#journal.write({ kind: RECORD_KIND.readBack, at });
  }
}
