/**
 * Dynatune adapts Raft to the network: followers measure round-trip times and loss, and the leader sends
 * heartbeats to each follower at the interval that it requests.
 */
import type { Ms } from '../../base/model/cluster.ts';
import type { PatternNode } from './define.ts';

/**
 * A follower starts to adapt its election timeout once it has received more heartbeats than this. The value
 * is from Dynatune's manual; Dynatune's code uses 100.
 */
const MIN_SAMPLES = 10;
/** The number of heartbeats and round-trip times that a follower remembers. */
const MAX_SAMPLES = 1000;
/** Round-trip times are stored as whole nanoseconds, so that their running sum is exact. */
const NS_PER_MS = 1e6;
/** The bytes that Dynatune adds to a heartbeat and to its reply: three numbers. */
export const DYNATUNE_EXTRA_BYTES = 24;

/** The fields that Dynatune adds to a Raft heartbeat. */
export interface DynatuneHeartbeat {
  /** The heartbeat's sequence number, counted separately for each follower. */
  readonly beat: number;
  readonly sent: Ms;
  /** The latest round-trip time that the leader measured, or 0 in the first heartbeat. */
  readonly trip: Ms;
}

/** The fields that Dynatune adds to a follower's reply to a heartbeat. */
export interface DynatuneReply {
  /** The heartbeat's send time, echoed so that the leader can measure the round-trip time. */
  readonly sent: Ms;
  /** The heartbeat interval that the follower requests. Undefined until the follower has enough samples. */
  readonly pace: Ms | undefined;
}

/** A follower's measurements of round-trip times and loss, collected under its current leader. */
export class FollowerNetworkStats {
  readonly #safety: number;
  readonly #reach: number;
  readonly #trips: number[] = [];
  /** The squared difference between each round-trip time and the mean when that sample was added. */
  readonly #squares: number[] = [];
  #tripSum = 0;
  #squareSum = 0;
  /** The sequence numbers of the received heartbeats, in ascending order. */
  readonly #beats: number[] = [];

  /**
   * @param safety the number of standard deviations added to the mean round-trip time
   * @param reach the target probability that at least one heartbeat arrives within an election timeout
   */
  constructor(safety: number, reach: number) {
    this.#safety = safety;
    this.#reach = reach;
  }

  /**
   * Records a round-trip time. Returns the minimum election timeout, or undefined if there are too few
   * samples.
   */
  timeout(trip: Ms): Ms | undefined {
    if (this.#trips.length === MAX_SAMPLES) {
      this.#tripSum -= this.#trips.shift()!;
      this.#squareSum -= this.#squares.shift()!;
    }
    const sample = Math.round(trip * NS_PER_MS);
    this.#trips.push(sample);
    this.#tripSum += sample;
    const count = this.#trips.length;
    const mean = this.#tripSum / count;
    const square = (sample - mean) ** 2;
    this.#squares.push(square);
    this.#squareSum += square;
    if (this.#beats.length <= MIN_SAMPLES) return undefined;
    const deviation = Math.sqrt(Math.max(0, this.#squareSum) / (count - 1));
    // The timeout is at least 1 ms, because the original implementation fails on 0.
    return Math.max(1, Math.floor(mean / NS_PER_MS) + this.#safety * Math.floor(deviation / NS_PER_MS));
  }

  /**
   * Records a heartbeat. Returns the heartbeat interval that suits the election timeout at the measured loss,
   * or undefined if there are too few samples.
   */
  pace(beat: number, timeout: Ms): Ms | undefined {
    const beats = this.#beats;
    const before = beats.findLastIndex((other) => other <= beat);
    if (beats[before] !== beat) beats.splice(before + 1, 0, beat);
    if (beats.length > MAX_SAMPLES) beats.shift();
    if (beats.length <= MIN_SAMPLES) return undefined;
    const loss = 1 - beats.length / (beats.at(-1)! - beats[0]! + 1);
    const needed = loss > 0 ? Math.ceil(Math.log(1 - this.#reach) / Math.log(loss) + 1) : 1;
    return Math.max(1, Math.floor(timeout / (needed + 1)));
  }
}

/** Sends the leader's heartbeats to one follower, at the interval that the follower requests. */
export class HeartbeatPacer {
  readonly #node: PatternNode;
  readonly #defaultInterval: Ms;
  readonly #send: (measured: DynatuneHeartbeat) => boolean;
  #pace: Ms;
  #beat = 0;
  #sent: Ms = 0;
  #trip: Ms = 0;
  #cancel = (): void => undefined;

  /**
   * @param defaultInterval the heartbeat interval until the follower requests another
   * @param send sends a heartbeat, or returns false if this node is not the leader any more
   */
  constructor(node: PatternNode, defaultInterval: Ms, send: (measured: DynatuneHeartbeat) => boolean) {
    this.#node = node;
    this.#defaultInterval = defaultInterval;
    this.#pace = defaultInterval;
    this.#send = send;
  }

  start(): void {
    this.#pace = this.#defaultInterval;
    this.#beat = 0;
    this.#scheduleNext(0);
  }

  answered({ sent, pace }: DynatuneReply): void {
    const now = this.#node.now();
    this.#trip = Math.max(0, now - sent);
    if (pace === undefined) return;
    this.#pace = pace;
    this.#scheduleNext(Math.min(pace, Math.max(0, this.#sent + pace - now)));
  }

  #scheduleNext(delay: Ms): void {
    this.#cancel();
    this.#cancel = this.#node.after(delay, () => {
      this.#sent = this.#node.now();
      if (this.#send({ beat: ++this.#beat, sent: this.#sent, trip: this.#trip }))
        this.#scheduleNext(this.#pace);
    });
  }
}
