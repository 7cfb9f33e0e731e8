/** The retransmission timeout of RFC 6298, with the limits of Linux. */
import type { Ms } from '../../../../base/model.ts';

/** `TCP_TIMEOUT_INIT`, `TCP_RTO_MIN` and `TCP_RTO_MAX` of Linux. */
const INITIAL_TIMEOUT: Ms = 1000;
const MIN_TIMEOUT: Ms = 200;
const MAX_TIMEOUT: Ms = 120_000;
/** Linux's `TCP_TIMEOUT_MIN_US`. */
const MIN_LOSS_PROBE_MARGIN: Ms = 2;

export class RetransmissionTimeout {
  #smoothedRoundTrip: Ms | undefined;
  #variation: Ms = 0;
  #backoffFactor = 1;
  /** The sum of the timeouts that have expired since the peer last answered. */
  #waited: Ms = 0;

  get current(): Ms {
    const roundTrip = this.#smoothedRoundTrip;
    const base =
      roundTrip === undefined ? INITIAL_TIMEOUT : roundTrip + Math.max(MIN_TIMEOUT, 4 * this.#variation);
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

  addSample(roundTrip: Ms): void {
    if (this.#smoothedRoundTrip === undefined) {
      this.#smoothedRoundTrip = roundTrip;
      this.#variation = roundTrip / 2;
      return;
    }
    this.#variation += (Math.abs(roundTrip - this.#smoothedRoundTrip) - this.#variation) / 4;
    this.#smoothedRoundTrip += (roundTrip - this.#smoothedRoundTrip) / 8;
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
