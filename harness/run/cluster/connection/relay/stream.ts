/**
 * One direction of a relayed connection, on its way through Toxiproxy. Toxiproxy turns an RST into a FIN, and
 * closes both directions on a FIN. So each of them travels as a placeholder byte, which is delayed like the data
 * before it, and whose meaning is looked up by its position.
 */
import type { Socket } from 'node:net';

export type CloseSignal = 'fin' | 'reset';

const PLACEHOLDER = Buffer.alloc(1);

interface StreamReceiver {
  onData(data: Buffer): void;
  onSignal(signal: CloseSignal): void;
}

export class RelayedStream {
  readonly #receiver: StreamReceiver;
  /** What waits for the proxy's socket, or for the end of a partition. */
  #waiting: (Buffer | CloseSignal)[] = [];
  /** The signals that are in the proxy, in order. */
  readonly #signals: { readonly position: number; readonly signal: CloseSignal }[] = [];
  #toProxy: Socket | undefined;
  #isHeld = false;
  #writtenBytes = 0;
  #arrivedBytes = 0;

  constructor(receiver: StreamReceiver) {
    this.#receiver = receiver;
  }

  /** Whether everything that went into the proxy has come out of it. */
  get isDrained(): boolean {
    return this.#arrivedBytes === this.#writtenBytes;
  }

  send(item: Buffer | CloseSignal): void {
    this.#waiting.push(item);
    this.#flush();
  }

  /** Sets the socket that carries this stream into the proxy. */
  attach(toProxy: Socket): void {
    this.#toProxy = toProxy;
    this.#flush();
  }

  /** A held stream keeps what is sent from now on. What is already under way still arrives. */
  setHeld(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#flush();
  }

  /** Discards what has not entered the proxy yet. */
  discardWaiting(): void {
    this.#waiting = [];
  }

  /** Takes the bytes that come out of the proxy. */
  receive(bytes: Buffer): void {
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
  }

  #flush(): void {
    if (!this.#toProxy || this.#isHeld) return;
    for (const item of this.#waiting.splice(0)) {
      const isSignal = typeof item === 'string';
      if (isSignal) this.#signals.push({ position: this.#writtenBytes, signal: item });
      const bytes = isSignal ? PLACEHOLDER : item;
      this.#writtenBytes += bytes.length;
      this.#toProxy.write(bytes);
    }
  }
}
