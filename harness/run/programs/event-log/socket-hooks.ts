/** Lets a probe see where a program listens, or connects a socket, writes to it, ends it or destroys it. */
import { EventEmitter } from 'node:events';
import type { Http2Session } from 'node:http2';
import { Server, Socket } from 'node:net';
import { sumBy } from '../../../base/stats/arrays.ts';
import type { ProgramProbe, SocketPorts } from './program-probe.ts';

interface SocketHandle {
  getsockname?(result: object): unknown;
  getpeername?(result: object): unknown;
}

const portsBySocket = new WeakMap<Socket, SocketPorts>();

/**
 * Asks the handle, because the getters of a socket would remember an address that is not final yet. The
 * kernel forgets the ports after a reset, so call this early. Returns no ports for a pipe.
 */
export function readSocketPorts(socket: Socket): SocketPorts {
  const known = portsBySocket.get(socket);
  if (known) return known;
  const handle = Reflect.get(socket, '_handle') as SocketHandle | null;
  const local: { port?: number } = {};
  const remote: { port?: number } = {};
  handle?.getsockname?.(local);
  handle?.getpeername?.(remote);
  const ports = [local.port, remote.port].filter((port) => port !== undefined);
  if (ports.length === 2) portsBySocket.set(socket, ports);
  return ports;
}

/** @param getProbe returns the probe of the process that is running, if it has one */
export function installSocketHooks(getProbe: () => ProgramProbe | undefined): void {
  watchWrites(getProbe);
  watchHttp2Sessions(getProbe);
  watchListening(getProbe);
  const { connect, end, destroy } = Socket.prototype;
  const recordCall = (socket: Socket, kind: 'end-called' | 'destroy-called'): void => {
    const probe = socket.destroyed ? undefined : getProbe();
    const ports = probe ? readSocketPorts(socket) : [];
    if (ports.length > 0) probe!.recordCall({ kind }, ports);
  };
  Socket.prototype.connect = function (this: Socket, ...values: unknown[]): Socket {
    getProbe()?.recordCall({ kind: 'connect-called' });
    return Reflect.apply(connect, this, values);
  };
  Socket.prototype.end = function (this: Socket, ...values: unknown[]): Socket {
    if (!this.writableEnded) recordCall(this, 'end-called');
    return Reflect.apply(end, this, values);
  };
  Socket.prototype.destroy = function (this: Socket, ...values: unknown[]): Socket {
    // Node.js itself destroys a socket whose system call has failed.
    if (!isSystemError(values[0])) recordCall(this, 'destroy-called');
    return Reflect.apply(destroy, this, values);
  };
}

/**
 * Node.js does not export the class of HTTP/2 sessions. A new session stores itself on its socket, and then
 * turns Nagle's algorithm off.
 */
function watchHttp2Sessions(getProbe: () => ProgramProbe | undefined): void {
  const { setNoDelay } = Socket.prototype;
  const watched = new WeakSet<Http2Session>();
  Socket.prototype.setNoDelay = function (this: Socket, isOn?: boolean): Socket {
    const values = Reflect.ownKeys(this).map(
      (key): unknown => Reflect.getOwnPropertyDescriptor(this, key)?.value,
    );
    const session = values.find(
      (value): value is Http2Session => value instanceof EventEmitter && 'goaway' in value,
    );
    if (session && !watched.has(session)) {
      const { close } = session;
      const recordAndClose = (callback?: () => void): void => {
        if (!session.closed && !session.destroyed)
          getProbe()?.recordCall({ kind: 'goaway-called' }, readSocketPorts(this));
        close.call(session, callback);
      };
      watched.add(session);
      Object.defineProperty(session, 'close', { value: recordAndClose, writable: true, configurable: true });
    }
    return setNoDelay.call(this, isOn);
  };
}

function watchListening(getProbe: () => ProgramProbe | undefined): void {
  const { listen } = Server.prototype;
  Server.prototype.listen = function (this: Server, ...values: unknown[]): Server {
    getProbe()?.recordCall({ kind: 'listen-called' });
    return Reflect.apply(listen, this, values);
  };
}

function watchWrites(getProbe: () => ProgramProbe | undefined): void {
  const { _write: write, _writev: writeAll } = Socket.prototype;
  const recordWrite = (
    socket: Socket,
    chunks: readonly { chunk: string | Buffer; encoding: BufferEncoding }[],
  ): void => {
    const probe = getProbe();
    const ports = probe ? readSocketPorts(socket) : [];
    if (ports.length === 0) return;
    const bytes = sumBy(chunks, ({ chunk, encoding }) =>
      typeof chunk === 'string' ? Buffer.byteLength(chunk, encoding) : chunk.length,
    );
    // The line matters for a heartbeat, but not for each message of the application.
    if (probe!.trigger?.kind === 'timer') probe!.recordCall({ kind: 'write', bytes }, ports);
    else probe!.record({ kind: 'write', bytes }, ports);
  };
  Socket.prototype._write = function (this: Socket, chunk, encoding, done): void {
    recordWrite(this, [{ chunk, encoding }]);
    write.call(this, chunk, encoding, done);
  };
  Socket.prototype._writev = function (this: Socket, chunks, done): void {
    recordWrite(this, chunks);
    writeAll!.call(this, chunks, done);
  };
}

export function isSystemError(value: unknown): value is { readonly syscall: string; readonly code: string } {
  return value instanceof Error && 'syscall' in value;
}
