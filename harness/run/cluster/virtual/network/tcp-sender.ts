/** The sending half of a TCP connection: it cuts the stream into segments, and decides which to send. */
import type { Ms } from '../../../../base/model.ts';
import { CongestionWindow, MAX_SEGMENT_BYTES } from './congestion-window.ts';
import type { TcpPacket } from './packet.ts';
import { SendBuffer } from './send-buffer.ts';

/** A judgement call: Linux starts lower, and grows the buffer up to 4 MB with the congestion window. */
const SEND_BUFFER_BYTES = 256 * 1024;

/** Sends a segment. A segment without data is a FIN. */
type TransmitSegment = (sequence: number, data: Buffer | undefined) => void;

export class TcpSender {
  readonly #transmit: TransmitSegment;
  readonly #buffer = new SendBuffer();
  readonly #congestion = new CongestionWindow();
  #acknowledged = 0;
  /** The sequence number to send next. A timeout moves it back. */
  #next = 0;
  /** The first sequence number that was never sent. */
  #sentEnd = 0;
  #peerWindowEnd = 0;
  #isFinished = false;

  constructor(transmit: TransmitSegment) {
    this.#transmit = transmit;
  }

  get excessBytes(): number {
    return Math.max(0, this.#buffer.size - SEND_BUFFER_BYTES);
  }

  get sentEnd(): number {
    return this.#sentEnd;
  }

  get isFinished(): boolean {
    return this.#isFinished;
  }

  get hasSegmentsInFlight(): boolean {
    return this.#sentEnd > this.#acknowledged;
  }

  /** Whether the peer has acknowledged all that was written, and the FIN if there is one. */
  get isDrained(): boolean {
    return this.#acknowledged === this.#streamEnd;
  }

  get #streamEnd(): number {
    return this.#buffer.end + (this.#isFinished ? 1 : 0);
  }

  write(data: Uint8Array): void {
    this.#buffer.append(data);
  }

  finish(): void {
    this.#isFinished = true;
  }

  /** Discards the bytes that the kernel had no room for, which a program loses when it closes the socket. */
  discardExcess(): void {
    this.#buffer.discardLast(this.excessBytes);
  }

  /** Sends as much as the peer's window and the congestion window allow. */
  flush(): void {
    const limit = Math.min(this.#acknowledged + Math.floor(this.#congestion.bytes), this.#peerWindowEnd);
    while (this.#next < this.#streamEnd) {
      const wanted = Math.min(this.#buffer.end - this.#next, MAX_SEGMENT_BYTES);
      const bytes = Math.min(wanted, Math.max(0, limit - this.#next));
      // A segment is cut short only if no acknowledgement is due that could make more room.
      if (bytes < wanted && (bytes === 0 || this.#next > this.#acknowledged)) return;
      this.#next += this.#sendSegment(this.#next, bytes);
      this.#sentEnd = Math.max(this.#sentEnd, this.#next);
    }
  }

  /** @returns whether the packet acknowledges anything new */
  takeAck({ kind, ack, windowEnd, hasGap, echo }: TcpPacket): boolean {
    this.#peerWindowEnd = Math.max(this.#peerWindowEnd, windowEnd);
    if (ack <= this.#acknowledged) {
      const isDuplicate = kind === 'ack' && hasGap && ack === this.#acknowledged && this.hasSegmentsInFlight;
      if (isDuplicate && this.#congestion.recordDuplicateAck(ack, this.#sentEnd)) this.#retransmitFirst();
      return false;
    }
    this.#next = this.#congestion.undoSpuriousTimeout(echo) ? this.#sentEnd : Math.max(this.#next, ack);
    this.#congestion.recordAck(ack, ack - this.#acknowledged);
    this.#acknowledged = ack;
    this.#buffer.discardBefore(ack);
    if (this.#congestion.isInFastRecovery) this.#retransmitFirst();
    return true;
  }

  /** Starts again at the first unacknowledged byte. */
  retransmitAfterTimeout(now: Ms): void {
    this.#congestion.recordTimeout(now, this.#sentEnd);
    this.#next = this.#acknowledged;
    this.flush();
  }

  #retransmitFirst(): void {
    const sentBytes = Math.min(this.#sentEnd, this.#buffer.end) - this.#acknowledged;
    this.#sendSegment(this.#acknowledged, Math.min(sentBytes, MAX_SEGMENT_BYTES));
  }

  /** Sends data, or the FIN if `bytes` is 0. Returns how many sequence numbers the segment takes. */
  #sendSegment(sequence: number, bytes: number): number {
    this.#transmit(sequence, bytes > 0 ? this.#buffer.view(sequence, bytes) : undefined);
    return Math.max(1, bytes);
  }
}
