/** The bytes of a TCP stream that the peer has not acknowledged. */
import { Buffer } from 'node:buffer';

const NO_BYTES: Buffer = Buffer.alloc(0);

/** Never overwrites a byte, so packets can refer to its memory. All positions are sequence numbers. */
export class SendBuffer {
  #memory = NO_BYTES;
  /** The position of the first byte of `#memory`. */
  #origin = 0;
  #start = 0;
  #end = 0;

  get end(): number {
    return this.#end;
  }

  get size(): number {
    return this.#end - this.#start;
  }

  append(data: Uint8Array): void {
    if (this.#end - this.#origin + data.length > this.#memory.length) {
      const memory = Buffer.allocUnsafe(2 * this.size + data.length);
      if (this.size > 0) memory.set(this.view(this.#start, this.size));
      this.#memory = memory;
      this.#origin = this.#start;
    }
    this.#memory.set(data, this.#end - this.#origin);
    this.#end += data.length;
  }

  view(position: number, bytes: number): Buffer {
    return this.#memory.subarray(position - this.#origin, position - this.#origin + bytes);
  }

  discardBefore(position: number): void {
    this.#start = Math.min(position, this.#end);
    if (this.size > 0) return;
    this.#memory = NO_BYTES;
    this.#origin = this.#start;
  }

  /** Discards the newest bytes, which must not have been sent. */
  discardLast(bytes: number): void {
    this.#end -= bytes;
  }
}
