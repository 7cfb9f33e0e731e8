/** The kernel of a virtual host: its ports, its TCP connections and UDP. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { computeWireCost } from '../../../../base/wire.ts';
import type { EventQueue } from '../../../cluster/simulated/event-queue.ts';
import type { NetworkEventHeap } from './event-heap.ts';
import { IcmpRateLimit } from './icmp-rate-limit.ts';
import type { KernelTimer } from './kernel-timer.ts';
import type { LinkEnd, VirtualLink } from './link.ts';
import {
  buildPortUnreachableReply,
  buildResetReply,
  type TcpPacket,
  type UdpPacket,
  type VirtualPacket,
} from './packet.ts';
import { TcpConnection, type TcpHost } from './tcp.ts';
import { type TcpListener, TcpListeners } from './tcp-listeners.ts';
import { type DatagramSocket, UdpPorts } from './udp-ports.ts';

/** What a host has sent to other hosts. */
export interface HostTraffic {
  /** The number of TCP writes and datagrams. */
  writes: number;
  payloadBytes: number;
  /** The size of all IP packets, including handshakes, acknowledgements and retransmissions. */
  wireBytes: number;
}

/** The nodes are the names of hosts. */
export interface DatagramObserver {
  onDatagramSent(packet: UdpPacket, sender: string, receiver: string): void;
  onDatagramDelivered(packet: UdpPacket, receiver: string, sender: string): void;
}

/** The network, as its hosts use it. */
export interface HostNetwork {
  readonly queue: EventQueue;
  readonly events: NetworkEventHeap;
  readonly datagramObserver: DatagramObserver | undefined;
  findHost(nameOrAddress: string): VirtualHost | undefined;
  allocatePort(host: VirtualHost, isFree: (port: number) => boolean): number;
  createLink(from: LinkEnd, to: LinkEnd): VirtualLink;
  /** Returns the id for the connecting end of a new connection. */
  allocateEndId(): number;
}

export class VirtualHost implements LinkEnd, TcpHost {
  readonly network: HostNetwork;
  readonly name: string;
  readonly address: string;
  readonly traffic: HostTraffic = { writes: 0, payloadBytes: 0, wireBytes: 0 };
  readonly overdueTimers = new Set<KernelTimer>();
  readonly #links = new Map<LinkEnd, VirtualLink>();
  readonly #connections = new Map<number, TcpConnection>();
  readonly #connectingPorts = new Set<number>();
  readonly #tcpListeners = new TcpListeners();
  readonly #udpPorts = new UdpPorts();
  readonly #icmpRateLimit = new IcmpRateLimit();
  #isPowered = true;

  constructor(network: HostNetwork, name: string, address: string) {
    this.network = network;
    this.name = name;
    this.address = address;
  }

  get isPowered(): boolean {
    return this.#isPowered;
  }

  /** The number of TCP connections that the kernel remembers, including those that are closing. */
  get connectionCount(): number {
    return this.#connections.size;
  }

  /** For each UDP port that was never bound, the number of datagrams that have arrived at it. */
  get strayDatagramCounts(): ReadonlyMap<number, number> {
    return this.#udpPorts.strayCounts;
  }

  /** Returns an ephemeral port that is not in use. */
  /** Returns undefined if no connection has TCP keepalive. */
  findShortestKeepAliveDelay(): Ms | undefined {
    const delays = [...this.#connections.values()].flatMap(({ keepAliveDelay }) => keepAliveDelay ?? []);
    return delays.sort((a, b) => a - b)[0];
  }

  allocatePort(): number {
    return this.network.allocatePort(this, (port) => {
      const isBound = this.#tcpListeners.has(port) || this.#udpPorts.isBound(port);
      return !isBound && !this.#connectingPorts.has(port);
    });
  }

  /** Whether the port has a TCP listener, or a UDP socket that is not connected. */
  isListening(port: number): boolean {
    return this.#tcpListeners.has(port) || this.#udpPorts.isListening(port);
  }

  /** @returns a function that stops listening, or undefined if the port is in use */
  listen(port: number, accept: TcpListener['accept'], reusesPort = false): (() => void) | undefined {
    return this.#tcpListeners.add(port, { accept, reusesPort });
  }

  /** Opens a connection. If no host has the address, nothing answers. */
  connect(address: string, port: number): TcpConnection {
    const connection = new TcpConnection(this, {
      id: this.network.allocateEndId(),
      localPort: this.allocatePort(),
      remoteAddress: address,
      remotePort: port,
    });
    this.#connections.set(connection.id, connection);
    this.#connectingPorts.add(connection.localPort);
    connection.open();
    return connection;
  }

  /** @returns a function that frees the port, or undefined if the port is in use */
  bindDatagrams(port: number, socket: DatagramSocket): (() => void) | undefined {
    return this.#udpPorts.bind(port, socket);
  }

  sendDatagram(fromPort: number, address: string, port: number, data: Uint8Array): void {
    this.countWrite(address, data.length);
    const length = computeWireCost('datagram', data.length).bytes;
    const packet: UdpPacket = { kind: 'datagram', length, fromPort, toPort: port, data: Buffer.from(data) };
    this.network.datagramObserver?.onDatagramSent(
      packet,
      this.name,
      this.network.findHost(address)?.name ?? address,
    );
    this.findLinkTo(address)?.send(packet);
  }

  /** A host without power, or asleep, neither sends nor answers, and its kernel's timers wait. */
  setPowered(isPowered: boolean): void {
    this.#isPowered = isPowered;
    if (!isPowered) return;
    for (const timer of [...this.overdueTimers]) timer.start(0);
  }

  /** Forgets all connections without telling their peers, as a reboot does. */
  forgetConnections(): void {
    for (const connection of [...this.#connections.values()]) connection.receiveReset();
  }

  /** Acts as if a reset had arrived for each connection to `peer`. */
  resetConnectionsTo(peer: LinkEnd): void {
    if (!this.#isPowered) return;
    for (const connection of this.listConnectionsTo(peer)) connection.receiveReset();
  }

  listConnectionsTo({ address }: LinkEnd): TcpConnection[] {
    return [...this.#connections.values()].filter(({ remoteAddress }) => remoteAddress === address);
  }

  findLinkTo(address: string): VirtualLink | undefined {
    const peer = this.network.findHost(address);
    return peer && this.getLinkTo(peer);
  }

  getLinkTo(peer: LinkEnd): VirtualLink {
    const link = this.#links.getOrInsertComputed(peer, () => this.network.createLink(this, peer));
    return link;
  }

  receive(packet: VirtualPacket, from: LinkEnd): void {
    if (!this.#isPowered) return;
    if (packet.kind === 'datagram') this.#receiveDatagram(packet, from);
    else if (packet.kind === 'port-unreachable')
      this.#udpPorts.findConnected(packet.toPort, from.address, packet.fromPort)?.receiveRefusal();
    else this.#receiveSegment(packet, from);
  }

  #receiveDatagram(packet: UdpPacket, from: LinkEnd): void {
    const socket = this.#udpPorts.findReceiver(packet.toPort, from.address, packet.fromPort);
    if (socket) {
      this.network.datagramObserver?.onDatagramDelivered(packet, this.name, from.name);
      // Each delivery gets a copy, because a link can duplicate the packet and a program can change the data.
      socket.receive(Buffer.from(packet.data), from.address, packet.fromPort);
      return;
    }
    this.#udpPorts.countUndelivered(packet.toPort);
    if (from === this || this.#icmpRateLimit.take(from.address, this.network.events.now()))
      this.getLinkTo(from).send(buildPortUnreachableReply(packet));
  }

  #receiveSegment(packet: TcpPacket, from: LinkEnd): void {
    let connection = this.#connections.get(packet.endId);
    if (!connection && packet.kind === 'syn' && this.#tcpListeners.has(packet.toPort)) {
      connection = new TcpConnection(this, {
        id: packet.endId,
        localPort: packet.toPort,
        remoteAddress: from.address,
        remotePort: packet.fromPort,
      });
      this.#connections.set(connection.id, connection);
    }
    if (connection) connection.receive(packet);
    else if (packet.kind !== 'reset') this.getLinkTo(from).send(buildResetReply(packet));
  }

  /** Hands a connection whose handshake is complete to its listener, or resets it if the listener is gone. */
  accept(connection: TcpConnection): void {
    const listener = this.#tcpListeners.find(connection);
    if (listener) listener.accept(connection);
    else connection.reset();
  }

  removeConnection(connection: TcpConnection): void {
    this.#connections.delete(connection.id);
    if (connection.isOutgoing) this.#connectingPorts.delete(connection.localPort);
  }

  countWrite(address: string, bytes: number): void {
    if (address === this.address) return;
    this.traffic.writes++;
    this.traffic.payloadBytes += bytes;
  }

  countPacket(to: LinkEnd, { length }: VirtualPacket): void {
    if (to !== this) this.traffic.wireBytes += length;
  }
}
