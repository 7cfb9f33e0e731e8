/**
 * The hot loop that replays recorded heartbeats through a detector. It gives the same opinions as a live run,
 * without waiting or polling. Where speed matters, each detector gets a separate copy of this module (see
 * `importReplayClassCopy`), so keep other code out of it.
 */

import { type Detector, FamilyDetector } from '../../base/detector.ts';
import type { Link, Ms } from '../../base/model/cluster.ts';
import { getDeparture, type PingDelays } from '../../trace/ping-delays.ts';
import { TIME_EPSILON_MS, type TimeSpan } from '../../trace/timeline.ts';
import { keepStandIns } from '../clock/lease.ts';
import { type CrashSample, weighHeartbeat } from './crash-sample.ts';
import type { InFlightCrashes, InFlightHeartbeat, InOrderHeartbeatOutcome } from './in-flight.ts';
import { findInFlightDetection } from './in-flight.ts';
import { advanceDeadline, type LongerGaps, lengthenGap } from './longer-gaps.ts';
import {
  createReorderedHeartbeatFeed,
  type ReorderedHeartbeatFeed,
  type ReorderedHeartbeats,
} from './reordered.ts';

/**
 * The heartbeats that one observer received from one incarnation of a sender. Each incarnation is replayed
 * separately.
 */
export interface IncarnationHeartbeats {
  readonly link: Link;
  readonly at: Float64Array;
  readonly seq: Uint32Array;
  readonly sentAt: Float64Array;
  /** The heartbeats that arrived after a newer one. Absent if none were reordered. */
  readonly overtaken?: ReorderedHeartbeats;
  readonly pingDelays?: PingDelays;
  /**
   * The index of the first heartbeat within its incarnation, if this is only a slice of the incarnation.
   * Defaults to 0.
   */
  readonly first?: number;
  /** The time at which the observation of this incarnation ends. */
  readonly until: Ms;
  /** The observer's pauses, in order. */
  readonly stalls: readonly TimeSpan[];
}

/**
 * Running totals for one detector over a block of time. Replays of several incarnations can add to the same
 * totals.
 */
export interface ReplayTotals {
  falsePositives: number;
  suspected: Ms;
  observedTime: Ms;
  /**
   * A replay assumes a crash at every instant, to measure detection times without real crashes. This is the
   * total length of the time that those assumed crashes cover.
   */
  crashTime: Ms;
  /**
   * The detection time integrated over all assumed crash times. Dividing it by `crashTime` gives the mean
   * detection time.
   */
  detection: number;
  /** The number of heartbeats that were followed by another heartbeat. */
  sendings: number;
  /**
   * The sum, over the heartbeats counted in `sendings`, of the time from sending a heartbeat to the deadline
   * that it set. That time is the detection time of a crash just after the heartbeat was sent.
   */
  bounds: Ms;
  /**
   * Receives the detection times that a crash at each instant would have had. If absent, the replay measures
   * no detection times.
   */
  readonly times?: CrashTimes | undefined;
  /** Called with the start and end of each suspicion, in order. */
  readonly suspicion?: ((from: Ms, until: Ms) => void) | undefined;
}

/**
 * Collects the detection times of crashes between two heartbeats. A later crash is detected sooner, so these
 * times are spread evenly from `end − length` to `end`.
 */
interface CrashTimes {
  add(end: Ms, spread: number, length: Ms, weight: number): void;
}

export function createReplayTotals(times?: CrashTimes, suspicion?: ReplayTotals['suspicion']): ReplayTotals {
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
 * How many deadlines are computed before they are scored. V8 optimizes two short loops better than one long
 * loop, and uses the optimized code from the second call on. A batch of this size fits in the L1 cache.
 */
const BATCH_SIZE = 256;
const deadlines = new Float64Array(BATCH_SIZE);

export interface DeadlineReader {
  /** Receives the deadlines after the heartbeats `first` to `end`, in a buffer that is reused. */
  read(deadlines: Float64Array, first: number, end: number): void;
  /** Returns the time after which all deadlines of a heartbeat are alike to this reader. */
  horizonOf(row: number): Ms;
}

export interface ReplayOptions {
  /**
   * For systems that check their deadlines only periodically, the time between checks. Results are averaged over
   * all offsets of the checks, so counts can be fractional. Detection times exclude the wait for the next check.
   */
  readonly check?: Ms | undefined;
  readonly inFlight?: InFlightCrashes | undefined;
  readonly longerGaps?: LongerGaps | undefined;
  /** Default: crashes are assumed after every heartbeat. */
  readonly sample?: CrashSample | undefined;
}

/** Replays the heartbeats of one sender incarnation through a detector, and scores its deadlines. */
export class Replay {
  readonly #detector: Detector;
  readonly #life: IncarnationHeartbeats;
  /** The deadline after the latest heartbeat. */
  deadline: Ms = Number.NaN;
  #trusting = false;
  /** The time at which the latest suspicion began. */
  #since: Ms = Number.NEGATIVE_INFINITY;
  #stall = 0;
  readonly #check: Ms;
  readonly #overtaken: ReorderedHeartbeatFeed | undefined;
  readonly #inFlight: InFlightCrashes | undefined;
  readonly #longerGaps: LongerGaps | undefined;
  readonly #sample: CrashSample | undefined;
  /** Set during a heartbeat after which only a timer restores trust: the time at which it does. */
  #trustedAt: Ms | undefined;
  /** Such heartbeats of the current batch. Until they are scored, their deadline is their arrival. */
  readonly #lateTrust = new Map<number, { readonly from: Ms; readonly deadline: Ms }>();
  /** The totals of the current call to `replay`. */
  #falsePositives = 0;
  #suspectedTime: Ms = 0;

  constructor(
    detector: Detector,
    life: IncarnationHeartbeats,
    { check = 0, inFlight, longerGaps, sample }: ReplayOptions = {},
  ) {
    this.#sample = sample;
    this.#longerGaps = longerGaps;
    this.#inFlight = inFlight;
    this.#detector = detector;
    this.#life = life;
    this.#check = check;
    this.#overtaken = createReorderedHeartbeatFeed(life, detector);
  }

  /**
   * Replays heartbeats `from` to `to` (exclusive), scoring the time from each to the next. The range must
   * continue where the previous call ended. Without `into`, the heartbeats only warm up the detector. Throws
   * if a deadline is not a number.
   */
  replay(from: number, to: number, into?: ReplayTotals, reader?: DeadlineReader): void {
    if (this.#detector.announceHeartbeats) this.#announce(from, to, into, reader);
    this.#falsePositives = 0;
    this.#suspectedTime = 0;
    for (let first = from; first < to; first += BATCH_SIZE) {
      const end = Math.min(to, first + BATCH_SIZE);
      if (this.#detector instanceof FamilyDetector && !this.#overtaken && !this.#detector.stalled)
        this.#computeFamilyDeadlines(this.#detector, first, end);
      else keepStandIns(() => this.#computeDeadlines(this.#detector, first, end));
      if (this.#longerGaps) this.#advanceDeadlines(this.#longerGaps, first, end);
      this.#scoreDeadlines(first, end, into);
      if (this.#lateTrust.size > 0) this.#restoreLateDeadlines(first);
      reader?.read(deadlines, first, end);
      this.deadline = deadlines[end - first - 1]!;
    }
    if (!into) return;
    into.falsePositives += this.#falsePositives;
    into.suspected += this.#suspectedTime;
  }

  #announce(from: number, to: number, into?: ReplayTotals, reader?: DeadlineReader): void {
    const { at, seq, sentAt, stalls } = this.#life;
    const readsAll = stalls.length > 0 && this.#detector.stalled !== undefined;
    const longer = this.#longerGaps;
    const horizonOf = (row: number): Ms => {
      if (row === to - 1 || (into?.times && this.#weigh(row) > 0)) return Number.POSITIVE_INFINITY;
      const next = longer ? at[row]! + lengthenGap(at[row + 1]! - at[row]!, longer) : at[row + 1]!;
      return Math.max(next, reader?.horizonOf(row) ?? 0);
    };
    this.#detector.announceHeartbeats!({
      at,
      seq,
      sentAt,
      from,
      to,
      horizonOf: readsAll ? undefined : horizonOf,
      stalls,
      onLateTrust: (time) => {
        this.#trustedAt = time;
      },
    });
  }

  #weigh(row: number): number {
    if (!this.#sample) return 1;
    const life = this.#life;
    const length = getDeparture(life, row + 1) - getDeparture(life, row);
    return weighHeartbeat(this.#sample, (life.first ?? 0) + row, length);
  }

  #restoreLateDeadlines(first: number): void {
    for (const [k, { deadline }] of this.#lateTrust) deadlines[k - first] = deadline;
    this.#lateTrust.clear();
  }

  #computeFamilyDeadlines({ state, margin }: FamilyDetector, from: number, to: number): void {
    const { at, seq, sentAt } = this.#life;
    for (let k = from; k < to; k++) {
      state.heartbeat(at[k]!, seq[k]!, sentAt[k]!);
      deadlines[k - from] = state.centre + margin * state.spread;
    }
  }

  #computeDeadlines(detector: Detector, from: number, to: number): void {
    const { at, seq, sentAt, stalls, first = 0 } = this.#life;
    const overtaken = this.#overtaken;
    for (let k = from; k < to; k++) {
      if (overtaken && overtaken.next <= first + k) overtaken.upTo(first + k, at[k]!, sentAt[k]!);
      const deadline = detector.heartbeat(at[k]!, seq[k]!, sentAt[k]!);
      deadlines[k - from] = stalls.length > 0 ? this.#applyStalls(deadline, k) : deadline;
      if (this.#trustedAt === undefined) continue;
      this.#lateTrust.set(k, { from: this.#trustedAt, deadline: deadlines[k - from]! });
      this.#trustedAt = undefined;
      deadlines[k - from] = at[k]!;
    }
  }

  #advanceDeadlines(longer: LongerGaps, from: number, to: number): void {
    const { at, until } = this.#life;
    for (let k = from; k < to; k++)
      deadlines[k - from] = advanceDeadline(deadlines[k - from]!, at[k]!, at[k + 1] ?? until, longer);
  }

  /** Compares each deadline with the arrival of the next heartbeat. */
  #scoreDeadlines(from: number, to: number, into?: ReplayTotals): void {
    const { at, seq, until, first = 0 } = this.#life;
    const last = at.length - 1;
    const times = into?.times;
    const epsilon = TIME_EPSILON_MS;
    // The fast path below skips heartbeats that cause no suspicion. It is disabled if detection times are
    // measured, because every heartbeat contributes to them.
    const skippable = times ? from : Math.min(to, last);
    let trusting = this.#trusting;
    for (let k = from; k < to; k++) {
      // Fast path: almost always, the detector trusts the peer until the next heartbeat arrives.
      if (trusting) while (k < skippable && deadlines[k - from]! > at[k + 1]! - epsilon) k++;
      if (k === to) break;
      let arrival = at[k]!;
      const next = k < last ? at[k + 1]! : until;
      const due = next - epsilon;
      let deadline = deadlines[k - from]!;
      const probation = deadline > arrival ? undefined : this.#lateTrust.get(k);
      const weight = times && k < last ? this.#weigh(k) : 0;
      if (into && weight > 0) {
        const detectedAt =
          probation?.deadline ?? (deadline > arrival ? deadline : trusting ? arrival : this.#since);
        const late = this.#inFlight?.isBase[first + k] ? this.#inFlight.byBase.get(first + k) : undefined;
        const sent = getDeparture(this.#life, k);
        if (late) this.#addInFlightCrashes(into, late, sent, { arrival, deadline, detectedAt }, weight);
        addAssumedCrashes(
          into,
          weight,
          detectedAt - sent,
          deadline - sent,
          late ? late[0]!.sentAfter : getDeparture(this.#life, k + 1) - sent,
        );
      }
      // If several heartbeats arrive at the same instant, only the last one's deadline counts.
      if ((trusting && deadline > due) || next === arrival) continue;
      if (Number.isNaN(deadline))
        throw new RangeError(`the deadline after heartbeat ${seq[k]} is not a number`);
      if (probation && probation.from < next) {
        if (trusting) this.#falsePositives++;
        this.#suspectedTime += probation.from - arrival;
        into?.suspicion?.(arrival, probation.from);
        arrival = probation.from;
        deadline = probation.deadline;
      }
      if (deadline > arrival) {
        trusting = deadline > due;
        if (trusting) continue;
        this.#falsePositives += this.#checkProbability(next - deadline);
        this.#suspectedTime += this.#expectedSuspectedTime(next - deadline);
        this.#since = deadline;
        into?.suspicion?.(deadline, next);
      } else {
        if (trusting) {
          this.#falsePositives += this.#checkProbability(next - arrival);
          this.#since = arrival;
        }
        this.#suspectedTime += trusting ? this.#expectedSuspectedTime(next - arrival) : next - arrival;
        trusting = false;
        into?.suspicion?.(arrival, next);
      }
    }
    this.#trusting = trusting;
  }

  #addInFlightCrashes(
    into: ReplayTotals,
    late: readonly InFlightHeartbeat[],
    sent: Ms,
    base: InOrderHeartbeatOutcome,
    weight: number,
  ): void {
    const { shifts } = this.#inFlight!;
    for (const heartbeat of late) {
      const end = findInFlightDetection(heartbeat, base, shifts) - sent - heartbeat.sentAfter;
      const bound = base.deadline - sent + shifts[heartbeat.sample]!.centre;
      addAssumedCrashes(into, weight, end, bound, heartbeat.length);
    }
  }

  /** Returns the probability that a periodic check falls within `time` after the deadline. */
  #checkProbability(time: Ms): number {
    return time < this.#check ? time / this.#check : 1;
  }

  /**
   * Returns the expected duration of a suspicion if the next heartbeat arrives `time` after the deadline. A
   * system that checks periodically starts suspecting only at its next check.
   */
  #expectedSuspectedTime(time: Ms): Ms {
    return time < this.#check ? (time * time) / (2 * this.#check) : time - this.#check / 2;
  }

  /**
   * Tells the detector about the observer's pauses before the next heartbeat, and returns the deadline, which
   * the detector may postpone.
   */
  #applyStalls(deadline: Ms, k: number): Ms {
    const { at, until: end, stalls } = this.#life;
    const arrival = at[k]!;
    const next = k + 1 < at.length ? at[k + 1]! : end;
    let now = deadline;
    for (; this.#stall < stalls.length && stalls[this.#stall]!.until <= next; this.#stall++) {
      const { from, until } = stalls[this.#stall]!;
      const postponed = this.#detector.stalled?.(from, until);
      if (postponed !== undefined && from < now && now > arrival) now = postponed;
    }
    return now;
  }
}

function addAssumedCrashes(into: ReplayTotals, weight: number, end: Ms, bound: Ms, length: Ms): void {
  into.sendings += weight;
  into.bounds += weight * bound;
  if (!(length > 0)) return;
  into.crashTime += weight * length;
  into.detection += meanOfClampedUniform(end, length) * weight * length;
  into.times!.add(end, 0, length, weight);
}

/** Returns the mean of a uniform distribution on (end − length, end], with negative values counted as 0. */
export function meanOfClampedUniform(end: Ms, length: Ms): Ms {
  if (end >= length) return end - length / 2;
  return end > 0 ? (end * end) / (2 * length) : 0;
}
