/** Follows one TCP connection by its packets, and reports what each end does with it. */
import type { ConnectionFate } from '../../../../base/model/fault.ts';
import type { ConnectionRole } from '../../../../base/watching.ts';
import { readHostTime } from '../../../cluster/host-time.ts';
import {
  getSegmentEnd,
  hasTcpFlag,
  subtractSequences,
  type TcpAddress,
  type TcpSegment,
} from '../../real/tcp-segment.ts';
import type { ByRole } from '../client-link.ts';
import type { EndpointWatch, LinkWatch } from '../link-watch.ts';

export class TcpFlow {
  readonly ends: ByRole<FlowEnd>;
  fate: ConnectionFate | undefined;
  readonly #firstSequence: number;

  constructor(syn: TcpSegment, watch: LinkWatch) {
    const clientPort = syn.from.port;
    this.#firstSequence = syn.sequence;
    this.ends = {
      client: new FlowEnd(syn.from, syn.to, clientPort, watch.watchEndpoint('client')),
      server: new FlowEnd(syn.to, syn.from, clientPort, watch.watchEndpoint('server')),
    };
  }

  /** Whether a SYN is a retransmission, and not a new connection from the same port. */
  beganWith(syn: TcpSegment): boolean {
    return syn.sequence === this.#firstSequence;
  }
}

/** One end of a connection: what it has sent, and what has reached it. */
export class FlowEnd {
  readonly address: TcpAddress;
  readonly peerAddress: TcpAddress;
  state: 'unconnected' | 'connecting' | 'accepting' | 'open' | 'closed' = 'unconnected';
  /** Set if its host has lost the connection in a power failure. */
  isForgotten = false;
  /** The sequence number after everything that it has sent. */
  nextToSend: number | undefined;
  /** The sequence number after everything that has reached it in order. */
  nextToReceive: number | undefined;
  /** The latest sequence number that it has acknowledged. */
  acknowledged: number | undefined;
  readonly #clientPort: number;
  readonly #watch: EndpointWatch;
  /** The segments that have arrived ahead of one that was lost. */
  #early: TcpSegment[] = [];

  constructor(address: TcpAddress, peerAddress: TcpAddress, clientPort: number, watch: EndpointWatch) {
    this.address = address;
    this.peerAddress = peerAddress;
    this.#clientPort = clientPort;
    this.#watch = watch;
  }

  /** Whether the program may still have a socket for the connection. */
  get hasSocket(): boolean {
    return this.state === 'connecting' || this.state === 'open';
  }

  /** Returns how many bytes of the segment are sent for the first time. */
  recordSent(segment: TcpSegment): number {
    if (hasTcpFlag(segment, 'reset')) {
      this.#close(() => this.#watch.onFinished('rst-sent'));
      return 0;
    }
    if (hasTcpFlag(segment, 'ack')) this.acknowledged = segment.ack;
    if (hasTcpFlag(segment, 'syn') && this.state === 'unconnected') {
      this.nextToSend = segment.sequence;
      this.state = hasTcpFlag(segment, 'ack') ? 'accepting' : 'connecting';
      if (this.state === 'connecting') this.#watch.onConnect(this.#clientPort, readHostTime());
    }
    const end = getSegmentEnd(segment);
    if (this.nextToSend === undefined || subtractSequences(end, this.nextToSend) <= 0) return 0;
    const fresh = segment.data.subarray(Math.max(0, subtractSequences(this.nextToSend, segment.sequence)));
    this.nextToSend = end;
    if (fresh.length > 0) this.#watch.onSent(fresh);
    if (hasTcpFlag(segment, 'fin')) this.#close(() => this.#watch.onFinished('fin-sent'));
    return fresh.length;
  }

  recordArrival(segment: TcpSegment): void {
    if (hasTcpFlag(segment, 'reset')) {
      const code = this.state === 'connecting' ? 'ECONNREFUSED' : 'ECONNRESET';
      this.#close(() => this.#watch.onError(code));
      return;
    }
    const isSyn = hasTcpFlag(segment, 'syn');
    if (this.state === (isSyn ? 'connecting' : 'accepting')) {
      this.state = 'open';
      this.#watch.onOpen(this.#clientPort, readHostTime());
    }
    if (isSyn) this.nextToReceive ??= getSegmentEnd(segment);
    else if (this.nextToReceive !== undefined && getSegmentEnd(segment) !== segment.sequence)
      this.#receive(segment);
  }

  /** Records that the socket is gone, although no packet has said so. */
  recordVanished(): void {
    this.#close(() => this.#watch.onVanished());
  }

  #receive(segment: TcpSegment): void {
    const isDue = ({ sequence }: TcpSegment): boolean =>
      subtractSequences(sequence, this.nextToReceive!) <= 0;
    if (!isDue(segment)) {
      this.#early.push(segment);
      return;
    }
    this.#deliver(segment);
    const early = this.#early.sort((a, b) => subtractSequences(a.sequence, b.sequence));
    while (early[0] && isDue(early[0])) this.#deliver(early.shift()!);
  }

  #deliver(segment: TcpSegment): void {
    const end = getSegmentEnd(segment);
    const advance = subtractSequences(end, this.nextToReceive!);
    if (advance <= 0) return;
    this.nextToReceive = end;
    if (this.state !== 'open') return;
    const isFin = hasTcpFlag(segment, 'fin');
    this.#watch.onDelivered(advance - Number(isFin));
    if (isFin) this.#watch.onFinReceived();
  }

  #close(report: () => void): void {
    if (this.hasSocket) report();
    this.state = 'closed';
  }
}

export function getOppositeRole(role: ConnectionRole): ConnectionRole {
  return role === 'client' ? 'server' : 'client';
}
