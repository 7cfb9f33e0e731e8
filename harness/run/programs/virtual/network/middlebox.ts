/** A load balancer, a proxy or a NAT between two hosts, which ends single TCP connections. */

import type { Ms } from '../../../../base/model/cluster.ts';
import type { ConnectionEnding, ConnectionFate, MiddleboxAction } from '../../../../base/model/fault.ts';
import { TCP_HEADERS } from '../../../../base/wire.ts';
import { addRoundedDelay } from '../../../cluster/simulated/event-queue.ts';
import { MiddleboxMachine, type Transmission, takeFirstHalf } from '../../middlebox-machine.ts';
import type { VirtualHost } from './host.ts';
import type { PacketInterceptor, VirtualLink } from './link.ts';
import { buildResetReply, getOppositeEndId, type TcpPacket } from './packet.ts';
import type { TcpConnection } from './tcp.ts';
import { RECEIVE_BUFFER_BYTES } from './tcp-receiver.ts';

/** Longer than the base delay of a link, so that half a message arrives before its connection ends. */
const TRUNCATION_DELAY_MS: Ms = 2;

/** The fates after which a connection still exists. They are spelt out so that a new one fails to compile. */
type LastingFate = 'close' | 'hang' | 'forget';

/** What the middlebox knows of a connection. One that it has reset is gone at both ends. */
interface TrackedConnection {
  fate: LastingFate | undefined;
  /** What its first data gets, while it hangs. */
  response?: Buffer;
}

export class Middlebox implements PacketInterceptor {
  readonly #hosts: readonly [VirtualHost, VirtualHost];
  readonly #machine = new MiddleboxMachine<TrackedConnection, VirtualLink>({
    now: () => this.#now,
    schedule: (delay, call) => this.#hosts[0].network.queue.at(addRoundedDelay(this.#now, delay), call),
    listConnections: () => this.#listEnds().map(({ id }) => this.#track(id)),
    closeIdleConnection: (connection) => {
      if (connection.fate !== undefined) return;
      const ends = this.#listEnds().filter(({ id }) => this.#track(id) === connection);
      this.#takeOver(ends, 'close');
    },
    endOpenConnections: (fate) => this.#endOpenConnections(fate),
    hasCarriedHttp: () => {
      const link = this.#hosts[0].getLinkTo(this.#hosts[1]);
      return link.hasCarriedHttp || link.reverse.hasCarriedHttp;
    },
  });
  readonly #connectionsByNumber = new Map<number, TrackedConnection>();
  /** The sequence number of the FIN that each end was sent, by the ID of the end. */
  readonly #finSequences = new Map<number, number>();
  readonly #ownPackets = new WeakSet<TcpPacket>();

  constructor(a: VirtualHost, b: VirtualHost) {
    this.#hosts = [a, b];
  }

  /**
   * Returns a function that ends the action.
   * @param links the directions in which a message may be truncated
   */
  start(action: MiddleboxAction, links: readonly VirtualLink[]): () => void {
    return this.#machine.start(action, links);
  }

  intercept(packet: TcpPacket, link: VirtualLink): boolean {
    const connection = this.#track(packet.endId);
    // A NAT learns a connection from its SYN.
    if (packet.kind === 'syn' && connection.fate === 'forget') connection.fate = undefined;
    if (connection.fate === undefined) {
      const decision = this.#machine.inspect(connection, link, classifyPacket(packet));
      if (decision?.kind === 'end') connection.fate = decision.fate;
      else if (decision?.kind === 'truncate') {
        if (packet.data) this.#truncate(packet, packet.data, link, decision.ending);
      } else if (decision?.kind === 'respond') {
        connection.fate = 'hang';
        connection.response = decision.response;
      } else if (decision?.kind === 'refuse') {
        this.#send(link.reverse, buildResetReply(packet));
        return true;
      } else decision satisfies undefined;
    }
    const { fate, response } = connection;
    if (fate === 'hang' && response && packet.data) {
      connection.fate = 'close';
      this.#respond(packet, link, response);
    } else if (fate === 'close' || fate === 'hang') this.#answer(packet, link, fate);
    return fate !== undefined;
  }

  discardsOnArrival(packet: TcpPacket): boolean {
    const { fate } = this.#track(packet.endId);
    return (fate === 'close' || fate === 'hang') && !this.#ownPackets.has(packet);
  }

  get #now(): Ms {
    return this.#hosts[0].network.events.now();
  }

  #track(endId: number): TrackedConnection {
    const number = getConnectionNumber(endId);
    const known = this.#connectionsByNumber.get(number);
    if (known) return known;
    const connection = { fate: undefined };
    this.#connectionsByNumber.set(number, connection);
    return connection;
  }

  #truncate(packet: TcpPacket, data: Buffer, link: VirtualLink, ending: ConnectionEnding): void {
    const half = takeFirstHalf(data);
    this.#send(link, { ...packet, data: half, length: TCP_HEADERS + half.length });
    this.#endOpenConnections('forget');
    if (ending === 'forget') return;
    const { queue } = link.from.network;
    queue.at(addRoundedDelay(this.#now, TRUNCATION_DELAY_MS), () => this.#endOpenConnections(ending));
  }

  #endOpenConnections(how: ConnectionFate): void {
    const [a, b] = this.#hosts;
    if (how === 'reset') {
      a.resetConnectionsTo(b);
      b.resetConnectionsTo(a);
      return;
    }
    this.#takeOver(this.#listEnds(), how);
  }

  #listEnds(): TcpConnection[] {
    const [a, b] = this.#hosts;
    return [...a.listConnectionsTo(b), ...b.listConnectionsTo(a)];
  }

  #takeOver(ends: readonly TcpConnection[], how: LastingFate): void {
    for (const { id } of ends) this.#track(id).fate = how;
    // The acknowledgement tells the sequence number that the FIN must have.
    if (how === 'close') for (const end of ends) end.acknowledge();
  }

  /** Answers in place of the peer, as a kernel does whose program discards all input. */
  #answer(packet: TcpPacket, link: VirtualLink, fate: 'close' | 'hang'): void {
    const { kind, ack: expected } = packet;
    if (kind === 'reset') return;
    const endId = getOppositeEndId(packet.endId);
    const isFirstFin = fate === 'close' && kind !== 'syn' && !this.#finSequences.has(endId);
    if (isFirstFin) this.#finSequences.set(endId, expected);
    if (kind === 'ack' && !isFirstFin) return;
    const lacksFin = this.#finSequences.get(endId) === expected;
    const answerKind = kind === 'syn' ? 'syn-ack' : lacksFin ? 'fin' : 'ack';
    this.#send(link.reverse, { ...this.#buildAck(packet), kind: answerKind });
  }

  #respond(request: TcpPacket, link: VirtualLink, data: Buffer): void {
    const ack = this.#buildAck(request);
    const finSequence = ack.sequence + data.length;
    this.#finSequences.set(ack.endId, finSequence);
    this.#send(link.reverse, { ...ack, kind: 'data', data, length: TCP_HEADERS + data.length });
    this.#send(link.reverse, { ...ack, kind: 'fin', sequence: finSequence });
  }

  #buildAck(packet: TcpPacket): TcpPacket {
    const { kind, sequence, data, ack: expected } = packet;
    const ack = sequence + (data?.length ?? 0) + Number(kind === 'fin');
    return {
      kind: 'ack',
      length: TCP_HEADERS,
      fromPort: packet.toPort,
      toPort: packet.fromPort,
      endId: getOppositeEndId(packet.endId),
      sequence: expected,
      data: undefined,
      ack,
      windowEnd: ack + RECEIVE_BUFFER_BYTES,
      selectiveAcks: [],
      sentAt: this.#now,
      echo: packet.sentAt,
    };
  }

  #send(link: VirtualLink, packet: TcpPacket): void {
    this.#ownPackets.add(packet);
    link.travel(packet);
  }
}

function classifyPacket({ kind, data }: TcpPacket): Transmission {
  if (kind === 'syn') return 'opening';
  return data ? 'message' : 'signal';
}

/** The two ends of a connection have neighbouring IDs. */
function getConnectionNumber(endId: number): number {
  return Math.floor(endId / 2);
}
