import type { Ms } from '../base/model/cluster.ts';

/**
 * Keeps the opinions of a pair a microsecond apart. Computing takes no virtual time, so a program that wakes
 * from a stall suspects a peer and trusts it again at the same instant, and the two changes would cancel out.
 */
export class OpinionSeparator {
  readonly #latestMicroseconds = new Map<number, number>();

  stamp(pair: number, at: Ms): Ms {
    const latest = this.#latestMicroseconds.get(pair) ?? -1;
    const microseconds = Math.max(Math.round(1000 * at), latest + 1);
    this.#latestMicroseconds.set(pair, microseconds);
    return microseconds / 1000;
  }
}
