/** Shows an observer the sockets of an end, and their bytes without TLS. */
import { Buffer } from 'node:buffer';
import { subscribe } from 'node:diagnostics_channel';
import type { Server, Socket } from 'node:net';
import type { ConnectionRole } from '../../../base/watching.ts';

/** Calls `watch` once for each socket that a client opens, or that a server accepts. */
export function watchSockets(role: ConnectionRole, watch: (socket: Socket) => void): void {
  const known = new WeakSet<Server | Socket>();
  const watchOnce = (socket: Socket): void => {
    if (known.has(socket)) return;
    known.add(socket);
    watch(socket);
  };
  subscribe(`net.${role}.socket`, (message) => {
    const { socket } = message as { socket: Socket & { server?: Server } };
    watchOnce(socket);
    const { server } = socket;
    if (!server || known.has(server)) return;
    known.add(server);
    server.prependListener('secureConnection', watchOnce);
  });
}

export function tapWrites(socket: Socket, read: (bytes: Buffer) => void): void {
  const { write } = socket;
  socket.write = (...values: unknown[]): boolean => {
    const hasRoom: boolean = Reflect.apply(write, socket, values);
    read(toBuffer(values[0], values[1]));
    return hasRoom;
  };
}

export function tapReads(socket: Socket, read: (bytes: Buffer) => void): void {
  const { push } = socket;
  socket.push = (chunk: unknown, encoding?: BufferEncoding): boolean => {
    if (chunk !== null) read(toBuffer(chunk, encoding));
    return push.call(socket, chunk, encoding);
  };
}

/** May call `end` twice. */
export function watchSocketEnd(socket: Socket, end: (reason: string) => void): void {
  socket.prependListener('end', () => end('closed by the peer'));
  socket.prependListener('close', () => end(socket.errored?.message ?? 'socket closed'));
}

function toBuffer(chunk: unknown, encoding: unknown): Buffer {
  if (Buffer.isBuffer(chunk)) return chunk;
  if (typeof chunk === 'string')
    return Buffer.from(chunk, typeof encoding === 'string' ? (encoding as BufferEncoding) : 'utf8');
  const { buffer, byteOffset, byteLength } = chunk as Uint8Array;
  return Buffer.from(buffer, byteOffset, byteLength);
}
