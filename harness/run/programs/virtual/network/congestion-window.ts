/**
 * Reno's congestion control (RFC 5681). As in Linux, the window counts segments of any size, so after a
 * timeout even a small write waits for the next acknowledgement.
 */
import type { Ms } from '../../../../base/model/cluster.ts';

/** RFC 6928. */
const INITIAL_WINDOW_SEGMENTS = 10;
/** RFC 5681, section 3.1. */
const MIN_THRESHOLD_SEGMENTS = 2;

type CongestionState = 'open' | 'fast-recovery' | 'timeout-recovery';

interface WindowBeforeRecovery {
  readonly recoveryStartedAt: Ms;
  readonly window: number;
  readonly slowStartThreshold: number;
}

export class CongestionWindow {
  #state: CongestionState = 'open';
  #window = INITIAL_WINDOW_SEGMENTS;
  #slowStartThreshold = Infinity;
  /** A recovery ends when everything before this sequence number is acknowledged. */
  #recoveryEnd = 0;
  #beforeRecovery: WindowBeforeRecovery | undefined;
  /** The window at the start of a fast recovery, and the segments that were delivered and sent since. */
  #reduction = { window: 0, delivered: 0, sent: 0 };

  /** The number of segments that may be in flight. */
  get segments(): number {
    return Math.floor(this.#window);
  }

  get isRecovering(): boolean {
    return this.#state !== 'open';
  }

  /**
   * Only a window that is in use grows (`tcp_is_cwnd_limited`).
   * @param delivered the number of segments that the acknowledgement covers for the first time
   * @param inFlight the number of segments that were in flight before it
   */
  recordAck(ack: number, delivered: number, inFlight: number): void {
    if (this.#state !== 'fast-recovery') this.#grow(delivered, inFlight);
    if (ack < this.#recoveryEnd) return;
    if (this.#state === 'fast-recovery') this.#window = this.#slowStartThreshold;
    this.#state = 'open';
  }

  /** Records that later segments have overtaken one. */
  startFastRecovery(now: Ms, sentEnd: number): void {
    this.#startRecovery('fast-recovery', now, sentEnd);
    this.#reduction = { window: this.#window, delivered: 0, sent: 0 };
  }

  recordTransmission(): void {
    this.#reduction.sent++;
  }

  /**
   * In a fast recovery, lets segments leave only as others arrive (proportional rate reduction, RFC 6937). A slow
   * sender whose retransmission is lost must therefore wait for the timeout.
   * @param inFlight the number of segments that are in flight now, without the lost ones
   */
  reduceProportionally(delivered: number, inFlight: number): void {
    if (this.#state !== 'fast-recovery' || delivered === 0) return;
    const reduction = this.#reduction;
    reduction.delivered += delivered;
    const target = Math.floor(this.#slowStartThreshold);
    const allowed =
      inFlight > target
        ? Math.ceil((reduction.delivered * target) / reduction.window) - reduction.sent
        : Math.min(target - inFlight, Math.max(reduction.delivered - reduction.sent, delivered));
    this.#window = inFlight + Math.max(allowed, reduction.sent === 0 ? 1 : 0);
  }

  recordTimeout(now: Ms, sentEnd: number): void {
    this.#startRecovery('timeout-recovery', now, sentEnd);
    this.#window = 1;
  }

  /**
   * If the first acknowledgement of a recovery is for a packet from before it, the link was slow and lost
   * nothing (Eifel detection, RFC 3522). The window is then restored.
   * @returns whether the recovery was spurious
   */
  undoSpuriousRecovery(echo: Ms): boolean {
    const before = this.#beforeRecovery;
    this.#beforeRecovery = undefined;
    if (!before || echo >= before.recoveryStartedAt) return false;
    this.#state = 'open';
    this.#window = before.window;
    this.#slowStartThreshold = before.slowStartThreshold;
    return true;
  }

  #startRecovery(state: CongestionState, now: Ms, sentEnd: number): void {
    if (!this.isRecovering) {
      this.#beforeRecovery = {
        recoveryStartedAt: now,
        window: this.#window,
        slowStartThreshold: this.#slowStartThreshold,
      };
      this.#slowStartThreshold = Math.max(this.#window / 2, MIN_THRESHOLD_SEGMENTS);
    }
    this.#state = state;
    this.#recoveryEnd = sentEnd;
  }

  #grow(delivered: number, inFlight: number): void {
    if (this.#window < this.#slowStartThreshold) {
      if (this.#window < 2 * inFlight)
        this.#window = Math.min(this.#window + delivered, this.#slowStartThreshold);
    } else if (inFlight >= this.segments) {
      this.#window += delivered / this.#window;
    }
  }
}
