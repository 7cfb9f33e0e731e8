/**
 * The loop that replays recorded heartbeats through a detector: the same opinions as live, without waiting or polling. Where
 * speed matters, each detector has a copy of this file (see `replayLoop`), so keep other code out of it.
 */
import { type Detector, FamilyDetector } from '../../base/detector.ts';
import type { Link, Ms } from '../../base/model.ts';
import { BLINK, type Span } from '../../trace/timeline.ts';
import { feedOf, type Overtaken, type OvertakenFeed } from './overtaken.ts';

/** What one observer heard of one life of a sender. A replay takes one after the other. */
export interface SenderLife {
  readonly link: Link;
  readonly at: Float64Array;
  readonly seq: Uint32Array;
  readonly sentAt: Float64Array;
  /** Absent if there are none. */
  readonly overtaken?: Overtaken;
  /** The number of its first row, if it is a part of a life (default: 0). */
  readonly first?: number;
  /** End of the observed time. */
  readonly until: Ms;
  /** Pauses of the observer, in order. */
  readonly stalls: readonly Span[];
}

/** Sums of one detector over a block of time. Several lives of senders can add to it. */
export interface Tally {
  falsePositives: number;
  suspected: Ms;
  observedTime: Ms;
  /** Total time of virtual crashes, and the integral of their detection times. */
  crashTime: Ms;
  detection: number;
  /** Number of heartbeats with a successor, and the sum of their deadlines, each relative to its send time. */
  sendings: number;
  bounds: Ms;
  /** Takes the detection times of virtual crashes at every instant; absent: no virtual crashes. */
  readonly times?: CrashTimes | undefined;
  /** Takes each suspicion, in order. */
  readonly suspicion?: ((from: Ms, until: Ms) => void) | undefined;
}

/** Detection times that are uniform on (end − length, end]. */
interface CrashTimes {
  add(end: Ms, spread: number, length: Ms): void;
}

export function newTally(times?: CrashTimes, suspicion?: Tally['suspicion']): Tally {
  return {
    falsePositives: 0,
    suspected: 0,
    observedTime: 0,
    crashTime: 0,
    detection: 0,
    sendings: 0,
    bounds: 0,
    times,
    suspicion,
  };
}

/**
 * The detector gives so many deadlines before any of them is judged. V8 makes faster code of two short loops than of a long one, and
 * uses it from the second call on. All data of both fits into the fastest cache.
 */
const TOGETHER = 256;
const deadlines = new Float64Array(TOGETHER);

export class Replay {
  readonly #detector: Detector;
  readonly #life: SenderLife;
  #trusting = false;
  /** When the latest suspicion began. */
  #since: Ms = Number.NEGATIVE_INFINITY;
  #stall = 0;
  readonly #check: Ms;
  readonly #overtaken: OvertakenFeed | undefined;
  /** Sums of one call of `replay`. */
  #falsePositives = 0;
  #suspectedTime: Ms = 0;

  /**
   * @param check time between checks of the deadline, for systems that look periodically. The figures are means over all ways in
   * which checks can fall between heartbeats, so counts need not be whole. Detection times do not include the wait for the next check.
   */
  constructor(detector: Detector, life: SenderLife, check: Ms = 0) {
    this.#detector = detector;
    this.#life = life;
    this.#check = check;
    this.#overtaken = feedOf(life, detector);
  }

  /**
   * Replays heartbeats `from` to `to` (exclusive), each until the next one. They must follow those of the last call. Without a
   * tally, they only warm up the detector. Throws if a deadline is not a number.
   */
  replay(from: number, to: number, into?: Tally): void {
    this.#falsePositives = 0;
    this.#suspectedTime = 0;
    for (let first = from; first < to; first += TOGETHER) {
      const end = Math.min(to, first + TOGETHER);
      if (this.#detector instanceof FamilyDetector && !this.#overtaken)
        this.#hearFamily(this.#detector, first, end);
      else this.#hear(this.#detector, first, end);
      this.#judge(first, end, into);
    }
    if (!into) return;
    into.falsePositives += this.#falsePositives;
    into.suspected += this.#suspectedTime;
  }

  #hearFamily({ state, margin }: FamilyDetector, from: number, to: number): void {
    const { at, seq, sentAt } = this.#life;
    for (let k = from; k < to; k++) {
      state.heartbeat(at[k]!, seq[k]!, sentAt[k]!);
      deadlines[k - from] = state.centre + margin * state.spread;
    }
  }

  #hear(detector: Detector, from: number, to: number): void {
    const { at, seq, sentAt, stalls, first = 0 } = this.#life;
    const overtaken = this.#overtaken;
    for (let k = from; k < to; k++) {
      if (overtaken && overtaken.next <= first + k) overtaken.upTo(first + k, at[k]!, sentAt[k]!);
      const deadline = detector.heartbeat(at[k]!, seq[k]!, sentAt[k]!);
      deadlines[k - from] = stalls.length > 0 ? this.#stalled(deadline, k) : deadline;
    }
  }

  /** Compares each deadline with the arrival of the next heartbeat. */
  #judge(from: number, to: number, into?: Tally): void {
    const { at, seq, sentAt, until } = this.#life;
    const last = at.length - 1;
    const times = into?.times;
    const blink = BLINK;
    // virtual crashes happen after every heartbeat
    const skippable = times ? from : Math.min(to, last);
    let trusting = this.#trusting;
    for (let k = from; k < to; k++) {
      // nearly always, it trusts until the next heartbeat
      if (trusting) while (k < skippable && deadlines[k - from]! > at[k + 1]! - blink) k++;
      if (k === to) break;
      const arrival = at[k]!;
      const next = k < last ? at[k + 1]! : until;
      const due = next - blink;
      const deadline = deadlines[k - from]!;
      if (times && k < last) {
        const noticed = deadline > arrival ? deadline : trusting ? arrival : this.#since;
        crash(into, times, noticed - sentAt[k]!, deadline - sentAt[k]!, sentAt[k + 1]! - sentAt[k]!);
      }
      // of several heartbeats at the same instant, only the last one counts
      if ((trusting && deadline > due) || next === arrival) continue;
      if (Number.isNaN(deadline))
        throw new RangeError(`the deadline after heartbeat ${seq[k]} is not a number`);
      if (deadline > arrival) {
        trusting = deadline > due;
        if (trusting) continue;
        this.#falsePositives += this.#noticed(next - deadline);
        this.#suspectedTime += this.#suspected(next - deadline);
        this.#since = deadline;
        into?.suspicion?.(deadline, next);
      } else {
        if (trusting) {
          this.#falsePositives += this.#noticed(next - arrival);
          this.#since = arrival;
        }
        this.#suspectedTime += trusting ? this.#suspected(next - arrival) : next - arrival;
        trusting = false;
        into?.suspicion?.(arrival, next);
      }
    }
    this.#trusting = trusting;
  }

  /** The chance that a check falls into a time after the deadline. */
  #noticed(time: Ms): number {
    return time < this.#check ? time / this.#check : 1;
  }

  /** The part of that time which follows the first check, on average. */
  #suspected(time: Ms): Ms {
    return time < this.#check ? (time * time) / (2 * this.#check) : time - this.#check / 2;
  }

  /** The observer was paused: the detector may postpone a deadline that passed meanwhile. */
  #stalled(deadline: Ms, k: number): Ms {
    const { at, until: end, stalls } = this.#life;
    const arrival = at[k]!;
    const next = k + 1 < at.length ? at[k + 1]! : end;
    let now = deadline;
    for (; this.#stall < stalls.length && stalls[this.#stall]!.until <= next; this.#stall++) {
      const { from, until } = stalls[this.#stall]!;
      const put = this.#detector.stalled?.(from, until);
      if (put !== undefined && from < now && now > arrival) now = put;
    }
    return now;
  }
}

function crash(into: Tally, times: CrashTimes, end: Ms, bound: Ms, length: Ms): void {
  into.sendings++;
  into.bounds += bound;
  if (!(length > 0)) return;
  into.crashTime += length;
  into.detection += meanOf(end, length) * length;
  times.add(end, 0, length);
}

/** Mean of a uniform distribution on (end − length, end], with values below 0 counted as 0. */
export function meanOf(end: Ms, length: Ms): Ms {
  if (end >= length) return end - length / 2;
  return end > 0 ? (end * end) / (2 * length) : 0;
}
