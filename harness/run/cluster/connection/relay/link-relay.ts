/**
 * The two relays of one client's link: client → relay → Toxiproxy → relay → server. Toxiproxy delays and
 * throttles the bytes. The relays do what needs TCP itself: RST, half-close, refusal and silence. They also count
 * the traffic below the user's code, and know the ports that the client's connections come from.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { Ms } from '../../../../base/model.ts';
import type { ConnectionRole } from '../../../../catalogue/systems/connection/define.ts';
import { type ByRole, RelayedConnection } from './connection.ts';
import type { MeteredTraffic } from './wire-meter.ts';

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
  /** Whether what each role sends is held back. */
  readonly isHeld: ByRole<boolean>;
  readonly isRefusing: boolean;
  readonly isServerListening: boolean;
}

/** A socket of a program, as the kernel lists it. */
export interface ProgramSocket {
  readonly role: ConnectionRole;
  readonly localPort: number;
  readonly remotePort: number;
}

export interface LinkReading {
  readonly traffic: ByRole<MeteredTraffic>;
  /** The longest time for which a busy relay may have held data back, since the first connection. */
  readonly longestLag: Ms;
}

export class LinkRelay {
  readonly #fromClient = createServer(SOCKET_OPTIONS, (socket) => this.#acceptClient(socket));
  readonly #fromProxy = createServer(SOCKET_OPTIONS, (socket) => this.#acceptProxy(socket));
  readonly #connections = new Map<number, RelayedConnection>();
  /** The ports from which the server saw this client connect, each with the time of its latest use. */
  readonly #usedAtByPort = new Map<number, Ms>();
  readonly #traffic: ByRole<MeteredTraffic> = {
    client: { messages: 0, payloadBytes: 0, wireBytes: 0 },
    server: { messages: 0, payloadBytes: 0, wireBytes: 0 },
  };
  #ports: LinkPorts | undefined;
  #condition: LinkCondition = {
    isHeld: { client: false, server: false },
    isRefusing: false,
    isServerListening: false,
  };
  #connectionCount = 0;
  #longestLag: Ms = 0;

  /** Returns the port that the proxy must forward to. The link refuses connections until the server listens. */
  async open(ports: LinkPorts): Promise<number> {
    this.#ports = ports;
    await listen(this.#fromProxy, 0);
    return (this.#fromProxy.address() as AddressInfo).port;
  }

  /** The caller must wait for one call before it makes the next. */
  async setCondition(condition: LinkCondition): Promise<void> {
    this.#condition = condition;
    const { isHeld, isRefusing, isServerListening } = condition;
    // On a silent link, the client cannot learn that the server is down.
    const accepts = !isRefusing && (isServerListening || this.#isSilent);
    if (!accepts && this.#fromClient.listening) this.#fromClient.close();
    if (isRefusing) this.reset();
    for (const [number, connection] of this.#connections) {
      connection.hold(isHeld);
      if (connection.isPending) this.#forwardUnlessSilent(number, connection);
    }
    if (accepts && !this.#fromClient.listening) await listen(this.#fromClient, this.#ports!.client);
  }

  /** Sends an RST to both ends of every connection. New connections work at once. */
  reset(): void {
    for (const connection of this.#connections.values()) connection.reset();
  }

  /** Makes the host of a role lose its connections without a word, as in a power failure. */
  forget(role: ConnectionRole): void {
    for (const { endpoints } of this.#connections.values()) endpoints[role].forget();
  }

  read(): LinkReading {
    return { traffic: this.#traffic, longestLag: this.#longestLag };
  }

  recordLag(lag: Ms): void {
    if (this.#connectionCount > 0) this.#longestLag = Math.max(this.#longestLag, lag);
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
    return this.#condition.isHeld.client || this.#condition.isHeld.server;
  }

  #acceptClient(socket: Socket): void {
    const number = this.#connectionCount++;
    const connection = new RelayedConnection(this.#traffic, () => this.#connections.delete(number));
    this.#connections.set(number, connection);
    connection.hold(this.#condition.isHeld);
    connection.attachProgram('client', socket);
    this.#forwardUnlessSilent(number, connection);
  }

  /** No handshake completes on a silent link, so the server never sees an attempt that was given up meanwhile. */
  #forwardUnlessSilent(number: number, connection: RelayedConnection): void {
    if (this.#isSilent) return;
    const { client } = connection.endpoints;
    if (client.hasFinished || client.state !== 'connected') {
      connection.reset();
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

async function listen(listener: Server, port: number): Promise<void> {
  await once(listener.listen(port, HOST), 'listening');
}
