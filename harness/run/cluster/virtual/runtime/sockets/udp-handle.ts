/** The handle below `dgram.Socket`, in place of libuv's. Node.js dictates the names of its methods. */
import { refuse } from '../refuse.ts';
import { type AddressFamily, findHostAt, type SocketAddress, toSocketAddress } from './addresses.ts';
import { SocketEndpoint } from './endpoint.ts';
import { toUvStatus, type UvStatus } from './status.ts';

/** The largest IPv4 packet, less the IP and UDP headers. */
const MAX_DATAGRAM_BYTES = 65_507;
/** Linux's `rmem_default` and `wmem_default`. */
const DEFAULT_BUFFER_BYTES = 212_992;
/** An estimate of the kernel's bookkeeping for each datagram, which counts against the receive buffer. */
const DATAGRAM_OVERHEAD_BYTES = 768;

/** A connected socket passes no destination. */
type SendArguments = [port: number, address: string, hasCallback: boolean] | [hasCallback: boolean];

export class UdpHandle {
  /** Set by `dgram.Socket`. */
  declare onmessage: (bytes: number, handle: UdpHandle, data: Buffer, sender: SocketAddress) => void;
  readonly #endpoint = new SocketEndpoint('UDP', () => this.#unbind?.());
  readonly #bufferBytes = { receive: DEFAULT_BUFFER_BYTES, send: DEFAULT_BUFFER_BYTES };
  #unbind: (() => void) | undefined;
  #peer: SocketAddress | undefined;
  #isReceiving = false;
  #waitingBytes = 0;

  constructor() {
    this.#endpoint.isListening = () => this.#unbind !== undefined && !this.#peer;
    this.#endpoint.isActive = () => this.#isReceiving;
  }

  bind(address: string, port: number): UvStatus {
    return this.#bind(address, 'IPv4', port);
  }

  bind6(address: string, port: number, flags?: number): UvStatus {
    return this.#bind(address, 'IPv6', port, flags);
  }

  #bind(address: string, family: AddressFamily, requestedPort: number, flags = 0): UvStatus {
    const endpoint = this.#endpoint;
    if (endpoint.isClosed) return toUvStatus('EBADF');
    const port = endpoint.bind(address, family, requestedPort, flags);
    this.#unbind = endpoint.host.bindDatagrams(port, (data, fromAddress, fromPort) => {
      if (this.#acceptsFrom(fromAddress, fromPort))
        this.#receive(data, toSocketAddress(fromAddress, family, fromPort));
    });
    return this.#unbind ? 0 : toUvStatus('EADDRINUSE');
  }

  #acceptsFrom(address: string, port: number): boolean {
    const peer = this.#peer;
    if (!peer) return true;
    return port === peer.port && address === findHostAt(this.#endpoint.owner.host, peer.address)?.address;
  }

  /** Datagrams wait while the process is blocked, and are dropped once they fill the receive buffer. */
  #receive(data: Buffer, sender: SocketAddress): void {
    if (this.#waitingBytes >= this.#bufferBytes.receive) return;
    const bytes = data.length + DATAGRAM_OVERHEAD_BYTES;
    this.#waitingBytes += bytes;
    this.#endpoint.post(() => {
      this.#waitingBytes -= bytes;
      if (this.#isReceiving) this.onmessage(data.length, this, data, sender);
    });
  }

  recvStart(): UvStatus {
    this.#isReceiving = true;
    return 0;
  }

  recvStop(): UvStatus {
    this.#isReceiving = false;
    return 0;
  }

  connect(address: string, port: number): UvStatus {
    return this.#connect({ address, family: 'IPv4', port });
  }

  connect6(address: string, port: number): UvStatus {
    return this.#connect({ address, family: 'IPv6', port });
  }

  #connect(peer: SocketAddress): UvStatus {
    this.#endpoint.route(peer.address, peer.port);
    this.#peer = peer;
    return 0;
  }

  disconnect(): UvStatus {
    this.#peer = undefined;
    return 0;
  }

  /** @returns the number of bytes plus 1, which tells `dgram` that the send is complete, or else an error */
  send(_request: object, chunks: Buffer[], _count: number, ...rest: SendArguments): number {
    return this.#send(chunks, rest);
  }

  send6(_request: object, chunks: Buffer[], _count: number, ...rest: SendArguments): number {
    return this.#send(chunks, rest);
  }

  #send(chunks: Buffer[], rest: SendArguments): number {
    const endpoint = this.#endpoint;
    endpoint.assertOwnerIsCurrent();
    const destination = rest.length === 3 ? { port: rest[0], address: rest[1] } : this.#peer;
    if (endpoint.isClosed || !endpoint.local) return toUvStatus('EBADF');
    if (!destination) return toUvStatus('EDESTADDRREQ');
    const data = Buffer.concat(chunks);
    if (data.length > MAX_DATAGRAM_BYTES) return toUvStatus('EMSGSIZE');
    const address = endpoint.route(destination.address, destination.port);
    endpoint.host.sendDatagram(endpoint.local.port, address, destination.port, data);
    return data.length + 1;
  }

  getsockname(result: object): UvStatus {
    const { local, hasFixedAddress, owner } = this.#endpoint;
    if (!local || !this.#unbind) return toUvStatus('EBADF');
    // Connecting chooses the source address of a socket that is bound to all addresses.
    const isChosen = this.#peer && !hasFixedAddress;
    Object.assign(result, isChosen ? toSocketAddress(owner.host.address, local.family, local.port) : local);
    return 0;
  }

  getpeername(result: object): UvStatus {
    Object.assign(result, this.#peer);
    return this.#peer ? 0 : toUvStatus('ENOTCONN');
  }

  /** Reads the size if `bytes` is 0, and otherwise sets it. Linux doubles the size that it is given. */
  bufferSize(bytes: number, isReceiveBuffer: boolean): number {
    const buffer = isReceiveBuffer ? 'receive' : 'send';
    if (bytes > 0) this.#bufferBytes[buffer] = 2 * bytes;
    return this.#bufferBytes[buffer];
  }

  getSendQueueSize(): number {
    return 0;
  }

  getSendQueueCount(): number {
    return 0;
  }

  getAsyncId(): number {
    return 0;
  }

  open(): never {
    return refuse('a socket by its file descriptor');
  }

  ref(): void {
    this.#endpoint.isReferenced = true;
  }

  unref(): void {
    this.#endpoint.isReferenced = false;
  }

  hasRef(): boolean {
    return this.#endpoint.isReferenced;
  }

  close(): void {
    this.#endpoint.release();
  }
}

/** These options change nothing between nodes. A send to a broadcast or multicast address is refused. */
const IGNORED_OPTIONS = ['setTTL', 'setBroadcast', 'setMulticastTTL', 'setMulticastLoopback'];
const MULTICAST_METHODS = [
  'setMulticastInterface',
  'addMembership',
  'dropMembership',
  'addSourceSpecificMembership',
  'dropSourceSpecificMembership',
];

for (const name of IGNORED_OPTIONS) Reflect.set(UdpHandle.prototype, name, () => 0);
for (const name of MULTICAST_METHODS)
  Reflect.set(UdpHandle.prototype, name, () => refuse(`UDP multicast (${name})`));
