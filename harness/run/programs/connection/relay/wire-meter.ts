/**
 * Counts what the host of a program would put on the wire for one TCP connection, from the bytes that the
 * program sends and receives. Loopback has no MTU to speak of, so the packets are computed for Linux on a
 * lossless path.
 */
import type { Ms } from '../../../../base/model/cluster.ts';
import type { ConnectionRole } from '../../../../base/watching.ts';
import { MTU, SYN_BYTES, TCP_HEADERS } from '../../../../base/wire.ts';
import { ACK_DELAY_MS, DelayedAcks } from '../../delayed-acks.ts';
import type { MeteredTraffic } from '../client-link.ts';

const MAX_SEGMENT_BYTES = MTU - TCP_HEADERS;

export class WireMeter {
  readonly #totals: MeteredTraffic;
  readonly #acks = new DelayedAcks();
  #ackDueAt: Ms = 0;

  /** @param totals receives the traffic, and may be shared with other connections */
  constructor(totals: MeteredTraffic) {
    this.#totals = totals;
  }

  /** The client sends a SYN and an ACK, and the server a SYN-ACK. */
  recordHandshake(role: ConnectionRole): void {
    this.#totals.wireBytes += role === 'client' ? SYN_BYTES + TCP_HEADERS : SYN_BYTES;
  }

  recordSent(now: Ms, bytes: number): void {
    this.#sendOverdueAck(now);
    this.#acks.recordSent(now, true);
    this.#totals.messages += 1;
    this.#totals.payloadBytes += bytes;
    this.#totals.wireBytes += bytes + Math.ceil(bytes / MAX_SEGMENT_BYTES) * TCP_HEADERS;
  }

  /** Records the program's FIN or RST. */
  recordClosed(now: Ms): void {
    this.#sendOverdueAck(now);
    this.#acks.recordSent(now, false);
    this.#totals.wireBytes += TCP_HEADERS;
  }

  recordReceived(now: Ms, bytes: number): void {
    this.#sendOverdueAck(now);
    for (let left = bytes; left > 0; left -= MAX_SEGMENT_BYTES) {
      const timing = this.#acks.recordReceived(now, Math.min(left, MAX_SEGMENT_BYTES));
      if (timing === 'now') this.#totals.wireBytes += TCP_HEADERS;
      else this.#ackDueAt = now + ACK_DELAY_MS;
    }
  }

  /** A delayed ACK that no reply carried is counted at the next event, which spares a timer. */
  #sendOverdueAck(now: Ms): void {
    if (!this.#acks.isAckPending || now < this.#ackDueAt) return;
    this.#acks.recordTimeout();
    this.#totals.wireBytes += TCP_HEADERS;
  }
}
