/**
 * Tracks streaks of consecutive writes that were all acknowledged. A failed or pending write ends a streak.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { FinishedWrite } from '../../../run/programs/write-loop.ts';

interface Streak {
  readonly firstSeq: number;
  readonly lastSeq: number;
  /** The time at which the streak's first write began. */
  readonly from: Ms;
  /** The time at which the streak's last write began. */
  readonly until: Ms;
}

export class AcknowledgedWriteStreaks {
  readonly #byFirstSeq = new Map<number, Streak>();
  readonly #byLastSeq = new Map<number, Streak>();

  /**
   * Adds an acknowledged write, and merges it with adjacent streaks. Acknowledgements can arrive in any
   * order.
   */
  add({ seq, began }: Pick<FinishedWrite, 'seq' | 'began'>): void {
    const earlier = this.#byLastSeq.get(seq - 1);
    const later = this.#byFirstSeq.get(seq + 1);
    this.#byLastSeq.delete(seq - 1);
    this.#byFirstSeq.delete(seq + 1);
    const streak: Streak = {
      firstSeq: earlier?.firstSeq ?? seq,
      lastSeq: later?.lastSeq ?? seq,
      from: earlier?.from ?? began,
      until: later?.until ?? began,
    };
    this.#byFirstSeq.set(streak.firstSeq, streak);
    this.#byLastSeq.set(streak.lastSeq, streak);
  }

  /** Returns the duration of the longest streak, counting only the time after `start`. */
  longestSince(start: Ms): Ms {
    let longest = 0;
    for (const { from, until } of this.#byFirstSeq.values())
      longest = Math.max(longest, until - Math.max(from, start));
    return longest;
  }
}
