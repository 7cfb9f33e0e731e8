/** The sending half of a TCP connection: it cuts the stream into segments, and decides which to send. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { CongestionWindow } from './congestion-window.ts';
import { MAX_SEGMENT_BYTES, type TcpPacket } from './packet.ts';
import { Scoreboard, type SentSegment } from './scoreboard.ts';
import { SendBuffer } from './send-buffer.ts';

/**
 * Linux sizes the send buffer by the congestion window (`tcp_sndbuf_expand`). Measured: a new connection,
 * with its window of 10 segments, takes 70 kB in writes of 1 kB.
 */
const SEND_BUFFER_BYTES_PER_SEGMENT = 7000;
/** A judgement call: twice the receive buffer, which does not grow. Linux allows 4 MB. */
const MAX_SEND_BUFFER_BYTES = 256 * 1024;

/** A connection, as its sender uses it. */
interface SenderConnection {
  now(): Ms;
  /** Whether a `hold` partition lasts. Like a proxy, it takes all that it is sent. */
  isHeld(): boolean;
  /** Sends a segment. A segment without data is a FIN. */
  transmit(sequence: number, data: Buffer | undefined): void;
}

export class TcpSender {
  /** Whether Nagle's algorithm is off (`TCP_NODELAY`). */
  hasNoDelay = false;
  readonly #connection: SenderConnection;
  readonly #buffer = new SendBuffer();
  readonly #congestion = new CongestionWindow();
  readonly #scoreboard = new Scoreboard();
  #bufferBytes = SEND_BUFFER_BYTES_PER_SEGMENT * this.#congestion.segments;
  #acknowledged = 0;
  /** The first sequence number that was never sent. */
  #sentEnd = 0;
  /** The end of the last segment that was not full. */
  #smallSegmentEnd = 0;
  /** The value of `#sentEnd` after the last loss probe. */
  #lossProbeEnd = 0;
  /** The segments that were delivered since the last search for losses. */
  #newlyDelivered = 0;
  #peerWindowEnd = 0;
  #isFinished = false;

  constructor(connection: SenderConnection) {
    this.#connection = connection;
  }

  get excessBytes(): number {
    return Math.max(0, this.#buffer.size - this.#bufferBytes);
  }

  get sentEnd(): number {
    return this.#sentEnd;
  }

  get isFinished(): boolean {
    return this.#isFinished;
  }

  get unacknowledged(): 'nothing' | 'one-segment' | 'several-segments' {
    if (this.#sentEnd === this.#acknowledged) return 'nothing';
    return this.#scoreboard.inFlightCount > 1 ? 'several-segments' : 'one-segment';
  }

  /** Whether the peer has acknowledged all that was written, and the FIN if there is one. */
  get isDrained(): boolean {
    return this.#acknowledged === this.#streamEnd;
  }

  /** Whether a tail loss probe is allowed: no loss is known, and no earlier probe is unanswered. */
  get canProbeLoss(): boolean {
    const isOrderly = !this.#congestion.isRecovering && !this.#scoreboard.hasGap;
    return isOrderly && this.#sentEnd > this.#acknowledged && this.#lossProbeEnd <= this.#acknowledged;
  }

  get #streamEnd(): number {
    return this.#buffer.end + (this.#isFinished ? 1 : 0);
  }

  get #hasRoomInFlight(): boolean {
    return this.#scoreboard.inFlightCount < this.#congestion.segments;
  }

  write(data: Uint8Array): void {
    this.#buffer.append(data);
  }

  finish(): void {
    this.#isFinished = true;
  }

  /** Discards the bytes that the kernel had no room for, which a program loses when it closes the socket. */
  discardExcess(): void {
    this.#buffer.discardLast(Math.min(this.excessBytes, Math.max(0, this.#buffer.end - this.#sentEnd)));
  }

  /** Sends lost segments and then new ones, as far as the windows and Nagle's algorithm allow. */
  flush(): void {
    while (this.#scoreboard.hasLostSegments && this.#hasRoomInFlight) this.#retransmitFirstLost();
    while (this.#sentEnd < this.#streamEnd) {
      const isAllowed = (this.#hasRoomInFlight && !this.#isDelayedByNagle()) || this.#connection.isHeld();
      if (!isAllowed || !this.#sendNewSegment()) return;
    }
  }

  /** Returns when the round trip began that the packet ends. Call this before `takeAck`. */
  findRoundTripStart(packet: TcpPacket): Ms {
    return this.#scoreboard.findRoundTripStart(packet);
  }

  /** @returns whether the packet acknowledges anything new in order */
  takeAck(packet: TcpPacket): boolean {
    const { ack, windowEnd, echo } = packet;
    this.#peerWindowEnd = Math.max(this.#peerWindowEnd, windowEnd);
    const isProgress = ack > this.#acknowledged;
    if (isProgress && this.#congestion.undoSpuriousRecovery(echo))
      this.#scoreboard.markOutstanding('in-flight');
    const inFlight = this.#scoreboard.inFlightCount;
    const delivered = this.#scoreboard.takeAck(packet, this.#connection.now());
    this.#newlyDelivered = delivered;
    if (!isProgress) return false;

    this.#congestion.recordAck(ack, delivered, inFlight);
    this.#acknowledged = ack;
    this.#buffer.discardBefore(ack);
    const wantedBytes = SEND_BUFFER_BYTES_PER_SEGMENT * this.#congestion.segments;
    this.#bufferBytes = Math.max(this.#bufferBytes, Math.min(wantedBytes, MAX_SEND_BUFFER_BYTES));
    return true;
  }

  /**
   * Starts a fast recovery if a segment has been overtaken.
   * @returns when to call this again, or undefined if no segment is in doubt
   */
  detectLosses(): Ms | undefined {
    if (!this.#scoreboard.hasGap && !this.#congestion.isRecovering) return undefined;
    const now = this.#connection.now();
    const nextCheckAt = this.#scoreboard.detectLosses(now, this.#congestion.isRecovering);
    if (this.#scoreboard.hasLostSegments && !this.#congestion.isRecovering) {
      this.#congestion.startFastRecovery(now, this.#sentEnd);
      // The first retransmission leaves even if a timer, and no acknowledgement, has shown the loss.
      this.#newlyDelivered ||= 1;
    }
    this.#congestion.reduceProportionally(this.#newlyDelivered, this.#scoreboard.inFlightCount);
    this.#newlyDelivered = 0;
    return nextCheckAt;
  }

  /** Asks for an acknowledgement with new data, or else with the last segment (RFC 8985, section 7). */
  sendLossProbe(): void {
    if (!this.#sendNewSegment()) this.#transmit(this.#scoreboard.takeLast(this.#connection.now()));
    this.#lossProbeEnd = this.#sentEnd;
  }

  /** Starts again at the first unacknowledged byte. */
  retransmitAfterTimeout(): void {
    this.#congestion.recordTimeout(this.#connection.now(), this.#sentEnd);
    this.#scoreboard.markOutstanding('lost');
    this.flush();
  }

  /**
   * Linux uses Minshall's variant: a small segment waits only while an earlier small one is unacknowledged.
   */
  #isDelayedByNagle(): boolean {
    if (this.hasNoDelay || this.#isFinished) return false;
    return this.#buffer.end - this.#sentEnd < MAX_SEGMENT_BYTES && this.#smallSegmentEnd > this.#acknowledged;
  }

  /** @returns whether there was a segment for which the peer's window had room */
  #sendNewSegment(): boolean {
    const start = this.#sentEnd;
    if (start === this.#streamEnd) return false;
    const wanted = Math.min(this.#buffer.end - start, MAX_SEGMENT_BYTES);
    const bytes = Math.min(wanted, Math.max(0, this.#peerWindowEnd - start));
    // A segment is cut short only if no acknowledgement is due that could make more room.
    if (bytes < wanted && (bytes === 0 || start > this.#acknowledged)) return false;

    const kind = bytes > 0 ? 'data' : 'fin';
    const end = start + Math.max(1, bytes);
    this.#sentEnd = end;
    if (bytes < MAX_SEGMENT_BYTES) this.#smallSegmentEnd = end;
    this.#transmit(this.#scoreboard.add(kind, { start, end }, this.#connection.now()));
    return true;
  }

  #retransmitFirstLost(): void {
    this.#transmit(this.#scoreboard.takeFirstLost(this.#connection.now()));
  }

  #transmit({ kind, start, end }: SentSegment): void {
    this.#congestion.recordTransmission();
    this.#connection.transmit(start, kind === 'data' ? this.#buffer.view(start, end - start) : undefined);
  }
}
