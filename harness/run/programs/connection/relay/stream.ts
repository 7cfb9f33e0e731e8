/**
 * One direction of a relayed connection, on its way through Toxiproxy. Toxiproxy turns an RST into a FIN, and
 * closes both directions on a FIN. So each of them travels as a placeholder byte, which is delayed like the
 * data before it, and whose meaning is looked up by its position.
 */
import type { Socket } from 'node:net';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { Rng } from '../../../../base/stats/random.ts';
import type { CombinedImpairment } from '../../../../catalogue/faults/combine.ts';
import { StreamDelayLine } from './stream-delay-line.ts';

export type CloseSignal = 'fin' | 'reset';

const PLACEHOLDER = Buffer.alloc(1);

/** How the faults of a link treat one direction. */
export interface StreamCondition {
  /** A held stream keeps what it has not sent yet. What is already under way still arrives. */
  readonly isHeld: boolean;
  /** The delay that Toxiproxy adds. */
  readonly proxyDelay: Ms;
  /** The delay that the delay line adds behind Toxiproxy. Undefined if the link needs no delay line. */
  readonly lineDelay: CombinedImpairment | undefined;
  /** What delays a TCP handshake, if that is not what delays data. */
  readonly handshakeDelay?: CombinedImpairment | undefined;
  /** The bandwidth limit. */
  readonly bytesPerMs: number | undefined;
}

export const UNIMPAIRED: StreamCondition = {
  isHeld: false,
  proxyDelay: 0,
  lineDelay: undefined,
  bytesPerMs: undefined,
};

/**
 * Under a bandwidth limit, a write enters the proxy in pieces that take this long, and two pieces wait there
 * at most. The rest stays here, as in the sender's kernel, where a partition, a reset or a power cut can stop
 * it.
 */
const PIECE_TIME_MS: Ms = 100;

export interface StreamReceiver {
  onData(data: Buffer): void;
  onSignal(signal: CloseSignal): void;
  /** Called after data and signals have arrived. */
  onProgress(): void;
}

export class RelayedStream {
  readonly #receiver: StreamReceiver;
  /** What waits for the proxy's socket, for the end of a partition, or for its turn on a slow link. */
  #waiting: (Buffer | CloseSignal)[] = [];
  /** The signals that are in the proxy, in order. */
  readonly #signals: { readonly position: number; readonly signal: CloseSignal }[] = [];
  #toProxy: Socket | undefined;
  #condition = UNIMPAIRED;
  readonly #line: StreamDelayLine;
  #writtenBytes = 0;
  /** The bytes that have come out of the proxy. Some may still wait in the delay line. */
  #proxiedBytes = 0;
  #arrivedBytes = 0;

  constructor(receiver: StreamReceiver, random: Rng) {
    this.#receiver = receiver;
    this.#line = new StreamDelayLine(random, (bytes) => this.#deliver(bytes));
  }

  /** Whether everything that went into the proxy has come out of it, and out of the delay line. */
  get isDrained(): boolean {
    return this.#arrivedBytes === this.#writtenBytes;
  }

  /** Whether everything that was sent has arrived. */
  get isIdle(): boolean {
    return this.isDrained && this.#waiting.length === 0;
  }

  send(item: Buffer | CloseSignal): void {
    // An RST does not wait behind the send buffer.
    if (item === 'reset' && this.#condition.bytesPerMs !== undefined) this.discardWaiting();
    this.#waiting.push(item);
    this.#flush();
  }

  /** Sets the socket that carries this stream into the proxy. */
  attach(toProxy: Socket): void {
    this.#toProxy = toProxy;
    this.#flush();
  }

  setCondition(condition: StreamCondition): void {
    this.#condition = condition;
    this.#line.set(condition.lineDelay ?? {});
    this.#flush();
  }

  /** Discards what has not entered the proxy yet. */
  discardWaiting(): void {
    this.#waiting = [];
  }

  /** Takes the bytes that come out of the proxy. */
  receive(bytes: Buffer): void {
    this.#proxiedBytes += bytes.length;
    if (this.#condition.lineDelay) this.#line.receive(bytes);
    else this.#deliver(bytes);
    this.#flush();
  }

  /** Ends the timers of the delay line. */
  close(): void {
    this.#line.clear();
  }

  #deliver(bytes: Buffer): void {
    const start = this.#arrivedBytes;
    this.#arrivedBytes += bytes.length;
    let offset = 0;
    while (offset < bytes.length) {
      const next = this.#signals[0];
      const dataEnd = Math.min(bytes.length, next ? next.position - start : bytes.length);
      if (dataEnd > offset) {
        this.#receiver.onData(bytes.subarray(offset, dataEnd));
        offset = dataEnd;
      } else {
        this.#receiver.onSignal(this.#signals.shift()!.signal);
        offset += PLACEHOLDER.length;
      }
    }
    this.#receiver.onProgress();
  }

  #flush(): void {
    const { isHeld, proxyDelay, lineDelay, bytesPerMs = Infinity } = this.#condition;
    if (!this.#toProxy || isHeld) return;
    const pieceBytes = Math.ceil(bytesPerMs * PIECE_TIME_MS);
    const maxBytesInProxy = bytesPerMs * (proxyDelay + PIECE_TIME_MS);
    let taken = 0;
    while (taken < this.#waiting.length && this.#writtenBytes - this.#proxiedBytes <= maxBytesInProxy) {
      const item = this.#waiting[taken]!;
      if (typeof item === 'string') this.#signals.push({ position: this.#writtenBytes, signal: item });
      const bytes = typeof item === 'string' ? PLACEHOLDER : item;
      if (bytes.length > pieceBytes) this.#waiting[taken] = bytes.subarray(pieceBytes);
      else taken++;
      const piece = bytes.subarray(0, pieceBytes);
      this.#writtenBytes += piece.length;
      if (lineDelay) this.#line.expect(piece.length, bytesPerMs !== Infinity);
      this.#toProxy.write(piece);
    }
    this.#waiting.splice(0, taken);
  }
}
