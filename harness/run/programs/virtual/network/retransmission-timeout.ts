/** The retransmission timeout of RFC 6298, with the limits and the estimator of Linux. */
import type { Ms } from '../../../../base/model/cluster.ts';

/** `TCP_TIMEOUT_INIT`, `TCP_RTO_MIN` and `TCP_RTO_MAX` of Linux. */
const INITIAL_TIMEOUT: Ms = 1000;
const MIN_TIMEOUT: Ms = 200;
const MAX_TIMEOUT: Ms = 120_000;
/** Linux's `TCP_TIMEOUT_MIN_US`. */
const MIN_LOSS_PROBE_MARGIN: Ms = 2;

export class RetransmissionTimeout {
  #smoothedRoundTrip: Ms | undefined;
  #variation: Ms = 0;
  /** What the timeout adds to the round trip. It rises at once, and falls once in each round trip. */
  #margin: Ms = MIN_TIMEOUT;
  /** A round ends when a segment is acknowledged that was sent after its start. */
  #round = { startedAt: 0, peakMargin: MIN_TIMEOUT };
  #backoffFactor = 1;
  /** The sum of the timeouts that have expired since the peer last answered. */
  #waited: Ms = 0;

  get current(): Ms {
    const roundTrip = this.#smoothedRoundTrip;
    const base = roundTrip === undefined ? INITIAL_TIMEOUT : roundTrip + this.#margin;
    return Math.min(MAX_TIMEOUT, base * this.#backoffFactor);
  }

  get waited(): Ms {
    return this.#waited;
  }

  /** Follows `tcp_schedule_loss_probe`, which allows for the delayed acknowledgement of a single segment. */
  getLossProbeDelay(isSingleSegment: boolean): Ms {
    if (this.#smoothedRoundTrip === undefined) return INITIAL_TIMEOUT;
    return 2 * this.#smoothedRoundTrip + (isSingleSegment ? MIN_TIMEOUT : MIN_LOSS_PROBE_MARGIN);
  }

  /** Follows `tcp_rtt_estimator`. */
  addSample(roundTrip: Ms, now: Ms): void {
    if (this.#smoothedRoundTrip === undefined) {
      this.#smoothedRoundTrip = roundTrip;
      this.#variation = roundTrip / 2;
    } else {
      const error = roundTrip - this.#smoothedRoundTrip;
      const change = Math.abs(error) - this.#variation;
      // A round trip that has become shorter should hardly lengthen the timeout.
      this.#variation += error < 0 && change > 0 ? change / 32 : change / 4;
      this.#smoothedRoundTrip += error / 8;
    }
    const peakMargin = Math.max(this.#round.peakMargin, 4 * this.#variation);
    this.#round.peakMargin = peakMargin;
    this.#margin = Math.max(this.#margin, peakMargin);
    if (now - roundTrip < this.#round.startedAt) return;
    this.#margin -= (this.#margin - peakMargin) / 4;
    this.#round = { startedAt: now, peakMargin: MIN_TIMEOUT };
  }

  backOff(): void {
    this.#waited += this.current;
    if (this.current < MAX_TIMEOUT) this.#backoffFactor *= 2;
  }

  clearWaited(): void {
    this.#waited = 0;
  }

  clearBackoff(): void {
    this.#backoffFactor = 1;
    this.#waited = 0;
  }
}
