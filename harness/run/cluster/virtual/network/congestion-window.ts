/** Congestion control: Reno (RFC 5681) with the recovery of NewReno (RFC 6582). All sizes are in bytes. */
import type { Ms } from '../../../../base/model.ts';
import { MTU, TCP_HEADERS } from '../../../../base/wire.ts';
import { RECEIVE_BUFFER_BYTES } from './tcp-receiver.ts';

export const MAX_SEGMENT_BYTES = MTU - TCP_HEADERS;
/** RFC 6928. */
const INITIAL_WINDOW_BYTES = 10 * MAX_SEGMENT_BYTES;
/** The number of duplicate acknowledgements that show a loss (RFC 5681). */
const DUPLICATE_ACK_THRESHOLD = 3;

interface WindowBeforeTimeout {
  readonly timedOutAt: Ms;
  readonly window: number;
  readonly slowStartThreshold: number;
}

export class CongestionWindow {
  #state: 'open' | 'fast-recovery' | 'timeout-recovery' = 'open';
  #window = INITIAL_WINDOW_BYTES;
  #slowStartThreshold = Infinity;
  #duplicateAcks = 0;
  /** A recovery ends when everything before this sequence number is acknowledged. */
  #recoveryEnd = 0;
  #beforeTimeout: WindowBeforeTimeout | undefined;

  /** The bytes that may be unacknowledged. Each duplicate acknowledgement shows that a segment has arrived. */
  get bytes(): number {
    return this.#window + this.#duplicateAcks * MAX_SEGMENT_BYTES;
  }

  /** Whether an acknowledgement that stops short of the recovery's end shows another lost segment. */
  get isInFastRecovery(): boolean {
    return this.#state === 'fast-recovery';
  }

  recordAck(ack: number, newBytes: number): void {
    if (this.#state !== 'fast-recovery') this.#grow(newBytes);
    if (ack >= this.#recoveryEnd) this.#state = 'open';
    const segments = Math.floor(newBytes / MAX_SEGMENT_BYTES);
    this.#duplicateAcks = this.isInFastRecovery ? Math.max(0, this.#duplicateAcks - segments + 1) : 0;
  }

  /** @returns whether to retransmit the first segment at once */
  recordDuplicateAck(ack: number, sentEnd: number): boolean {
    if (this.#state === 'timeout-recovery') return false;
    this.#duplicateAcks++;
    // Few segments cause few duplicates, so the threshold is lower for them (early retransmit, RFC 5827).
    const laterSegments = Math.ceil((sentEnd - ack) / MAX_SEGMENT_BYTES) - 1;
    const threshold = Math.min(DUPLICATE_ACK_THRESHOLD, laterSegments);
    if (this.isInFastRecovery || this.#duplicateAcks < threshold) return false;
    this.#state = 'fast-recovery';
    this.#recoveryEnd = sentEnd;
    this.#halveThreshold();
    this.#window = this.#slowStartThreshold;
    return true;
  }

  recordTimeout(now: Ms, sentEnd: number): void {
    if (this.#state !== 'timeout-recovery') {
      const slowStartThreshold = this.#slowStartThreshold;
      this.#beforeTimeout = { timedOutAt: now, window: this.#window, slowStartThreshold };
      this.#halveThreshold();
    }
    this.#state = 'timeout-recovery';
    this.#recoveryEnd = sentEnd;
    this.#window = MAX_SEGMENT_BYTES;
    this.#duplicateAcks = 0;
  }

  /**
   * If the first acknowledgement after a timeout is for a packet from before it, the link was slow and lost
   * nothing (Eifel detection, RFC 3522). The window is then restored.
   * @returns whether the timeout was spurious
   */
  undoSpuriousTimeout(echo: Ms): boolean {
    const before = this.#beforeTimeout;
    this.#beforeTimeout = undefined;
    if (!before || echo >= before.timedOutAt) return false;
    this.#state = 'open';
    this.#window = before.window;
    this.#slowStartThreshold = before.slowStartThreshold;
    return true;
  }

  #halveThreshold(): void {
    this.#slowStartThreshold = Math.max(this.#window / 2, 2 * MAX_SEGMENT_BYTES);
  }

  #grow(newBytes: number): void {
    const counted = Math.min(newBytes, 2 * MAX_SEGMENT_BYTES);
    const isSlowStart = this.#window < this.#slowStartThreshold;
    const growth = isSlowStart ? counted : (counted * MAX_SEGMENT_BYTES) / this.#window;
    this.#window = Math.min(this.#window + growth, RECEIVE_BUFFER_BYTES);
  }
}
