/** Finds restarts, duplicates and losses of one sender, and aligns its clock with the recorder's. */
import type { Ms } from '../../base/model/cluster.ts';
import { HOUR } from '../../base/util/units.ts';
import type { HeartbeatFields } from './receiver.ts';

/**
 * A missing heartbeat counts as lost once the newest sequence number is this far ahead of it. A judgement
 * call: a larger window tolerates more reordering, but takes more memory and delays the count of losses.
 */
export const REORDER_WINDOW_HEARTBEATS = 1024;
/** The sequence numbers assigned to unnumbered heartbeats wrap around at 2^32. */
const SEQUENCE_MODULUS = 2 ** 32;
/**
 * A heartbeat with a sequence number up to this value may be the first of a restarted sender, which counts
 * from 0 or 1.
 */
const MAX_RESTART_SEQ = 1;
/**
 * A heartbeat numbered 0 or 1 may just be late if it is at most this far below the newest number. Further
 * below, it means a restart. The value is a judgement call.
 */
const MAX_REORDER_DISTANCE = 8;
/**
 * A delay beyond this limit, whether positive or negative, means that a clock was set. The value is a
 * judgement call.
 */
const MAX_DELAY_MS: Ms = HOUR;
/**
 * If a sender's first heartbeat seems to have taken longer than this, the sender does not share the
 * recorder's clock. The value is a judgement call.
 */
const MAX_FIRST_DELAY_MS: Ms = 10_000;
const ROUNDING_ERROR_MS: Ms = 1;

/** Which clock the sender's timestamps use: its own, or the recorder's. */
export type SenderClockMode = 'own' | 'shared';

interface RowSink {
  heard(seq: number, sentAt: Ms, at: Ms, incarnation: number): void;
  lost(seq: number, sentAt: Ms): void;
}

interface PeerCounts {
  readonly heard: number;
  readonly lost: number;
  readonly duplicates: number;
  readonly restarts: number;
  /** How often the sender's clock was set, or turned out not to be the recorder's clock. */
  readonly clockJumps: number;
}

/** The newest heartbeat of a sender in an earlier trace. */
export interface LastHeartbeat {
  readonly seq: number;
  readonly incarnation: number;
}

interface NewestHeartbeat {
  readonly seq: number;
  readonly sentAt: Ms;
  readonly at: Ms;
  /** The timestamp in the heartbeat, on the sender's clock. Undefined if the heartbeat has none. */
  readonly stamp: Ms | undefined;
}

export class PeerHeartbeatTracker {
  readonly #rows: RowSink;
  readonly #interval: Ms;
  readonly #clock: SenderClockMode;
  #incarnation = 0;
  /** The heartbeat with the highest sequence number in the sender's current incarnation. */
  #newest: NewestHeartbeat | undefined;
  /** The lowest sequence number in the current incarnation. */
  #first = 0;
  /** The skipped sequence numbers in ascending order, each with its estimated send time. */
  readonly #missing = new Map<number, Ms>();
  /**
   * The recorder's time minus the sender's time. Undefined until the current incarnation sends a timestamp.
   */
  #shift: Ms | undefined;
  /** The sender's last heartbeat in an earlier trace. Cleared when the first new heartbeat arrives. */
  #earlier: LastHeartbeat | undefined;
  readonly #counts = { heard: 0, lost: 0, duplicates: 0, restarts: 0, clockJumps: 0 };

  constructor(rows: RowSink, interval: Ms, clock: SenderClockMode, earlier?: LastHeartbeat) {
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

  /** The arrival time of the newest heartbeat. */
  get lastAt(): Ms | undefined {
    return this.#newest?.at;
  }

  /** Records a heartbeat. If it has no send time, its arrival time is used instead. */
  heard({ seq: reportedSeq, sentAt: stamp }: HeartbeatFields, at: Ms): void {
    const seq = reportedSeq ?? ((this.#newest ?? this.#earlier ?? { seq: -1 }).seq + 1) % SEQUENCE_MODULUS;
    // It is unknown how many heartbeats were sent since the earlier trace. The only sign of a restart is
    // therefore a sequence number that has not advanced.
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

  #hasRestarted(newest: NewestHeartbeat, seq: number, at: Ms, stamp: Ms | undefined): boolean {
    const back = newest.seq - seq;
    // A jump far ahead means that the sender restarted at another number. The limit is the reorder window
    // plus ten times the number of heartbeats that were due.
    if (back <= 0) return -back > REORDER_WINDOW_HEARTBEATS + (10 * (at - newest.at)) / this.#interval;
    if (back > REORDER_WINDOW_HEARTBEATS) return true;
    // A later timestamp with a lower sequence number means a restart.
    if (stamp !== undefined && newest.stamp !== undefined && stamp > newest.stamp) return true;
    const repeated = newest.seq > MAX_RESTART_SEQ && !this.#missing.has(seq) && seq >= this.#first;
    return seq <= MAX_RESTART_SEQ && (back > MAX_REORDER_DISTANCE || repeated);
  }

  #restart(): void {
    this.end();
    this.#counts.restarts++;
    this.#incarnation++;
    this.#newest = undefined;
    // A restarted process may use a different clock origin.
    if (this.#clock === 'own') this.#shift = undefined;
  }

  #toRecorderTime(stamp: Ms, at: Ms): Ms {
    if (this.#shift !== undefined && !this.#isPlausible(at - stamp - this.#shift)) {
      this.#counts.clockJumps++;
      this.#shift = undefined;
    }
    // Assume that the first heartbeat had no delay.
    this.#shift ??= at - stamp;
    return stamp + this.#shift;
  }

  #isPlausible(delay: Ms): boolean {
    if (this.#clock === 'own' || this.#shift !== 0) return Math.abs(delay) <= MAX_DELAY_MS;
    // On a shared clock, no heartbeat arrives before it is sent, and the first heartbeat arrives promptly.
    return (
      delay >= -ROUNDING_ERROR_MS && delay <= (this.#counts.heard === 0 ? MAX_FIRST_DELAY_MS : MAX_DELAY_MS)
    );
  }

  /** Marks the numbers between the newest heartbeat and `seq` as missing. */
  #skip(newest: NewestHeartbeat, seq: number, sentAt: Ms): void {
    this.#loseMissingBelow(seq - REORDER_WINDOW_HEARTBEATS);
    const step = (sentAt - newest.sentAt) / (seq - newest.seq);
    for (let slot = newest.seq + 1; slot < seq; slot++) {
      const estimate = newest.sentAt + step * (slot - newest.seq);
      if (slot < seq - REORDER_WINDOW_HEARTBEATS) this.#lose(slot, estimate);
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
