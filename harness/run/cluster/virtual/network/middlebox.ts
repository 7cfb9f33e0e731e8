/** A load balancer, a proxy or a NAT between two hosts, which ends single TCP connections. */
import type { ConnectionEnding, MiddleboxAction, Ms } from '../../../../base/model.ts';
import { TCP_HEADERS } from '../../../../base/wire.ts';
import { addRoundedDelay } from '../../simulated/event-queue.ts';
import type { VirtualHost } from './host.ts';
import type { PacketInterceptor, VirtualLink } from './link.ts';
import { getOppositeEndId, type TcpPacket } from './packet.ts';
import { RECEIVE_BUFFER_BYTES } from './tcp-receiver.ts';

/** Longer than the base delay of a link, so that half a message arrives before its connection ends. */
const TRUNCATION_DELAY_MS: Ms = 2;

type ConnectionFate = 'close' | 'hang' | 'forget';

interface RunningAction {
  readonly action: MiddleboxAction;
  readonly links: readonly VirtualLink[];
  readonly since: Ms;
  passedMessages: number;
}

export class Middlebox implements PacketInterceptor {
  readonly #hosts: readonly [VirtualHost, VirtualHost];
  readonly #running = new Set<RunningAction>();
  /** These two maps have the number of a connection as their key. */
  readonly #fates = new Map<number, ConnectionFate>();
  readonly #lastPacketAt = new Map<number, Ms>();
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
    const running = { action, links, since: this.#now, passedMessages: 0 };
    this.#running.add(running);
    if (action.does !== 'expire' && action.does !== 'truncate') this.#endOpenConnections(action.does);
    return () => {
      if (this.#running.delete(running) && action.does === 'truncate')
        this.#endOpenConnections(action.ending);
    };
  }

  intercept(packet: TcpPacket, link: VirtualLink): boolean {
    const connection = getConnectionNumber(packet.endId);
    // A NAT learns a connection from its SYN.
    if (packet.kind === 'syn' && this.#fates.get(connection) === 'forget') this.#fates.delete(connection);
    for (const running of this.#running) if (!this.#fates.has(connection)) this.#apply(running, packet, link);
    const fate = this.#fates.get(connection);
    if (fate === 'close' || fate === 'hang') this.#answer(packet, link, fate);
    return fate !== undefined;
  }

  discardsOnArrival(packet: TcpPacket): boolean {
    const fate = this.#fates.get(getConnectionNumber(packet.endId));
    return (fate === 'close' || fate === 'hang') && !this.#ownPackets.has(packet);
  }

  get #now(): Ms {
    return this.#hosts[0].network.events.now();
  }

  #apply(running: RunningAction, packet: TcpPacket, link: VirtualLink): void {
    const { action, links, since } = running;
    const connection = getConnectionNumber(packet.endId);
    if (action.does === 'close' || action.does === 'hang') this.#fates.set(connection, action.does);
    else if (action.does === 'expire') {
      const lastPacketAt = Math.max(since, this.#lastPacketAt.get(connection) ?? since);
      if (packet.kind !== 'syn' && this.#now - lastPacketAt > action.idle)
        this.#fates.set(connection, 'forget');
      this.#lastPacketAt.set(connection, this.#now);
    } else if (action.does === 'truncate' && packet.data && links.includes(link)) {
      if (running.passedMessages++ < (action.skip ?? 0)) return;
      this.#running.delete(running);
      this.#truncate(packet, packet.data, link, action.ending);
    }
  }

  #truncate(packet: TcpPacket, data: Buffer, link: VirtualLink, ending: ConnectionEnding): void {
    const half = data.subarray(0, Math.ceil(data.length / 2));
    this.#send(link, { ...packet, data: half, length: TCP_HEADERS + half.length });
    this.#endOpenConnections('forget');
    if (ending === 'forget') return;
    const { queue } = link.from.network;
    queue.at(addRoundedDelay(this.#now, TRUNCATION_DELAY_MS), () => this.#endOpenConnections(ending));
  }

  #endOpenConnections(how: ConnectionFate | 'reset'): void {
    const [a, b] = this.#hosts;
    if (how === 'reset') {
      a.resetConnectionsTo(b);
      b.resetConnectionsTo(a);
      return;
    }
    const ends = [...a.listConnectionsTo(b), ...b.listConnectionsTo(a)];
    for (const { id } of ends) this.#fates.set(getConnectionNumber(id), how);
    // The acknowledgement tells the sequence number that the FIN must have.
    if (how === 'close') for (const end of ends) end.acknowledge();
  }

  /** Answers in place of the peer, as a kernel does whose program discards all input. */
  #answer(packet: TcpPacket, link: VirtualLink, fate: 'close' | 'hang'): void {
    const { kind, sequence, data, ack: expected } = packet;
    if (kind === 'reset') return;
    const endId = getOppositeEndId(packet.endId);
    const isFirstFin = fate === 'close' && kind !== 'syn' && !this.#finSequences.has(endId);
    if (isFirstFin) this.#finSequences.set(endId, expected);
    if (kind === 'ack' && !isFirstFin) return;
    const lacksFin = this.#finSequences.get(endId) === expected;
    const ack = sequence + (data?.length ?? 0) + Number(kind === 'fin');
    this.#send(link.reverse, {
      kind: kind === 'syn' ? 'syn-ack' : lacksFin ? 'fin' : 'ack',
      length: TCP_HEADERS,
      fromPort: packet.toPort,
      toPort: packet.fromPort,
      endId,
      sequence: expected,
      data: undefined,
      ack,
      windowEnd: ack + RECEIVE_BUFFER_BYTES,
      selectiveAcks: [],
      sentAt: this.#now,
      echo: packet.sentAt,
    });
  }

  #send(link: VirtualLink, packet: TcpPacket): void {
    this.#ownPackets.add(packet);
    link.travel(packet);
  }
}

/** The two ends of a connection have neighbouring IDs. */
function getConnectionNumber(endId: number): number {
  return Math.floor(endId / 2);
}
