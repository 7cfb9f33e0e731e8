/** Counts the traffic of all TCP sockets in the process of a role. */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import type { RoleCounters } from './role-messages.ts';

type SocketTotals = Pick<RoleCounters, 'bytesSent' | 'writes' | 'bytesReceived'>;

export class SocketMeter {
  readonly #open = new Set<Socket>();
  /** The bytes of closed sockets, and the writes of all sockets. */
  readonly #totals = { bytesSent: 0, writes: 0, bytesReceived: 0 };

  /** @param onSocket called for each socket that connects or is accepted */
  constructor(onSocket: () => void) {
    for (const channel of ['net.client.socket', 'net.server.socket']) {
      subscribe(channel, (message) => {
        this.#track((message as { socket: Socket }).socket);
        onSocket();
      });
    }
  }

  /** HTTP/2 writes in native code, so its bytes are counted, but its writes are not. */
  read(): SocketTotals {
    const totals = { ...this.#totals };
    for (const socket of this.#open) addBytes(totals, socket);
    return totals;
  }

  #track(socket: Socket): void {
    if (this.#open.has(socket)) return;
    this.#open.add(socket);
    // Node.js remembers the remote address once it is read, and cannot look it up after a reset.
    void socket.remotePort;
    socket.once('close', () => {
      this.#open.delete(socket);
      addBytes(this.#totals, socket);
    });
    // A socket that reconnects keeps the wrappers of its first connection.
    if (Object.hasOwn(socket, '_write')) return;
    const write = socket._write.bind(socket);
    const writeMany = socket._writev!.bind(socket);
    socket._write = (...values) => {
      this.#totals.writes += 1;
      write(...values);
    };
    socket._writev = (...values) => {
      this.#totals.writes += 1;
      writeMany(...values);
    };
  }
}

function addBytes(totals: { bytesSent: number; bytesReceived: number }, socket: Socket): void {
  totals.bytesSent += socket.bytesWritten || 0;
  totals.bytesReceived += socket.bytesRead || 0;
}
