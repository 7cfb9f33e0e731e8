import type { Detector } from '../../base/detector.ts';
import type { Ms, Opinion } from '../../base/model/cluster.ts';

/**
 * Runs one detector for one sender. Given heartbeats and the current time, it reports each change between
 * trust and suspicion. The sender is suspected until its first heartbeat. A suspicion starts exactly at the
 * deadline, even if `expire()` is called later, so that live runs and replays give the same opinions.
 */
export class OpinionTracker {
  readonly #create: () => Detector;
  readonly #report: (at: Ms, opinion: Opinion) => void;
  #detector: Detector | undefined;
  #deadline: Ms = Number.NEGATIVE_INFINITY;
  #trusts = false;

  constructor(create: () => Detector, report: (at: Ms, opinion: Opinion) => void) {
    this.#create = create;
    this.#report = report;
  }

  /** The time at which the sender will be suspected unless a newer heartbeat arrives. */
  get deadline(): Ms {
    return this.#deadline;
  }

  get trusts(): boolean {
    return this.#trusts;
  }

  /** Discards the detector after the sender has restarted. The next heartbeat creates a new detector. */
  restart(): void {
    this.#detector = undefined;
  }

  heartbeat(at: Ms, seq: number, sentAt: Ms): void {
    this.expire(at);
    this.#detector ??= this.#create();
    const deadline = this.#detector.heartbeat(at, seq, sentAt);
    // The negated comparison catches NaN and also undefined, which an untyped detector may return.
    if (!(deadline >= Number.NEGATIVE_INFINITY))
      throw new RangeError(`the deadline after heartbeat ${seq} is not a number`);
    this.#deadline = deadline;
    const trusts = at < deadline;
    if (trusts === this.#trusts) return;
    this.#trusts = trusts;
    this.#report(at, trusts ? 'trust' : 'suspect');
  }

  /** Passes a reordered heartbeat, which arrived after a newer one, to the detector. */
  overtaken(at: Ms, seq: number, sentAt: Ms): void {
    this.#detector?.overtaken?.(at, seq, sentAt);
  }

  /**
   * Handles a pause of the observer. A suspicion that was due before the pause is reported. The detector may
   * postpone a deadline that fell within the pause.
   */
  stalled(from: Ms, until: Ms): void {
    if (!this.#detector?.stalled) return;
    this.expire(from);
    this.#deadline = this.#detector.stalled(from, until);
  }

  /** Reports a suspicion if the deadline has passed by `now`. */
  expire(now: Ms): void {
    if (!this.#trusts || now < this.#deadline) return;
    this.#trusts = false;
    this.#report(this.#deadline, 'suspect');
  }
}
