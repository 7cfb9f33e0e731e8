/** The kernel of a virtual host: its ports, its TCP connections and UDP. */
import { computeWireCost, type WireTransport } from '../../../../base/wire.ts';
import type { EventQueue } from '../../simulated/event-queue.ts';
import type { NetworkEventHeap } from './event-heap.ts';
import type { KernelTimer } from './kernel-timer.ts';
import type { LinkEnd, VirtualLink } from './link.ts';
import { buildResetReply, type VirtualPacket } from './packet.ts';
import { TcpConnection, type TcpHost } from './tcp.ts';

/** What the programs of a host have sent to other hosts. */
export interface HostTraffic {
  /** The number of TCP writes and datagrams. */
  writes: number;
  payloadBytes: number;
  /** The cost of the writes according to `computeWireCost`, so without handshakes and retransmissions. */
  wireBytes: number;
}

/** The network, as its hosts use it. */
export interface HostNetwork {
  readonly queue: EventQueue;
  readonly events: NetworkEventHeap;
  findHost(nameOrAddress: string): VirtualHost | undefined;
  allocatePort(host: VirtualHost, isFree: (port: number) => boolean): number;
  createLink(from: LinkEnd, to: LinkEnd): VirtualLink;
  /** Returns the id for the connecting end of a new connection. */
  allocateEndId(): number;
}

type ConnectionListener = (connection: TcpConnection) => void;
type DatagramListener = (data: Buffer, address: string, port: number) => void;

export class VirtualHost implements LinkEnd, TcpHost {
  readonly network: HostNetwork;
  readonly name: string;
  readonly address: string;
  readonly traffic: HostTraffic = { writes: 0, payloadBytes: 0, wireBytes: 0 };
  readonly overdueTimers = new Set<KernelTimer>();
  readonly #links = new Map<LinkEnd, VirtualLink>();
  readonly #connections = new Map<number, TcpConnection>();
  readonly #connectingPorts = new Set<number>();
  readonly #connectionListeners = new Map<number, ConnectionListener>();
  readonly #datagramListeners = new Map<number, DatagramListener>();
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

  /** Returns an ephemeral port that is not in use. */
  allocatePort(): number {
    return this.network.allocatePort(this, (port) => {
      const isBound = this.isListening(port) || this.#datagramListeners.has(port);
      return !isBound && !this.#connectingPorts.has(port);
    });
  }

  isListening(port: number): boolean {
    return this.#connectionListeners.has(port);
  }

  /** @returns a function that stops listening, or undefined if the port is in use */
  listen(port: number, onConnection: ConnectionListener): (() => void) | undefined {
    return bindPort(this.#connectionListeners, port, onConnection);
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
  bindDatagrams(port: number, onDatagram: DatagramListener): (() => void) | undefined {
    return bindPort(this.#datagramListeners, port, onDatagram);
  }

  sendDatagram(fromPort: number, address: string, port: number, data: Uint8Array): void {
    this.countWrite('datagram', address, data.length);
    const length = computeWireCost('datagram', data.length).bytes;
    this.findLinkTo(address)?.send({
      kind: 'datagram',
      length,
      fromPort,
      toPort: port,
      data: Buffer.from(data),
    });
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
    for (const connection of [...this.#connections.values()]) {
      if (connection.remoteAddress === peer.address) connection.receiveReset();
    }
  }

  findLinkTo(address: string): VirtualLink | undefined {
    const peer = this.network.findHost(address);
    return peer && this.getLinkTo(peer);
  }

  getLinkTo(peer: LinkEnd): VirtualLink {
    let link = this.#links.get(peer);
    if (!link) {
      link = this.network.createLink(this, peer);
      this.#links.set(peer, link);
    }
    return link;
  }

  receive(packet: VirtualPacket, from: LinkEnd): void {
    if (!this.#isPowered) return;
    if (packet.kind === 'datagram') {
      // Each delivery gets a copy, because a link can duplicate the packet and a program can change the data.
      this.#datagramListeners.get(packet.toPort)?.(Buffer.from(packet.data), from.address, packet.fromPort);
      return;
    }
    let connection = this.#connections.get(packet.endId);
    if (!connection && packet.kind === 'syn' && this.#connectionListeners.has(packet.toPort)) {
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
    const onConnection = this.#connectionListeners.get(connection.localPort);
    if (onConnection) onConnection(connection);
    else connection.reset();
  }

  removeConnection(connection: TcpConnection): void {
    this.#connections.delete(connection.id);
    if (connection.isOutgoing) this.#connectingPorts.delete(connection.localPort);
  }

  countWrite(transport: WireTransport, address: string, bytes: number): void {
    if (address === this.address) return;
    this.traffic.writes++;
    this.traffic.payloadBytes += bytes;
    this.traffic.wireBytes += computeWireCost(transport, bytes).bytes;
  }
}

function bindPort<Listener>(
  listeners: Map<number, Listener>,
  port: number,
  listener: Listener,
): (() => void) | undefined {
  if (listeners.has(port)) return undefined;
  listeners.set(port, listener);
  let isBound = true;
  return () => {
    if (isBound) listeners.delete(port);
    isBound = false;
  };
}
