/** The receive buffer of a UDP socket, which libuv empties in batches. */
import type { SocketAddress } from './addresses.ts';
import type { SocketEndpoint } from './endpoint.ts';

/** An estimate of the kernel's bookkeeping for each datagram, which counts against the receive buffer. */
const DATAGRAM_OVERHEAD_BYTES = 768;
/** The limit in `uv__udp_recvmsg`. Timers and immediates run before libuv reads more. */
const MAX_DATAGRAMS_PER_TURN = 32;

type DatagramReader = (data: Buffer, sender: SocketAddress) => void;

export class DatagramQueue {
  readonly #endpoint: SocketEndpoint;
  readonly #reader: DatagramReader;
  readonly #waiting: { readonly data: Buffer; readonly sender: SocketAddress }[] = [];
  #waitingBytes = 0;
  /** The reads of the present batch that have not run yet. */
  #postedReads = 0;

  constructor(endpoint: SocketEndpoint, reader: DatagramReader) {
    this.#endpoint = endpoint;
    this.#reader = reader;
  }

  /** Datagrams wait while the process is blocked, and are dropped once they fill the buffer. */
  add(data: Buffer, sender: SocketAddress, bufferBytes: number): void {
    if (this.#waitingBytes >= bufferBytes) return;
    this.#waitingBytes += data.length + DATAGRAM_OVERHEAD_BYTES;
    this.#waiting.push({ data, sender });
    this.#postReads();
  }

  #postReads(): void {
    const batchSize = Math.min(this.#waiting.length, MAX_DATAGRAMS_PER_TURN);
    for (; this.#postedReads < batchSize; this.#postedReads++) this.#endpoint.post(() => this.#read());
  }

  #read(): void {
    const { data, sender } = this.#waiting.shift()!;
    this.#waitingBytes -= data.length + DATAGRAM_OVERHEAD_BYTES;
    if (--this.#postedReads === 0) this.#postReads();
    const probe = this.#endpoint.owner.observer?.probe;
    probe?.beginCallback({ kind: 'input', ports: [] });
    probe?.record({ kind: 'read', bytes: data.length });
    this.#reader(data, sender);
  }
}
