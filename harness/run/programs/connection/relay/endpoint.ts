/** The relay's socket to one program. Towards that program, it acts as the kernel of the peer. */
import type { Socket } from 'node:net';
import { readHostTime } from '../../../cluster/host-time.ts';
import type { EndpointWatch } from '../link-watch.ts';
import type { CloseSignal, RelayedStream } from './stream.ts';
import type { WireMeter } from './wire-meter.ts';

/** The most bytes that may be on their way to the peer: the largest send buffer of Linux (`tcp_wmem`). */
const MAX_UNDELIVERED_BYTES = 4 * 1024 * 1024;
const NO_BYTES = Buffer.alloc(0);

type EndpointState =
  | { readonly kind: 'unconnected' }
  | { readonly kind: 'connected'; readonly socket: Socket }
  /** The program's host has lost the connection without a word, and answers what arrives with an RST. */
  | { readonly kind: 'forgotten' }
  | { readonly kind: 'closed' };

export type OutgoingStream = Pick<RelayedStream, 'send' | 'discardWaiting'>;

interface EndpointObservers {
  readonly meter: WireMeter;
  readonly watch: EndpointWatch;
}

export class RelayEndpoint {
  /** Whether the program has sent a FIN or an RST. */
  hasFinished = false;
  readonly #outgoing: OutgoingStream;
  readonly #meter: WireMeter;
  readonly #watch: EndpointWatch;
  readonly #onClose: () => void;
  #state: EndpointState = { kind: 'unconnected' };
  #undeliveredBytes = 0;

  /** @param outgoing carries what the program sends */
  constructor(outgoing: OutgoingStream, { meter, watch }: EndpointObservers, onClose: () => void) {
    this.#outgoing = outgoing;
    this.#meter = meter;
    this.#watch = watch;
    this.#onClose = onClose;
  }

  get state(): EndpointState['kind'] {
    return this.#state.kind;
  }

  get socket(): Socket | undefined {
    return this.#state.kind === 'connected' ? this.#state.socket : undefined;
  }

  attach(socket: Socket): void {
    this.#state = { kind: 'connected', socket };
    const attachedAt = readHostTime();
    // The relay connects to the server, which can report the connection before its handshake has ended.
    if (socket.connecting) socket.once('connect', () => this.#watch.onOpen(socket.localPort, attachedAt));
    else {
      this.#watch.onConnect(socket.remotePort, attachedAt);
      this.#watch.onOpen(socket.remotePort, attachedAt);
    }
    socket.on('data', (data: Buffer) => {
      this.#watch.onSent(data);
      this.#meter.recordSent(performance.now(), data.length);
      this.#undeliveredBytes += data.length;
      if (this.#undeliveredBytes > MAX_UNDELIVERED_BYTES) socket.pause();
      this.#outgoing.send(data);
    });
    socket.on('end', () => this.#forwardClose('fin'));
    socket.on('error', () => this.#forwardClose('reset'));
    socket.on('close', () => {
      if (this.socket) this.#close();
    });
  }

  /** Called when bytes that this program sent have reached the socket of its peer. */
  recordDelivered(bytes: number): void {
    this.#undeliveredBytes -= bytes;
    if (this.#undeliveredBytes <= MAX_UNDELIVERED_BYTES) this.socket?.resume();
  }

  deliver(data: Buffer, onDelivered: () => void): void {
    const { socket } = this;
    if (!socket) {
      this.#answerWithoutSocket();
      return;
    }
    this.#meter.recordReceived(performance.now(), data.length);
    this.#watch.onDelivered(data.length);
    socket.write(data, () => {
      onDelivered();
      // A program that has closed its socket answers with an RST. After a FIN, only a write reveals that.
      if (this.hasFinished && socket.writable) socket.write(NO_BYTES);
    });
  }

  deliverSignal(signal: CloseSignal): void {
    if (signal === 'reset') this.reset();
    else if (!this.socket) this.#answerWithoutSocket();
    else {
      this.#watch.onFinReceived();
      this.socket.end();
    }
  }

  /** Sends an RST to the program. */
  reset(): void {
    const { socket } = this;
    if (socket) this.#watch.onError('ECONNRESET');
    this.#close();
    // libuv cannot reset a socket that is connecting, or that is about to send its FIN.
    if (socket?.connecting || (socket?.writableEnded && !socket.writableFinished)) socket.destroy();
    else if (socket && !socket.destroyed) socket.resetAndDestroy();
  }

  /** Sends an RST to the peer, as a host does on which nothing listens. */
  refuse(): void {
    this.#outgoing.send('reset');
    this.#close();
  }

  /** Call this before the program is killed, so that the peer does not see its socket close. */
  forget(): void {
    const { socket } = this;
    if (!socket) return;
    this.#state = { kind: 'forgotten' };
    this.#outgoing.discardWaiting();
    this.#watch.onVanished();
    // The socket stays open until the program has died, which must not see a close of its own.
    socket.removeAllListeners('data').on('end', () => socket.destroy());
    socket.resume();
  }

  #answerWithoutSocket(): void {
    if (this.#state.kind === 'forgotten') this.refuse();
  }

  #forwardClose(signal: CloseSignal): void {
    if (!this.socket) return;
    this.hasFinished = true;
    this.#watch.onFinished(signal === 'fin' ? 'fin-sent' : 'rst-sent');
    this.#meter.recordClosed(performance.now());
    this.#outgoing.send(signal);
  }

  #close(): void {
    this.#state = { kind: 'closed' };
    this.#onClose();
  }
}
