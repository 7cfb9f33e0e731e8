import type { Ms } from '../../base/model/cluster.ts';

/**
 * Computes when a node's periodic timers fire, and the sequence number of each heartbeat. Live and simulated
 * nodes both use this class.
 */
export class PeriodicTimerSchedule {
  readonly #interval: Ms;
  /**
   * The time offset that the trial's plan assigns to this node. Heartbeats are due at this offset plus a
   * whole number of intervals, no matter when the node started.
   */
  readonly #offset: Ms;
  /** The time from which heartbeat sequence numbers are counted. */
  #from: Ms;
  #hasTimer = false;

  /** @param since the time at which the node started */
  constructor(interval: Ms, offset: Ms, since: Ms) {
    this.#interval = interval;
    this.#offset = offset;
    this.#from = since;
  }

  /**
   * Returns when a new periodic timer first fires. If the node's first timer uses the heartbeat interval, it
   * follows the trial's plan, so that crashes are spread evenly between two heartbeats. Every other timer
   * first fires after a random fraction of its period.
   */
  first(interval: Ms, now: Ms, random: () => number): Ms {
    const followsPlan = !this.#hasTimer && interval === this.#interval;
    const due = followsPlan
      ? this.#offset + interval * Math.ceil((now - this.#offset) / interval)
      : now + random() * interval;
    if (!this.#hasTimer) this.#from = due;
    this.#hasTimer = true;
    return due;
  }

  /** Returns when a periodic timer fires next. Ticks that were missed during a pause are skipped. */
  next(due: Ms, interval: Ms, now: Ms): Ms {
    return Math.max(due + interval, due + interval * Math.ceil((now - due) / interval));
  }

  /** Returns the sequence number of a heartbeat that is sent at `now`. */
  seqAt(now: Ms): number {
    // Adding 1e-9 keeps a floating-point error from rounding down to the previous sequence number.
    return Math.max(0, Math.floor((now - this.#from) / this.#interval + 1e-9));
  }
}
