/**
 * Linux's rule for delayed acknowledgements, at one end of a TCP connection (`tcp_event_data_recv`,
 * `__tcp_ack_snd_check` and `tcp_cleanup_rbuf`). It assumes that the program reads its input at once.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { MTU, TCP_HEADERS } from '../../base/wire.ts';

/** Linux's `TCP_DELACK_MIN`. Data that is sent within this time after input also counts as a reply. */
export const ACK_DELAY_MS: Ms = 40;
/** Linux's `TCP_MAX_QUICKACKS`: the segments that are acknowledged one by one while the sender starts. */
const MAX_QUICK_ACKS = 16;
/** Linux's `TCP_RTO_MIN`. After a longer silence the sender starts slowly again, so quick ACKs resume. */
const MAX_BUSY_SILENCE_MS: Ms = 200;
const FULL_SEGMENT_BYTES = MTU - TCP_HEADERS;

export type AckTiming = 'now' | 'delayed';

/**
 * The caller owns the timer: it starts one of `ACK_DELAY_MS` on `'delayed'`, and stops it on `'now'` and
 * whenever it sends a segment.
 */
export class DelayedAcks {
  /** An end that has replied to input is in ping-pong mode: it expects its next reply to carry the ACK. */
  #mode: 'quick-ack' | 'ping-pong' = 'quick-ack';
  #quickAcksLeft = 0;
  #lastReceivedAt: Ms = Number.NEGATIVE_INFINITY;
  #isAckPending = false;

  /** Whether an ACK was delayed, and has not been sent since. */
  get isAckPending(): boolean {
    return this.#isAckPending;
  }

  /**
   * Records one segment with `bytes` of new data. Pass a larger write segment by segment.
   * @returns `'now'` if a bare ACK leaves at once, which needs no call of `recordSent`
   */
  recordReceived(now: Ms, bytes: number): AckTiming {
    if (now - this.#lastReceivedAt > MAX_BUSY_SILENCE_MS) this.#quickAcksLeft = MAX_QUICK_ACKS;
    this.#lastReceivedAt = now;
    const isSecondSegment = this.#isAckPending;
    const endsWrite = bytes < FULL_SEGMENT_BYTES;
    const isQuick = this.#mode === 'quick-ack' && (this.#quickAcksLeft > 0 || endsWrite);
    this.#isAckPending = true;
    if (!isSecondSegment && !isQuick) return 'delayed';
    this.#clearPendingAck();
    return 'now';
  }

  /** Records an outgoing segment, which carries the pending ACK. */
  recordSent(now: Ms, hasData: boolean): void {
    if (hasData && now - this.#lastReceivedAt < ACK_DELAY_MS) this.#mode = 'ping-pong';
    this.#clearPendingAck();
  }

  /** Records that the delayed ACK went out alone, because no reply came in time. */
  recordTimeout(): void {
    this.#mode = 'quick-ack';
    this.#clearPendingAck();
  }

  #clearPendingAck(): void {
    if (this.#isAckPending && this.#quickAcksLeft > 0) this.#quickAcksLeft--;
    this.#isAckPending = false;
  }
}
