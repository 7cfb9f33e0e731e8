/**
 * One connection from a client to the server: a socket to each program, and two streams through Toxiproxy.
 */
import type { Socket } from 'node:net';
import type { ConnectionRole } from '../../../../catalogue/systems/connection/define.ts';
import { RelayEndpoint } from './endpoint.ts';
import { RelayedStream, type StreamCondition } from './stream.ts';
import type { RelayWatch } from './watch.ts';
import { type MeteredTraffic, WireMeter } from './wire-meter.ts';

export type ByRole<Value> = Readonly<Record<ConnectionRole, Value>>;

export class RelayedConnection {
  readonly endpoints: ByRole<RelayEndpoint>;
  /** The stream that each role sends. */
  readonly #streams: ByRole<RelayedStream>;
  readonly #meters: ByRole<WireMeter>;
  readonly #proxySockets: Socket[] = [];
  readonly #onOver: () => void;

  /** @param onOver called when the connection has released all its sockets */
  constructor(traffic: ByRole<MeteredTraffic>, watch: RelayWatch, onOver: () => void) {
    this.#onOver = onOver;
    this.#meters = { client: new WireMeter(traffic.client), server: new WireMeter(traffic.server) };
    this.#streams = {
      client: this.#createStream('client', 'server'),
      server: this.#createStream('server', 'client'),
    };
    this.endpoints = {
      client: this.#createEndpoint('client', watch),
      server: this.#createEndpoint('server', watch),
    };
  }

  attachProgram(role: ConnectionRole, socket: Socket): void {
    this.#meters[role].recordHandshake(role);
    this.endpoints[role].attach(socket);
  }

  /** Sets the socket between the proxy and the relay of a role. */
  attachProxy(role: ConnectionRole, socket: Socket): void {
    this.#proxySockets.push(socket);
    this.#streams[role].attach(socket);
    const incoming = this.#streams[role === 'client' ? 'server' : 'client'];
    socket.on('data', (bytes: Buffer) => {
      incoming.receive(bytes);
      this.#releaseIfOver();
    });
    // Toxiproxy closes a connection only if it dies, or if the trial ends.
    socket.on('error', () => undefined).on('end', () => socket.destroy());
    socket.on('close', () => this.destroy());
    this.#releaseIfOver();
  }

  /** @param conditions those of what each role sends */
  setConditions(conditions: ByRole<StreamCondition>): void {
    this.#streams.client.setCondition(conditions.client);
    this.#streams.server.setCondition(conditions.server);
  }

  /** Sends an RST to both programs. Data in flight is lost. */
  reset(): void {
    for (const stream of Object.values(this.#streams)) stream.discardWaiting();
    for (const endpoint of Object.values(this.endpoints)) endpoint.reset();
  }

  destroy(): void {
    this.reset();
    this.#release();
  }

  #createStream(from: ConnectionRole, to: ConnectionRole): RelayedStream {
    return new RelayedStream({
      onData: (data) =>
        this.endpoints[to].deliver(data, () => this.endpoints[from].recordDelivered(data.length)),
      onSignal: (signal) => this.endpoints[to].deliverSignal(signal),
    });
  }

  #createEndpoint(role: ConnectionRole, watch: RelayWatch): RelayEndpoint {
    const observers = { meter: this.#meters[role], watch: watch.watchEndpoint(role) };
    return new RelayEndpoint(this.#streams[role], observers, () => this.#releaseIfOver());
  }

  /**
   * Toxiproxy can hang if a toxic is updated while it has data for a closed socket, so the streams drain
   * first.
   */
  #releaseIfOver(): void {
    const areClosed = Object.values(this.endpoints).every(({ state }) => state === 'closed');
    const areDrained = Object.values(this.#streams).every(({ isDrained }) => isDrained);
    const isOpening = this.#proxySockets.length === 1;
    if (areClosed && areDrained && !isOpening) this.#release();
  }

  #release(): void {
    for (const socket of this.#proxySockets) socket.destroy();
    this.#onOver();
  }
}
