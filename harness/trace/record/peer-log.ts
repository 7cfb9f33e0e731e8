/** Finds restarts, duplicates and losses of one sender, and aligns its clock with the recorder's. */
import type { Ms } from '../../base/model.ts';
import { HOUR } from '../../base/util/units.ts';
import type { HeartbeatFields } from './receiver.ts';

/** A missing heartbeat counts as lost when the newest one is this many numbers ahead. */
export const WINDOW = 1024;
/** Heartbeats that arrive without numbers start at 0 again after 2^32. */
const NUMBERS = 2 ** 32;
/** A number up to `FIRST` may be a restart; if it is up to `LATE` below the newest, it may also be a delayed heartbeat. */
const FIRST = 1;
const LATE = 8;
/** Longer delays, or negative ones of this size, mean that a clock was set. */
const MAX_DELAY: Ms = HOUR;
const MAX_FIRST_DELAY: Ms = 10_000;
const ROUNDING: Ms = 1;

/** Which clock the sender's timestamps use: its own, or the recorder's. */
export type SenderClock = 'own' | 'shared';

interface RowSink {
  heard(seq: number, sentAt: Ms, at: Ms, incarnation: number): void;
  lost(seq: number, sentAt: Ms): void;
}

interface PeerCounts {
  readonly heard: number;
  readonly lost: number;
  readonly duplicates: number;
  readonly restarts: number;
  /** How often its clock was set, or turned out not to be the recorder's. */
  readonly clockJumps: number;
}

/** The newest heartbeat of an earlier recording. */
export interface LastHeartbeat {
  readonly seq: number;
  readonly incarnation: number;
}

interface Newest {
  readonly seq: number;
  readonly sentAt: Ms;
  readonly at: Ms;
  /** The sender's own timestamp. */
  readonly stamp: Ms | undefined;
}

export class PeerLog {
  readonly #rows: RowSink;
  readonly #interval: Ms;
  readonly #clock: SenderClock;
  #incarnation = 0;
  /** The heartbeat with the highest number in this life of the sender. */
  #newest: Newest | undefined;
  /** The lowest number in this life. */
  #first = 0;
  /** Numbers that were skipped, ascending, with estimated send times. */
  readonly #missing = new Map<number, Ms>();
  /** The recorder's time minus the sender's; undefined until this life sends a timestamp. */
  #shift: Ms | undefined;
  /** Of an earlier recording, until the first heartbeat of this one. */
  #earlier: LastHeartbeat | undefined;
  readonly #counts = { heard: 0, lost: 0, duplicates: 0, restarts: 0, clockJumps: 0 };

  constructor(rows: RowSink, interval: Ms, clock: SenderClock, earlier?: LastHeartbeat) {
    this.#rows = rows;
    this.#interval = interval;
    this.#clock = clock;
    this.#earlier = earlier;
    this.#incarnation = earlier?.incarnation ?? 0;
    if (clock === 'shared') this.#shift = 0;
  }

  get counts(): PeerCounts {
    return this.#counts;
  }

  /** Arrival of the newest heartbeat. */
  get lastAt(): Ms | undefined {
    return this.#newest?.at;
  }

  /** The arrival time replaces a missing send time. */
  heard({ seq: number, sentAt: stamp }: HeartbeatFields, at: Ms): void {
    const seq = number ?? ((this.#newest ?? this.#earlier ?? { seq: -1 }).seq + 1) % NUMBERS;
    // nobody knows how many were sent in between
    if (this.#earlier && seq <= this.#earlier.seq) this.#restart();
    this.#earlier = undefined;
    if (this.#newest && this.#hasRestarted(this.#newest, seq, at, stamp)) this.#restart();
    const newest = this.#newest;
    if (newest && seq <= newest.seq && !this.#missing.has(seq) && seq >= this.#first) {
      this.#counts.duplicates++;
      return;
    }
    const sentAt = stamp !== undefined ? this.#toRecorderTime(stamp, at) : at;
    if (!newest || seq > newest.seq) {
      if (newest) this.#skip(newest, seq, sentAt);
      else this.#first = seq;
      this.#newest = { seq, sentAt, at, stamp };
    } else {
      this.#missing.delete(seq);
      this.#first = Math.min(this.#first, seq);
    }
    this.#counts.heard++;
    this.#rows.heard(seq, sentAt, at, this.#incarnation);
  }

  /** Counts all missing heartbeats as lost. */
  end(): void {
    this.#loseMissingBelow(Number.POSITIVE_INFINITY);
  }

  #hasRestarted(newest: Newest, seq: number, at: Ms, stamp: Ms | undefined): boolean {
    const back = newest.seq - seq;
    // a jump ahead of more than ten times the heartbeats due since then: the sender started at another number
    if (back <= 0) return -back > WINDOW + (10 * (at - newest.at)) / this.#interval;
    if (back > WINDOW) return true;
    // sent later, with a lower number
    if (stamp !== undefined && newest.stamp !== undefined && stamp > newest.stamp) return true;
    const repeated = newest.seq > FIRST && !this.#missing.has(seq) && seq >= this.#first;
    return seq <= FIRST && (back > LATE || repeated);
  }

  #restart(): void {
    this.end();
    this.#counts.restarts++;
    this.#incarnation++;
    this.#newest = undefined;
    // a restarted process may use another clock origin
    if (this.#clock === 'own') this.#shift = undefined;
  }

  #toRecorderTime(stamp: Ms, at: Ms): Ms {
    if (this.#shift !== undefined && !this.#isPlausible(at - stamp - this.#shift)) {
      this.#counts.clockJumps++;
      this.#shift = undefined;
    }
    // assume that the first heartbeat took no time
    this.#shift ??= at - stamp;
    return stamp + this.#shift;
  }

  #isPlausible(delay: Ms): boolean {
    if (this.#clock === 'own' || this.#shift !== 0) return Math.abs(delay) <= MAX_DELAY;
    // on a shared clock, no heartbeat arrives before it is sent, and the first one arrives soon
    return delay >= -ROUNDING && delay <= (this.#counts.heard === 0 ? MAX_FIRST_DELAY : MAX_DELAY);
  }

  /** Marks the numbers between the newest heartbeat and `seq` as missing. */
  #skip(newest: Newest, seq: number, sentAt: Ms): void {
    this.#loseMissingBelow(seq - WINDOW);
    const step = (sentAt - newest.sentAt) / (seq - newest.seq);
    for (let slot = newest.seq + 1; slot < seq; slot++) {
      const estimate = newest.sentAt + step * (slot - newest.seq);
      if (slot < seq - WINDOW) this.#lose(slot, estimate);
      else this.#missing.set(slot, estimate);
    }
  }

  #loseMissingBelow(seq: number): void {
    for (const [slot, sentAt] of this.#missing) {
      if (slot >= seq) return;
      this.#missing.delete(slot);
      this.#lose(slot, sentAt);
    }
  }

  #lose(seq: number, sentAt: Ms): void {
    this.#counts.lost++;
    this.#rows.lost(seq, sentAt);
  }
}
