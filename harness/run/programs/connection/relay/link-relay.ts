/**
 * The two relays of one client's link: client → relay → Toxiproxy → relay → server. Toxiproxy delays and
 * throttles the bytes. The relays do what needs TCP itself: RST, half-close, refusal and silence, and add the
 * delays that Toxiproxy would get wrong. They also count the traffic below the user's code, and know the ports
 * that the client's connections come from.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { MiddleboxAction } from '../../../../base/model/fault.ts';
import { hasProcFiles } from '../../../../base/platform/proc.ts';
import { sumBy } from '../../../../base/stats/arrays.ts';
import { parseDistribution } from '../../../../base/stats/distributions.ts';
import { Rng } from '../../../../base/stats/random.ts';
import type { ConnectionRole } from '../../../../base/watching.ts';
import type { CombinedImpairment } from '../../../../catalogue/faults/combine.ts';
import { RecentDelays } from '../../../cluster/delay-log.ts';
import type { ByRole, LinkReading, MeteredTraffic } from '../client-link.ts';
import { type LinkObservation, LinkWatch } from '../link-watch.ts';
import { hasProgramClosed, readSocketTable, type SocketAddresses } from '../socket-table.ts';
import { RelayedConnection } from './connection.ts';
import { RelayMiddlebox } from './middlebox.ts';
import { type StreamCondition, UNIMPAIRED } from './stream.ts';

const HOST = '127.0.0.1';
const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true } as const;
/** The number of a connection is the first thing that it sends through the proxy, like a SYN. */
const NUMBER_BYTES = 4;

export interface LinkPorts {
  /** The port that the client connects to. */
  readonly client: number;
  readonly proxy: number;
  readonly server: number;
}

export interface LinkCondition {
  /** The condition of what each role sends. */
  readonly streams: ByRole<StreamCondition>;
  readonly isRefusing: boolean;
  readonly isServerListening: boolean;
}

/** A socket of a program, as the kernel lists it. */
interface ProgramSocket extends SocketAddresses {
  readonly role: ConnectionRole;
}

export class LinkRelay {
  readonly #fromClient = createServer(SOCKET_OPTIONS, (socket) => this.#acceptClient(socket));
  readonly #fromProxy = createServer(SOCKET_OPTIONS, (socket) => this.#acceptProxy(socket));
  readonly #connections = new Map<number, RelayedConnection>();
  readonly #middlebox = new RelayMiddlebox(() => [...this.#connections.values()]);
  /** The ports from which the server saw this client connect, each with the time of its latest use. */
  readonly #usedAtByPort = new Map<number, Ms>();
  readonly #traffic: ByRole<MeteredTraffic> = {
    client: { messages: 0, payloadBytes: 0, wireBytes: 0 },
    server: { messages: 0, payloadBytes: 0, wireBytes: 0 },
  };
  /** The numbers of the connections that wait for the end of a silence. */
  readonly #unansweredAttempts: number[] = [];
  #ports: LinkPorts | undefined;
  #condition: LinkCondition = {
    streams: { client: UNIMPAIRED, server: UNIMPAIRED },
    isRefusing: false,
    isServerListening: false,
  };
  #observations: LinkObservation[] = [];
  #keepsPayloads = false;
  #random = new Rng(0);
  #connectionCount = 0;
  readonly #delays = new RecentDelays();

  /**
   * Returns the port that the proxy must forward to. The link refuses connections until the server listens.
   * @param seed for the random delays of the delay lines
   */
  async open(ports: LinkPorts, keepsPayloads = false, seed = 0): Promise<number> {
    this.#random = new Rng(seed);
    this.#keepsPayloads = keepsPayloads;
    this.#ports = ports;
    await listen(this.#fromProxy, 0);
    return (this.#fromProxy.address() as AddressInfo).port;
  }

  /** The caller must wait for one call before it makes the next. */
  async setCondition(condition: LinkCondition): Promise<void> {
    this.#condition = condition;
    const { streams, isRefusing, isServerListening } = condition;
    const isAnswered = this.#middlebox.acceptsConnections ?? isServerListening;
    // On a silent link, the client cannot learn that the server is down.
    const accepts = !isRefusing && (isAnswered || this.#isSilent);
    if (!accepts && this.#fromClient.listening) this.#fromClient.close();
    if (isRefusing) this.reset();
    for (const connection of this.#connections.values()) connection.setConditions(streams);
    if (!this.#isSilent) this.#resumeAttempts();
    if (accepts && !this.#fromClient.listening) await listen(this.#fromClient, this.#ports!.client);
  }

  /** Sends an RST to both ends of every connection. New connections work at once. */
  reset(): void {
    for (const connection of this.#connections.values()) connection.reset();
  }

  /** @param senders the roles whose messages may be truncated */
  startMiddlebox(id: number, action: MiddleboxAction, senders: readonly ConnectionRole[]): void {
    this.#middlebox.start(id, action, senders);
  }

  stopMiddlebox(id: number): void {
    this.#middlebox.stop(id);
  }

  /** Makes the host of a role lose its connections without a word, as in a power failure. */
  forget(role: ConnectionRole): void {
    for (const { endpoints } of this.#connections.values()) endpoints[role].forget();
  }

  read(): LinkReading {
    return { traffic: this.#traffic, recentDelays: this.#delays.spans };
  }

  /** Returns what the relays have seen since the previous call. */
  takeObservations(): LinkObservation[] {
    const taken = this.#observations;
    this.#observations = [];
    return taken;
  }

  recordLag(lag: Ms): void {
    if (this.#connectionCount > 0) this.#delays.add(lag);
  }

  /** Returns when a connection of this client last came from a port, as the server sees it. */
  findPortUse(port: number): Ms | undefined {
    // The server's report can arrive before the `connect` event.
    for (const { endpoints } of this.#connections.values()) {
      const { socket } = endpoints.server;
      if (socket?.connecting && socket.localPort === port) return performance.now();
    }
    return this.#usedAtByPort.get(port);
  }

  listProgramSockets(): ProgramSocket[] {
    return [...this.#connections.values()].flatMap(({ endpoints }) =>
      (['client', 'server'] as const).flatMap((role) => {
        const { localPort, remotePort } = endpoints[role].socket ?? {};
        return localPort && remotePort ? { role, localPort: remotePort, remotePort: localPort } : [];
      }),
    );
  }

  close(): void {
    this.#fromClient.close();
    this.#fromProxy.close();
    for (const connection of this.#connections.values()) connection.destroy();
  }

  get #isSilent(): boolean {
    return Object.values(this.#condition.streams).some(({ isHeld }) => isHeld);
  }

  #acceptClient(socket: Socket): void {
    const number = this.#connectionCount++;
    const watch = new LinkWatch(this.#keepsPayloads, (seen) =>
      this.#observations.push({ ...seen, connection: number }),
    );
    const connection: RelayedConnection = new RelayedConnection(this.#traffic, watch, this.#random, {
      onSend: (sender, data) => this.#middlebox.inspect(connection, sender, data),
      onOver: () => this.#connections.delete(number),
    });
    this.#connections.set(number, connection);
    connection.setConditions(this.#condition.streams);
    connection.attachProgram('client', socket);
    this.#middlebox.accept(connection);
    if (!connection.isCut) this.#shakeHands(number);
  }

  /**
   * The client's kernel has connected to the relay at once. On a network, its first data would leave one
   * round trip later, and not at all while the link is silent.
   */
  #shakeHands(number: number): void {
    const { client, server } = this.#condition.streams;
    const roundTrip = getHandshakeDelay(client) + getHandshakeDelay(server);
    if (roundTrip === 0 || this.#isSilent) this.#forwardUnlessSilent(number);
    else setTimeout(() => this.#forwardUnlessSilent(number), roundTrip);
  }

  /**
   * The server never sees an attempt that was given up during the silence. Without the list of sockets, every
   * FIN counts as giving up, because few clients half-close before they have heard from the server.
   */
  #resumeAttempts(): void {
    for (const number of this.#unansweredAttempts.splice(0)) {
      const connection = this.#connections.get(number);
      const { hasFinished, socket } = connection?.endpoints.client ?? {};
      const ofClient = { localPort: socket?.remotePort ?? 0, remotePort: this.#ports!.client };
      if (hasFinished && (!hasProcFiles() || hasProgramClosed(ofClient, readSocketTable('tcp'))))
        connection!.reset();
      else this.#shakeHands(number);
    }
  }

  #forwardUnlessSilent(number: number): void {
    const connection = this.#connections.get(number);
    if (connection?.endpoints.client.state !== 'connected') {
      connection?.reset();
      return;
    }
    if (this.#isSilent) {
      this.#unansweredAttempts.push(number);
      return;
    }
    const toProxy = connect({ ...SOCKET_OPTIONS, host: HOST, port: this.#ports!.proxy });
    const header = Buffer.alloc(NUMBER_BYTES);
    header.writeUInt32BE(number);
    toProxy.write(header);
    connection.attachProxy('client', toProxy);
  }

  #acceptProxy(socket: Socket): void {
    socket.on('error', () => undefined).on('end', () => socket.destroy());
    const readNumber = (): void => {
      const header: Buffer | null = socket.read(NUMBER_BYTES);
      if (!header) return;
      socket.off('readable', readNumber);
      const connection = header.length === NUMBER_BYTES && this.#connections.get(header.readUInt32BE());
      if (connection) this.#connectToServer(connection, socket);
      else socket.destroy();
    };
    socket.on('readable', readNumber);
  }

  #connectToServer(connection: RelayedConnection, fromProxy: Socket): void {
    const { server } = connection.endpoints;
    connection.attachProxy('server', fromProxy);
    if (server.state !== 'unconnected') return;
    if (!this.#condition.isServerListening) {
      server.refuse();
      return;
    }
    const socket = connect({ ...SOCKET_OPTIONS, host: HOST, port: this.#ports!.server });
    socket.on('connect', () => this.#usedAtByPort.set(socket.localPort!, performance.now()));
    connection.attachProgram('server', socket);
  }
}

function getHandshakeDelay({ proxyDelay, lineDelay = {}, handshakeDelay }: StreamCondition): Ms {
  return handshakeDelay ? getMedianDelay(handshakeDelay) : proxyDelay + getMedianDelay(lineDelay);
}

function getMedianDelay({ delay = 0, draws = [] }: CombinedImpairment): Ms {
  return delay + sumBy(draws, ({ law }) => parseDistribution(law).ofNormal(0));
}

async function listen(listener: Server, port: number): Promise<void> {
  await once(listener.listen(port, HOST), 'listening');
}
