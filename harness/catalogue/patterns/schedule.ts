import type { Ms } from '../../base/model.ts';

/**
 * Computes when a node's periodic timers fire, and the sequence number of each heartbeat. Live and simulated
 * nodes both use this class.
 */
export class PeriodicTimerSchedule {
  readonly #interval: Ms;
  /**
   * The phase of the planned schedule: heartbeats are due at `offset` plus whole intervals, whenever the node
   * started.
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
   * Returns when a periodic timer first fires. If the node's first timer uses the heartbeat interval, it
   * follows the trial's planned schedule, so that crashes are spread evenly between its heartbeats. All other
   * timers start at a random phase.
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
    // The epsilon keeps floating-point error from giving the previous sequence number.
    return Math.max(0, Math.floor((now - this.#from) / this.#interval + 1e-9));
  }
}
