/** The handle below `dgram.Socket`, in place of libuv's. Node.js dictates the names of its methods. */
import type { PortSharing } from '../../network/udp-ports.ts';
import { internalBinding } from '../internals.ts';
import { refuse } from '../refuse.ts';
import { type AddressFamily, type SocketAddress, toSocketAddress } from './addresses.ts';
import { DatagramQueue } from './datagram-queue.ts';
import { SocketEndpoint } from './endpoint.ts';
import { describeSender, type PortPair, recordOwnDestination } from './loopback-senders.ts';
import { parseSocketAddress, toInt32 } from './native-arguments.ts';
import { describeUvError, toUvStatus, type UvStatus } from './status.ts';

/** The largest IPv4 packet, less the IP and UDP headers. */
const MAX_DATAGRAM_BYTES = 65_507;
/** Linux's `rmem_default` and `wmem_default`. */
const DEFAULT_BUFFER_BYTES = 212_992;
/** Linux's `rmem_max` and `wmem_max`, which limit what a program can ask for. */
const MAX_REQUESTED_BUFFER_BYTES = 4_194_304;
/** Linux's `SOCK_MIN_RCVBUF` and `SOCK_MIN_SNDBUF`. */
const MIN_BUFFER_BYTES = { receive: 2304, send: 4608 };
const MAX_TTL = 255;

const { UV_UDP_REUSEADDR, UV_UDP_REUSEPORT } = internalBinding<{
  constants: { UV_UDP_REUSEADDR: number; UV_UDP_REUSEPORT: number };
}>('udp_wrap').constants;

/** A connected socket passes no destination. */
type SendArguments = [port: unknown, address: unknown, hasCallback: boolean] | [hasCallback: boolean];

interface UdpPeer {
  /** The address as the program named it. */
  readonly named: SocketAddress;
  /** The address on the virtual network. */
  readonly routed: { readonly address: string; readonly port: number };
}

export class UdpHandle {
  /** Set by `dgram.Socket`. A negative `bytes` is an error. */
  declare onmessage: (bytes: number, handle: UdpHandle, data?: Buffer, sender?: SocketAddress) => void;
  readonly #endpoint = new SocketEndpoint('UDP', () => this.#unbind?.());
  readonly #bufferBytes = { receive: DEFAULT_BUFFER_BYTES, send: DEFAULT_BUFFER_BYTES };
  readonly #input = new DatagramQueue(this.#endpoint, (data, sender) => {
    if (this.#isReceiving) this.onmessage(data.length, this, data, sender);
  });
  #unbind: (() => void) | undefined;
  #peer: UdpPeer | undefined;
  #isReceiving = false;
  /** Whether a refusal by the peer's host waits for the next read or send, which then fails. */
  #isRefusalPending = false;

  constructor() {
    this.#endpoint.isListening = () => this.#unbind !== undefined && !this.#peer;
    this.#endpoint.isActive = () => this.#isReceiving;
  }

  /** libuv creates the socket when it binds, and options fail until then. */
  get #hasSocket(): boolean {
    return this.#endpoint.local !== undefined && !this.#endpoint.isClosed;
  }

  bind(address: unknown, port: unknown, flags?: unknown): UvStatus {
    return this.#bind(parseSocketAddress(address, 'IPv4', port), toInt32(flags));
  }

  bind6(address: unknown, port: unknown, flags?: unknown): UvStatus {
    return this.#bind(parseSocketAddress(address, 'IPv6', port), toInt32(flags));
  }

  #bind(requested: SocketAddress | undefined, flags: number): UvStatus {
    const endpoint = this.#endpoint;
    if (endpoint.isClosed) return toUvStatus('EBADF');
    if (!requested) return toUvStatus('EINVAL');
    const { host } = endpoint;
    const toPort = endpoint.bind(requested, flags);
    this.#unbind = host.bindDatagrams(toPort, {
      sharing: readPortSharing(flags),
      getPeer: () => this.#peer?.routed,
      receive: (data, address, fromPort) => {
        const ports: PortPair = { protocol: 'UDP', fromPort, toPort };
        this.#input.add(
          data,
          describeSender(host, ports, address, requested.family),
          this.#bufferBytes.receive,
        );
      },
      receiveRefusal: () => this.#receiveRefusal(),
    });
    return this.#unbind ? 0 : toUvStatus('EADDRINUSE');
  }

  #receiveRefusal(): void {
    this.#isRefusalPending = true;
    this.#endpoint.post(() => {
      if (this.#isReceiving && this.#takeRefusal()) this.onmessage(toUvStatus('ECONNREFUSED'), this);
    });
  }

  #takeRefusal(): boolean {
    const wasPending = this.#isRefusalPending;
    this.#isRefusalPending = false;
    return wasPending;
  }

  recvStart(): UvStatus {
    this.#isReceiving = true;
    return 0;
  }

  recvStop(): UvStatus {
    this.#isReceiving = false;
    return 0;
  }

  connect(address: unknown, port: unknown): UvStatus {
    return this.#connect(parseSocketAddress(address, 'IPv4', port));
  }

  connect6(address: unknown, port: unknown): UvStatus {
    return this.#connect(parseSocketAddress(address, 'IPv6', port));
  }

  #connect(named: SocketAddress | undefined): UvStatus {
    if (!named) return toUvStatus('EINVAL');
    const { address, port } = named;
    this.#peer = { named, routed: { address: this.#endpoint.route(address, port), port } };
    return 0;
  }

  disconnect(): UvStatus {
    this.#peer = undefined;
    return 0;
  }

  /** @returns the number of bytes plus 1, which tells `dgram` that the send is complete, or else an error */
  send(_request: object, chunks: ArrayBufferView[], _count: number, ...rest: SendArguments): number {
    return this.#send(chunks, 'IPv4', rest);
  }

  send6(_request: object, chunks: ArrayBufferView[], _count: number, ...rest: SendArguments): number {
    return this.#send(chunks, 'IPv6', rest);
  }

  #send(chunks: ArrayBufferView[], family: AddressFamily, rest: SendArguments): number {
    const endpoint = this.#endpoint;
    endpoint.assertOwnerIsCurrent();
    if (endpoint.isClosed || !endpoint.local) return toUvStatus('EBADF');
    const hasDestination = rest.length === 3;
    const destination = hasDestination ? parseSocketAddress(rest[1], family, rest[0]) : this.#peer?.named;
    if (!destination) return toUvStatus(hasDestination ? 'EINVAL' : 'EDESTADDRREQ');
    const data = Buffer.concat(chunks.map(toBytes));
    if (data.length > MAX_DATAGRAM_BYTES) return toUvStatus('EMSGSIZE');
    if (this.#takeRefusal()) return toUvStatus('ECONNREFUSED');
    const address = endpoint.route(destination.address, destination.port);
    const { host } = endpoint;
    const ports: PortPair = { protocol: 'UDP', fromPort: endpoint.local.port, toPort: destination.port };
    if (address === host.address) recordOwnDestination(host, ports, destination.address);
    host.sendDatagram(ports.fromPort, address, ports.toPort, data);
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
    Object.assign(result, this.#peer?.named);
    return this.#peer ? 0 : toUvStatus('ENOTCONN');
  }

  /**
   * Reads the size if `bytes` is 0, and otherwise sets it. Linux doubles the size that it is given.
   * @returns undefined on an error, which is then described in `errorContext`
   */
  bufferSize(bytes: number, isReceiveBuffer: boolean, errorContext: object): number | undefined {
    const isInt32 = bytes === toInt32(bytes);
    if (!isInt32 || !this.#hasSocket) {
      const syscall = isReceiveBuffer ? 'uv_recv_buffer_size' : 'uv_send_buffer_size';
      Object.assign(errorContext, describeUvError(isInt32 ? 'EBADF' : 'EINVAL', syscall));
      return undefined;
    }
    const buffer = isReceiveBuffer ? 'receive' : 'send';
    if (bytes > 0)
      this.#bufferBytes[buffer] = Math.max(
        MIN_BUFFER_BYTES[buffer],
        2 * Math.min(bytes, MAX_REQUESTED_BUFFER_BYTES),
      );
    return this.#bufferBytes[buffer];
  }

  setTTL(ttl: unknown): UvStatus {
    return this.#checkOption(toInt32(ttl) >= 1 && toInt32(ttl) <= MAX_TTL);
  }

  setMulticastTTL(ttl: unknown): UvStatus {
    return this.#checkOption(toInt32(ttl) >= 0 && toInt32(ttl) <= MAX_TTL);
  }

  setMulticastLoopback(): UvStatus {
    return this.#checkOption(true);
  }

  setBroadcast(): UvStatus {
    return this.#checkOption(true);
  }

  /** The options change nothing between nodes. A send to a broadcast or multicast address is refused. */
  #checkOption(isValid: boolean): UvStatus {
    if (!isValid) return toUvStatus('EINVAL');
    return this.#hasSocket ? 0 : toUvStatus('EBADF');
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

/** `dgram` passes on any typed array or `DataView` that is part of a list. */
function toBytes(view: ArrayBufferView): Uint8Array {
  return view instanceof Uint8Array ? view : new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
}

function readPortSharing(flags: number): PortSharing {
  if (flags & UV_UDP_REUSEPORT) return 'reuse-port';
  return flags & UV_UDP_REUSEADDR ? 'reuse-address' : 'exclusive';
}

const MULTICAST_METHODS = [
  'setMulticastInterface',
  'addMembership',
  'dropMembership',
  'addSourceSpecificMembership',
  'dropSourceSpecificMembership',
];

for (const name of MULTICAST_METHODS)
  Reflect.set(UdpHandle.prototype, name, () => refuse(`UDP multicast (${name})`));
