/**
 * One connection from a client to the server: a socket to each program, and two streams through Toxiproxy.
 */
import type { Socket } from 'node:net';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { ConnectionEnding } from '../../../../base/model/fault.ts';
import type { Rng } from '../../../../base/stats/random.ts';
import type { ConnectionRole } from '../../../../base/watching.ts';
import type { ByRole, MeteredTraffic } from '../client-link.ts';
import type { LinkWatch } from '../link-watch.ts';
import { type OutgoingStream, RelayEndpoint } from './endpoint.ts';
import { type CloseSignal, RelayedStream, type StreamCondition, type StreamReceiver } from './stream.ts';
import { WireMeter } from './wire-meter.ts';

/** A judgement call: enough for a program on an idle host to read half a message. */
const TRUNCATION_DELAY_MS: Ms = 10;

interface ConnectionHooks {
  /** Called before the connection forwards data, or a FIN or an RST. */
  onSend(sender: ConnectionRole, data: Buffer | undefined): void;
  /** Called when the connection has released all its sockets. */
  onOver(): void;
}

export class RelayedConnection {
  readonly endpoints: ByRole<RelayEndpoint>;
  /** The stream that each role sends. */
  readonly #streams: ByRole<RelayedStream>;
  readonly #meters: ByRole<WireMeter>;
  readonly #proxySockets: Socket[] = [];
  readonly #hooks: ConnectionHooks;
  /** Set by a middlebox. After `forget`, what is already in the proxy still arrives. */
  #fate: 'close' | 'hang' | 'forget' | undefined;
  /** How the connection ends once the proxy has delivered a truncated message. */
  #nextEnding: ConnectionEnding | undefined;

  constructor(traffic: ByRole<MeteredTraffic>, watch: LinkWatch, random: Rng, hooks: ConnectionHooks) {
    this.#hooks = hooks;
    this.#meters = { client: new WireMeter(traffic.client), server: new WireMeter(traffic.server) };
    this.#streams = {
      client: this.#createStream('client', 'server', random),
      server: this.#createStream('server', 'client', random),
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
    socket.on('data', (bytes: Buffer) => incoming.receive(bytes));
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

  /** Whether a middlebox has taken the connection over, so that it carries nothing more. */
  get isCut(): boolean {
    return this.#fate !== undefined;
  }

  /** Ends the connection as a middlebox does. `close` sends a FIN to both programs. */
  end(how: ConnectionEnding | 'hang'): void {
    if (how === 'reset') {
      this.reset();
      return;
    }
    if (this.#fate === 'close') return;
    this.#fate = how;
    for (const stream of Object.values(this.#streams)) stream.discardWaiting();
    for (const endpoint of Object.values(this.endpoints)) {
      if (endpoint.state === 'unconnected' && how !== 'forget') endpoint.reset();
      else if (endpoint.socket && how === 'close') endpoint.deliverSignal('fin');
    }
  }

  /** Takes a new connection over, answers its first data, and closes it. */
  respondWith(response: Buffer): void {
    const { client } = this.endpoints;
    this.end('hang');
    client.socket?.once('data', () => {
      if (this.#fate !== 'hang') return;
      client.deliver(response, () => undefined);
      this.end('close');
    });
  }

  /** Forwards a last part of a message, and ends the connection when it has arrived. */
  endAfter(sender: ConnectionRole, part: Buffer, ending: ConnectionEnding): void {
    this.#streams[sender].send(part);
    this.#fate = 'forget';
    this.#nextEnding = ending;
  }

  destroy(): void {
    this.reset();
    this.#release();
  }

  #createStream(from: ConnectionRole, to: ConnectionRole, random: Rng): RelayedStream {
    const receiver: StreamReceiver = {
      onData: (data) => {
        if (this.#isTakenOver) return;
        this.endpoints[to].deliver(data, () => this.endpoints[from].recordDelivered(data.length));
      },
      onSignal: (signal) => {
        if (!this.#isTakenOver) this.endpoints[to].deliverSignal(signal);
      },
      onProgress: () => {
        this.#endIfDelivered();
        this.#releaseIfOver();
      },
    };
    return new RelayedStream(receiver, random);
  }

  get #isTakenOver(): boolean {
    return this.#fate === 'close' || this.#fate === 'hang';
  }

  #send(sender: ConnectionRole, item: Buffer | CloseSignal): void {
    if (!this.isCut) this.#hooks.onSend(sender, typeof item === 'string' ? undefined : item);
    if (!this.isCut) this.#streams[sender].send(item);
  }

  #endIfDelivered(): void {
    const ending = this.#nextEnding;
    if (ending === undefined || !Object.values(this.#streams).every(({ isIdle }) => isIdle)) return;
    this.#nextEnding = undefined;
    // An RST discards what the program has not read yet.
    setTimeout(() => this.end(ending), TRUNCATION_DELAY_MS);
  }

  #createEndpoint(role: ConnectionRole, watch: LinkWatch): RelayEndpoint {
    const observers = { meter: this.#meters[role], watch: watch.watchEndpoint(role) };
    const outgoing: OutgoingStream = {
      send: (item) => this.#send(role, item),
      discardWaiting: () => this.#streams[role].discardWaiting(),
    };
    return new RelayEndpoint(outgoing, observers, () => this.#releaseIfOver());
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
    for (const stream of Object.values(this.#streams)) stream.close();
    for (const socket of this.#proxySockets) socket.destroy();
    this.#hooks.onOver();
  }
}
