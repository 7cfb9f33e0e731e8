/**
 * Tells the clients of a server apart. Toxiproxy does not say which of its connections to the server belongs to
 * which proxy, so each proxy connects through a relay, which knows the ports that it connects from.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { Ms, NodeId } from '../../../base/model.ts';

const HOST = '127.0.0.1';
const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true } as const;

export class ClientRelays {
  readonly #serverPort: number;
  readonly #listeners: Server[] = [];
  readonly #sockets = new Set<Socket>();
  /** The connections to the server that are not yet known to be established. */
  readonly #connecting = new Map<Socket, NodeId>();
  /** The latest client that connected from each port. */
  readonly #clientByPort = new Map<number, NodeId>();
  readonly #delays = monitorEventLoopDelay();

  constructor(serverPort: number) {
    this.#serverPort = serverPort;
  }

  /** The longest time for which a busy harness may have held data back, since the first connection. */
  get longestLag(): Ms {
    return this.#delays.max / 1e6;
  }

  /** Opens the relay of a client, and returns its port. */
  async open(client: NodeId): Promise<number> {
    const listener = createServer(SOCKET_OPTIONS, (socket) => this.#forward(socket, client));
    this.#listeners.push(listener);
    await once(listener.listen(0, HOST), 'listening');
    return (listener.address() as AddressInfo).port;
  }

  /** Returns the client behind a connection that the server sees coming from this port. */
  findClient(remotePort: number): NodeId | undefined {
    // The server's report can arrive before the `connect` event.
    for (const [socket, client] of this.#connecting) if (socket.localPort === remotePort) return client;
    return this.#clientByPort.get(remotePort);
  }

  close(): void {
    this.#delays.disable();
    for (const listener of this.#listeners) listener.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forward(fromProxy: Socket, client: NodeId): void {
    this.#delays.enable();
    const toServer = connect({ ...SOCKET_OPTIONS, host: HOST, port: this.#serverPort });
    this.#connecting.set(toServer, client);
    toServer.on('close', () => this.#connecting.delete(toServer));
    toServer.on('connect', () => {
      this.#connecting.delete(toServer);
      this.#clientByPort.set(toServer.localPort!, client);
    });
    this.#pipe(fromProxy, toServer);
    this.#pipe(toServer, fromProxy);
  }

  #pipe(source: Socket, destination: Socket): void {
    this.#sockets.add(source);
    source.on('close', () => this.#sockets.delete(source));
    source.on('error', () => destination.destroy());
    source.pipe(destination);
  }
}
