/** How often a sender sends, found from its first heartbeats, and which of them the system that is watched would have sent. */
import type { Ms } from '../../base/model.ts';
import { isSent, slotFor, thinningFor } from '../tuning/thinning.ts';

/** So many heartbeats show the interval. */
const FIRST = 6;
/** Intervals that differ by less are the same. */
const TOLERANCE = 0.05;
/** Over so many heartbeats, lateness of less than one interval stays within the tolerance. */
const MOST = 1 + 1 / TOLERANCE;
/** Gaps that agree to within this share of the interval show no jitter. */
const PUNCTUAL = 0.02;

export class SenderPace {
  /** Time between heartbeats of the sender, as people choose it. Assumed until `isKnown`. */
  interval: Ms;
  isKnown = false;
  readonly #wanted: Ms | undefined;
  /** Of so many heartbeats, one counts. */
  #every = 1;
  /** False while lateness could explain why the heartbeats differ from `interval`. */
  #isSettled = false;
  #first: { readonly seq: number; readonly sentAt: Ms }[] = [];

  /** @param wanted interval of the system; undefined if any will do */
  constructor(assumed: Ms, wanted: Ms | undefined) {
    this.interval = assumed;
    this.#wanted = wanted;
  }

  /** Whether the sender sends fewer heartbeats than the system. */
  get isTooSlow(): boolean {
    return this.#wanted !== undefined && thinningFor(this.#wanted, this.interval) === undefined;
  }

  /** The number that the system would have given to this heartbeat; undefined if it would not have sent it. */
  slotOf(seq: number): number | undefined {
    return isSent(seq, this.#every) ? slotFor(seq, this.#every) : undefined;
  }

  /** The sender was replaced by another process, which may send more often or less. */
  restart(): void {
    this.isKnown = false;
    this.#isSettled = false;
    this.#first = [];
  }

  /** Returns true when the interval turns out to be another one than assumed. */
  learn(seq: number, sentAt: Ms): boolean {
    if (this.#isSettled || this.#first.push({ seq, sentAt }) < FIRST) return false;
    const gaps = this.#first
      .slice(1)
      .map((one, i) => (one.sentAt - this.#first[i]!.sentAt) / (one.seq - this.#first[i]!.seq))
      .sort((a, b) => a - b);
    const median = gaps[gaps.length >> 1]!;
    // what came together says nothing
    if (!(median >= 1)) {
      this.#first = [];
      return false;
    }
    this.isKnown = true;
    const isSame = Math.abs(median / this.interval - 1) <= TOLERANCE;
    const mayBeLate = !isSame && this.#mayBeLate(gaps);
    if (mayBeLate && this.#first.length < MOST) return false;
    this.#isSettled = true;
    this.#first = [];
    if (isSame || mayBeLate) return false;
    const every = this.#wanted === undefined ? 1 : thinningFor(this.#wanted, median);
    this.interval =
      this.#wanted !== undefined && Number.isInteger(every)
        ? this.#wanted / every!
        : Number(median.toPrecision(2));
    this.#every = every ?? 1;
    return true;
  }

  /**
   * Whether a sender with jitter may still be on the assumed schedule. Lateness changes single gaps, but only another interval adds up.
   * @param gaps in ascending order
   */
  #mayBeLate(gaps: readonly Ms[]): boolean {
    const first = this.#first[0]!;
    const last = this.#first.at(-1)!;
    const drift = last.sentAt - first.sentAt - (last.seq - first.seq) * this.interval;
    const hasJitter = gaps.at(-1)! - gaps[0]! > PUNCTUAL * this.interval;
    return hasJitter && Math.abs(drift) < this.interval;
  }
}
