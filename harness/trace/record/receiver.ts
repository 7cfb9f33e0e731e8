/** Receives heartbeats over UDP and TCP: one per datagram or line, as `peer seq sent_ms`. */
import { createSocket } from 'node:dgram';
import { createServer, isIPv6, type Socket } from 'node:net';
import type { Ms } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';

/** Requested socket buffer in bytes, for datagrams that arrive while this process is busy. The kernel may grant less. */
const RECEIVE_BUFFER = 1 << 22;
const MAX_CONNECTIONS = 4096;
const HTTP_REQUEST = /^[A-Z]+ \S+ HTTP\/\d/;

export interface ListeningPorts {
  readonly host: string;
  /** 0 means any free port. */
  readonly udp?: number | undefined;
  readonly tcp?: number | undefined;
}

export interface Receiver {
  /** Addresses it listens on, such as `udp 127.0.0.1:7700`. */
  readonly places: readonly string[];
  /** For those that can end by themselves. */
  readonly ended?: Promise<void>;
  close(): void;
}

/** Gets a datagram or line, the sender's address, and the arrival time. */
export type OnHeartbeat = (bytes: Uint8Array, source: string, at: Ms) => void;

export async function listen(
  ports: ListeningPorts,
  now: () => Ms,
  onHeartbeat: OnHeartbeat,
): Promise<Receiver> {
  const open: Receiver[] = [];
  const close = (): void => open.forEach((receiver) => receiver.close());
  try {
    if (ports.udp !== undefined) open.push(await listenUdp(ports.host, ports.udp, now, onHeartbeat));
    if (ports.tcp !== undefined) open.push(await listenTcp(ports.host, ports.tcp, now, onHeartbeat));
  } catch (error) {
    close();
    throw error;
  }
  return { places: open.flatMap(({ places }) => places), close };
}

function listenUdp(host: string, port: number, now: () => Ms, onHeartbeat: OnHeartbeat): Promise<Receiver> {
  const socket = createSocket({ type: isIPv6(host) ? 'udp6' : 'udp4', recvBufferSize: RECEIVE_BUFFER });
  socket.on('message', (bytes, { address, port: from }) => {
    // read the clock before any other work
    const at = now();
    onHeartbeat(bytes, formatAddress(address, from), at);
  });
  return new Promise((resolve, reject) => {
    socket.once('error', (error) => reject(listenError(error, '--udp', host, port)));
    socket.bind(port, host, () => {
      const { port: bound } = socket.address();
      // a datagram that fails to arrive counts as lost
      socket.on('error', () => undefined);
      resolve({ places: [`udp ${formatAddress(host, bound)}`], close: () => socket.close() });
    });
  });
}

function listenTcp(host: string, port: number, now: () => Ms, onHeartbeat: OnHeartbeat): Promise<Receiver> {
  const open = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    open.add(socket);
    const source = formatAddress(socket.remoteAddress ?? 'unknown', socket.remotePort ?? 0);
    const lines = new Lines();
    // an HTTP request is one message: `Content-Length: 17` is no heartbeat
    let isHttp: boolean | undefined;
    socket.on('data', (chunk) => {
      const at = now();
      for (const line of lines.push(chunk)) {
        if (!isHttp) onHeartbeat(line, source, at);
        isHttp ??= HTTP_REQUEST.test(line.toString('latin1'));
      }
    });
    // a closed connection says nothing about the sender: only heartbeats do
    socket.on('error', () => undefined);
    socket.on('close', () => open.delete(socket));
  });
  server.maxConnections = MAX_CONNECTIONS;
  const close = (): void => {
    server.close();
    for (const socket of open) socket.destroy();
  };
  return new Promise((resolve, reject) => {
    server.once('error', (error) => reject(listenError(error, '--tcp', host, port)));
    server.listen({ port, host }, () => {
      const { port: bound } = server.address() as { port: number };
      server.on('error', () => undefined);
      resolve({ places: [`tcp ${formatAddress(host, bound)}`], close });
    });
  });
}

export function formatAddress(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** The host of what `formatAddress` returns. */
export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[(.*)\]$/, '$1');
}

/** Why a port cannot be opened, for the user who named it with these flags. */
export function listenError(
  error: NodeJS.ErrnoException,
  flag: string,
  host: string,
  port: number,
  hostFlag = '--host',
): FlatlineError {
  const { code, message } = error;
  if (code === 'EADDRINUSE') {
    return new FlatlineError('network-unavailable', `port ${port} is in use`, {
      where: `flag ${flag}`,
      fix: 'stop the program that uses it, or choose another port',
      cause: error,
    });
  }
  if (code === 'EACCES') {
    return new FlatlineError('network-unavailable', `permission denied for port ${port}`, {
      where: `flag ${flag}`,
      fix: 'choose a port above 1023',
      cause: error,
    });
  }
  return new FlatlineError('network-unavailable', `cannot listen on ${host}: ${message}`, {
    where: `flag ${hostFlag}`,
    fix: 'use an address of this machine',
    cause: error,
  });
}

/** What a heartbeat says about itself. All fields are optional. */
export interface HeartbeatFields {
  readonly peer?: string;
  readonly seq?: number;
  /** On the sender's clock. */
  readonly sentAt?: Ms;
  /** The text is not of the form `peer seq sent_ms`. */
  readonly malformed?: true;
}

/** Longer lines are truncated. Every valid heartbeat is shorter. */
export const MAX_LINE_BYTES = 65_536;
/** 285 years. Beyond, a number cannot represent microseconds. */
const MAX_MS = 2 ** 43;
const MAX_SEQ = 2 ** 32 - 1;
/** Bytes that are no text become U+FFFD. */
const PEER = /^(?!.*\ufffd)[\p{L}\p{M}\p{N}\p{So}\p{Emoji_Modifier}\p{Join_Control}_.:@/[\]%-]{1,64}$/u;
/** For messages. */
export const PEER_FORM = 'a name of at most 64 letters, digits and _ . : @ / [ ] % -';
const SEQ = /^\d{1,10}$/;
const TIME = /^\d{1,13}(?:\.\d{1,9})?$/;

export function isPeerName(text: string): boolean {
  return PEER.test(text);
}

/** Accepts any bytes: a malformed heartbeat still shows that its sender is alive. */
export function parseHeartbeat(bytes: Uint8Array): HeartbeatFields {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8').trim();
  if (text === '') return {};
  const [peer, seq, sentAt, ...more] = text.split(/[ \t]+/, 4) as [string, string?, string?];
  const fields: HeartbeatFields = {
    peer,
    ...(seq !== undefined && { seq: SEQ.test(seq) ? Number(seq) : Number.NaN }),
    ...(sentAt !== undefined && { sentAt: TIME.test(sentAt) ? Number(sentAt) : Number.NaN }),
  };
  // comparisons with NaN are false
  const valid =
    isPeerName(peer) && (fields.seq ?? 0) <= MAX_SEQ && (fields.sentAt ?? 0) <= MAX_MS && more.length === 0;
  return valid ? fields : { malformed: true };
}

/** Splits the data of a connection into lines. Text after the last line feed waits for more. */
export class Lines {
  #rest: Buffer = Buffer.alloc(0);

  push(chunk: Buffer): Buffer[] {
    const lines: Buffer[] = [];
    let from = 0;
    for (let end = chunk.indexOf(10); end >= 0; end = chunk.indexOf(10, from)) {
      lines.push(this.#append(chunk.subarray(from, end)));
      this.#rest = Buffer.alloc(0);
      from = end + 1;
    }
    this.#rest = this.#append(chunk.subarray(from));
    return lines;
  }

  #append(more: Buffer): Buffer {
    if (this.#rest.length === MAX_LINE_BYTES) return this.#rest;
    if (this.#rest.length === 0) return Buffer.from(more.subarray(0, MAX_LINE_BYTES));
    return Buffer.concat([this.#rest, more.subarray(0, MAX_LINE_BYTES - this.#rest.length)]);
  }
}
