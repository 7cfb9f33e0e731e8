/**
 * The handle below `net.Socket` and `net.Server`, in place of libuv's. It extends `JSStream`, a C++ stream
 * that JavaScript feeds, so TLS, HTTP/2 and the HTTP parser accept it. Node.js dictates the names of its
 * methods.
 */
import { Buffer } from 'node:buffer';
import type { TcpConnection } from '../../network/tcp.ts';
import { internalBinding, requireInternal } from '../internals.ts';
import { queueCloseCallbacks, queueIoCallback, queueNativeImmediate } from '../loop-phases.ts';
import type { SocketObserver } from '../process.ts';
import { refuse } from '../refuse.ts';
import { isOwnHostAlias, type SocketAddress, toSocketAddress } from './addresses.ts';
import { SocketEndpoint } from './endpoint.ts';
import { carriesHttp2Session, HTTP2_WRITE_COMPLETE } from './http2-writes.ts';
import { KeepAliveOptions } from './keepalive-options.ts';
import { describeSender, type PortPair, recordOwnDestination } from './loopback-senders.ts';
import { parseSocketAddress, readOptionalUint32, toInt32 } from './native-arguments.ts';
import { toUvStatus, type UvStatus } from './status.ts';

interface JsStream {
  readBuffer(data: Buffer): void;
  useUserBuffer(buffer: Uint8Array): UvStatus;
  emitEOF(): void;
  finishWrite(request: object, status: UvStatus): void;
  finishShutdown(request: object, status: UvStatus): void;
}

interface WriteRequest {
  oncomplete?(status: UvStatus): void;
  /** Null while the write is pending. */
  readonly writeStatus?: null;
}

/** A write that has to wait returns its request. */
type WriteOutcome = UvStatus | WriteRequest;

interface ConnectRequest {
  oncomplete(status: UvStatus, handle: object, request: object, readable: boolean, writable: boolean): void;
}

/** The array through which a handle tells `net` the outcome of a write, and the indices into it. */
interface StreamBinding {
  readonly streamBaseState: Int32Array;
  readonly kBytesWritten: number;
  readonly kLastWriteWasAsync: number;
  readonly kLastWriteErr: number;
}

const { JSStream } = internalBinding<{ JSStream: new () => JsStream }>('js_stream');
const { streamBaseState, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } =
  internalBinding<StreamBinding>('stream_wrap');
const { owner_symbol: socketKey } = internalBinding<{ owner_symbol: symbol }>('symbols');
const { ErrnoException } = requireInternal<{
  ErrnoException: new (status: UvStatus, syscall: string) => Error;
}>('internal/errors');
const { UV_TCP_REUSEPORT } = internalBinding<{ constants: { UV_TCP_REUSEPORT: number } }>(
  'tcp_wrap',
).constants;

/** The size of the buffer that libuv reads into. */
const MAX_READ_BYTES = 64 * 1024;
/** TCP keeps the two lowest bits of the type of service for explicit congestion notification. */
const ECN_MASK = 0b11;

export class TcpHandle extends JSStream {
  /** Set by `net.Server`. */
  declare onconnection: (status: UvStatus, client: TcpHandle) => void;
  readonly #endpoint = new SocketEndpoint('TCP', () => this.#release());
  #connection: TcpConnection | undefined;
  #observer: SocketObserver | undefined;
  #peer: SocketAddress | undefined;
  #stopListening: (() => void) | undefined;
  /** Connections that the host has accepted and the program has not. */
  readonly #backlog = new Set<TcpConnection>();
  #pendingConnect: ConnectRequest | undefined;
  #pendingWrite: ((status: UvStatus) => void) | undefined;
  readonly #keepAlive = new KeepAliveOptions();
  #hasNoDelay = false;
  #typeOfService = 0;
  #hasFixedPort = false;
  #reusesPort = false;
  /** The size of the buffer that the program has given in the option `onread`. */
  #userBufferBytes = Number.POSITIVE_INFINITY;
  /** Data that was taken from the connection, and did not fit into the program's buffer. */
  #unreadData: Buffer | undefined;
  #bytesWritten = 0;
  #isReading = false;
  #isPollPosted = false;
  /** A FIN that was taken from the connection together with the data before it. */
  #isFinPending = false;
  #hasReportedFin = false;

  constructor() {
    super();
    this.#endpoint.isListening = () => this.#stopListening !== undefined;
    this.#endpoint.isActive = () =>
      this.#isReading || Boolean(this.#stopListening ?? this.#pendingConnect ?? this.#pendingWrite);
  }

  /** libuv creates the socket when it binds or connects. */
  get #hasSocket(): boolean {
    return this.#endpoint.local !== undefined && !this.#endpoint.isClosed;
  }

  bind(address: unknown, port: unknown, flags?: unknown): UvStatus {
    return this.#bind(parseSocketAddress(address, 'IPv4', port), toInt32(flags) & UV_TCP_REUSEPORT);
  }

  bind6(address: unknown, port: unknown, flags?: unknown): UvStatus {
    return this.#bind(parseSocketAddress(address, 'IPv6', port), toInt32(flags));
  }

  #bind(requested: SocketAddress | undefined, flags: number): UvStatus {
    if (!requested) return toUvStatus('EINVAL');
    this.#endpoint.bind(requested, flags);
    this.#hasFixedPort = requested.port > 0;
    this.#reusesPort = (flags & UV_TCP_REUSEPORT) !== 0;
    return 0;
  }

  listen(): UvStatus {
    const endpoint = this.#endpoint;
    if (endpoint.isClosed || this.#stopListening) return 0;
    const port = endpoint.local?.port ?? endpoint.bind({ address: '0.0.0.0', family: 'IPv4', port: 0 });
    const enqueue = (connection: TcpConnection): void => {
      this.#backlog.add(connection);
      endpoint.post(() => this.#accept(connection));
    };
    this.#stopListening = endpoint.host.listen(port, enqueue, this.#reusesPort);
    return this.#stopListening ? 0 : toUvStatus('EADDRINUSE');
  }

  #accept(connection: TcpConnection): void {
    this.#backlog.delete(connection);
    const { host, local, hasFixedAddress } = this.#endpoint;
    const { family, port } = local!;
    const client = new TcpHandle();
    const ports: PortPair = { protocol: 'TCP', fromPort: connection.remotePort, toPort: port };
    const peer = describeSender(host, ports, connection.remoteAddress, family);
    const reached = isOwnHostAlias(peer.address)
      ? { ...peer, port }
      : toSocketAddress(host.address, family, port);
    client.#endpoint.local = hasFixedAddress ? local : reached;
    client.#attach(connection, peer);
    client.#observer?.onInput();
    this.onconnection(0, client);
  }

  connect(request: ConnectRequest, address: unknown, port: unknown): UvStatus {
    return this.#connect(request, parseSocketAddress(address, 'IPv4', port));
  }

  connect6(request: ConnectRequest, address: unknown, port: unknown): UvStatus {
    return this.#connect(request, parseSocketAddress(address, 'IPv6', port));
  }

  #connect(request: ConnectRequest, peer: SocketAddress | undefined): UvStatus {
    if (!peer) return toUvStatus('EINVAL');
    const { address, family, port } = peer;
    const endpoint = this.#endpoint;
    if (endpoint.isClosed) return toUvStatus('ECANCELED');
    if (this.#connection) return toUvStatus(this.#pendingConnect ? 'EALREADY' : 'EISCONN');
    if (this.#hasFixedPort) endpoint.refuse('the option localPort of a TCP connection');
    const { host } = endpoint;
    const connection = host.connect(endpoint.route(address, port), port);
    if (connection.remoteAddress === host.address)
      recordOwnDestination(host, { protocol: 'TCP', fromPort: connection.localPort, toPort: port }, address);
    const source = toSocketAddress(host.address, family, connection.localPort);
    endpoint.local = isOwnHostAlias(address) ? { ...source, address } : source;
    this.#pendingConnect = request;
    this.#attach(connection, peer);
    endpoint.owner.reportConnect();
    return 0;
  }

  #attach(connection: TcpConnection, peer: SocketAddress): void {
    this.#connection = connection;
    this.#peer = peer;
    this.#observer = this.#endpoint.owner.observer?.watchConnection(connection);
    connection.onChange = () => {
      this.#observer?.onChange();
      this.#postPoll();
    };
    connection.setNoDelay(this.#hasNoDelay);
    connection.setKeepAlive(this.#keepAlive.current);
  }

  #postPoll(): void {
    if (this.#isPollPosted) return;
    this.#isPollPosted = true;
    this.#endpoint.post(() => {
      this.#isPollPosted = false;
      this.#poll(this.#connection!);
    });
  }

  /**
   * Reports one event, in libuv's order. The next one waits until the program's ticks and promises have run.
   */
  #poll(connection: TcpConnection): void {
    const deliver = this.#findNextEvent(connection);
    if (!deliver) return;
    this.#observer?.onInput();
    try {
      deliver();
    } finally {
      if (!this.#endpoint.isClosed && this.#findNextEvent(connection)) this.#postPoll();
    }
  }

  #findNextEvent(connection: TcpConnection): (() => void) | undefined {
    const { error } = connection;
    if (this.#pendingConnect) {
      if (connection.isEstablished) return () => this.#completeConnect(0);
      return error && (() => this.#completeConnect(toUvStatus(error)));
    }
    if (this.#pendingWrite && !error && connection.excessBytes === 0) return () => this.#completeWrite(0);
    const hasInput = connection.hasInput || this.#isFinPending || this.#unreadData !== undefined;
    if (this.#isReading && hasInput) return () => this.#read(connection);
    if (this.#isReading && error) return () => this.#failRead(toUvStatus(error));
    if (this.#pendingWrite && error) return () => this.#completeWrite(this.#getWriteStatus());
    return undefined;
  }

  #completeConnect(status: UvStatus): void {
    const request = this.#pendingConnect;
    this.#pendingConnect = undefined;
    request?.oncomplete(status, this, request, status === 0, status === 0);
  }

  #completeWrite(status: UvStatus): void {
    const complete = this.#pendingWrite;
    this.#pendingWrite = undefined;
    complete?.(status);
  }

  /** Delivers the waiting data as one chunk, as a read from the kernel does, or else the FIN. */
  #read(connection: TcpConnection): void {
    const chunks = this.#unreadData ? [this.#unreadData] : [];
    let bytes = this.#unreadData?.length ?? 0;
    while (!this.#isFinPending && bytes < Math.min(MAX_READ_BYTES, this.#userBufferBytes)) {
      const input = connection.read();
      if (input === undefined) break;
      if (input === 'fin') {
        this.#isFinPending = true;
      } else {
        chunks.push(input);
        bytes += input.length;
      }
    }
    if (bytes > 0) {
      this.#deliver(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks));
    } else if (this.#isFinPending) {
      this.#isFinPending = false;
      this.#isReading = false;
      this.#hasReportedFin = true;
      this.emitEOF();
    }
  }

  /** Fills the program's own buffer only once, so that it can pause before the rest. */
  #deliver(data: Buffer): void {
    const bytes = Math.min(data.length, this.#userBufferBytes);
    this.#unreadData = bytes < data.length ? data.subarray(bytes) : undefined;
    this.#observer?.onRead(bytes);
    this.readBuffer(this.#unreadData ? data.subarray(0, bytes) : data);
  }

  override useUserBuffer(buffer: Uint8Array): UvStatus {
    this.#userBufferBytes = Math.max(1, buffer.length);
    return super.useUserBuffer(buffer);
  }

  /** `JSStream` cannot emit an error, so this does what `net` does when a read fails. */
  #failRead(status: UvStatus): void {
    this.#isReading = false;
    const socket = Reflect.get(this, socketKey) as { destroy(error: Error): void };
    socket.destroy(new ErrnoException(status, 'read'));
  }

  onreadstart(): UvStatus {
    if (this.#hasReportedFin) return 0;
    this.#isReading = true;
    if (this.#connection && this.#findNextEvent(this.#connection)) this.#postPoll();
    return 0;
  }

  onreadstop(): UvStatus {
    this.#isReading = false;
    return 0;
  }

  #getWriteStatus(): UvStatus {
    if (!this.#connection || this.#endpoint.isClosed) return toUvStatus('EBADF');
    const { error } = this.#connection;
    // Linux reports a reset that follows the peer's FIN as a broken pipe.
    return toUvStatus(error === 'ECONNRESET' && this.#hasReportedFin ? 'EPIPE' : error);
  }

  /** Calls `complete` only if the data does not fit into the send buffer. */
  #write(data: Uint8Array, complete: (status: UvStatus) => void): UvStatus {
    this.#endpoint.assertOwnerIsCurrent();
    const status = this.#getWriteStatus();
    if (status !== 0) return status;
    const connection = this.#connection!;
    this.#observer?.onWrite(data);
    connection.write(data);
    this.#bytesWritten += data.length;
    if (connection.excessBytes > 0) this.#pendingWrite = complete;
    streamBaseState[kBytesWritten] = data.length;
    streamBaseState[kLastWriteWasAsync] = this.#pendingWrite ? 1 : 0;
    return 0;
  }

  #writeForSocket(data: Uint8Array): WriteOutcome {
    const request: WriteRequest = { writeStatus: null };
    const status = this.#write(data, (final) => request.oncomplete?.(final));
    if (status !== 0 || !this.#pendingWrite) return status;
    streamBaseState[kLastWriteErr] = 0;
    return request;
  }

  writeBuffer(_request: null, data: Uint8Array): WriteOutcome {
    return this.#writeForSocket(data);
  }

  writeUtf8String(_request: null, text: string): WriteOutcome {
    return this.#writeForSocket(Buffer.from(text, 'utf8'));
  }

  writeLatin1String(_request: null, text: string): WriteOutcome {
    return this.#writeForSocket(Buffer.from(text, 'latin1'));
  }

  writeAsciiString(_request: null, text: string): WriteOutcome {
    return this.#writeForSocket(Buffer.from(text, 'ascii'));
  }

  writeUcs2String(_request: null, text: string): WriteOutcome {
    return this.#writeForSocket(Buffer.from(text, 'ucs2'));
  }

  /** @param entries buffers if `areAllBuffers`, and otherwise each chunk followed by its encoding */
  writev(_request: null, entries: (Buffer | string)[], areAllBuffers: boolean): WriteOutcome {
    const buffers: Buffer[] = [];
    for (let index = 0; index < entries.length; index += areAllBuffers ? 1 : 2) {
      const chunk = entries[index]!;
      buffers.push(
        typeof chunk === 'string' ? Buffer.from(chunk, entries[index + 1] as BufferEncoding) : chunk,
      );
    }
    return this.#writeForSocket(Buffer.concat(buffers));
  }

  /** The way in which TLS and HTTP/2 write. */
  onwrite(request: object, chunks: Buffer[]): UvStatus {
    const complete = (status: UvStatus) => this.finishWrite(request, status);
    const status = this.#write(Buffer.concat(chunks), complete);
    if (status !== 0 || this.#pendingWrite) return status;
    if (carriesHttp2Session(this)) return HTTP2_WRITE_COMPLETE;
    // On a real socket too, TLS learns in a native immediate that such a write is complete.
    queueNativeImmediate(this.#endpoint.owner, () => complete(0));
    return 0;
  }

  onshutdown(request: object): UvStatus {
    if (!this.#connection || this.#endpoint.isClosed) return toUvStatus('ENOTCONN');
    this.#observer?.onShutdown();
    this.#connection.shutdown();
    queueIoCallback(this.#endpoint.owner, () => this.finishShutdown(request, 0));
    return 0;
  }

  get bytesWritten(): number {
    return this.#bytesWritten;
  }

  /** `socket.setTimeout` does not fire while this number shrinks. */
  get writeQueueSize(): number {
    return this.#connection?.excessBytes ?? 0;
  }

  setNoDelay(isOn: unknown): UvStatus {
    this.#hasNoDelay = isOn === true;
    if (this.#hasSocket) this.#connection?.setNoDelay(this.#hasNoDelay);
    return 0;
  }

  /** The times are in seconds. */
  setKeepAlive(isOn: unknown, idle: unknown, interval?: unknown, count?: unknown): UvStatus {
    const options = this.#keepAlive;
    if (!this.#hasSocket) {
      options.setBeforeOpening(toInt32(isOn) !== 0);
      return 0;
    }
    const status = options.set(
      toInt32(isOn) !== 0,
      toInt32(idle),
      readOptionalUint32(interval),
      readOptionalUint32(count),
    );
    this.#connection?.setKeepAlive(options.current);
    return status;
  }

  /** The network treats all types of service alike. */
  setTypeOfService(typeOfService: unknown): UvStatus {
    if (!this.#hasSocket) return toUvStatus('EBADF');
    this.#typeOfService = toInt32(typeOfService) & ~ECN_MASK;
    return 0;
  }

  getTypeOfService(): number {
    return this.#hasSocket ? this.#typeOfService : toUvStatus('EBADF');
  }

  /** A turn takes no virtual time, so a write cannot block. */
  setBlocking(): UvStatus {
    return 0;
  }

  getsockname(result: object): UvStatus {
    Object.assign(result, this.#endpoint.local);
    return this.#endpoint.local ? 0 : toUvStatus('EBADF');
  }

  getpeername(result: object): UvStatus {
    if (!this.#peer || this.#pendingConnect) return toUvStatus('ENOTCONN');
    Object.assign(result, this.#peer);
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

  isClosing(): boolean {
    return this.#endpoint.isClosed;
  }

  reset(onClosed?: () => void): UvStatus {
    this.#observer?.onClose('reset');
    if (!this.#endpoint.isClosed) this.#connection?.reset();
    this.close(onClosed);
    return 0;
  }

  close(onClosed?: () => void): void {
    this.#endpoint.release();
    queueCloseCallbacks(this.#endpoint.owner, [
      () => this.#completeConnect(toUvStatus('ECANCELED')),
      () => this.#completeWrite(toUvStatus('ECANCELED')),
      () => onClosed?.(),
    ]);
  }

  #release(): void {
    this.#stopListening?.();
    for (const connection of this.#backlog) connection.reset();
    this.#observer?.onClose('close');
    this.#connection?.close();
  }
}
