/** Measures what a message costs on real sockets. Both ends are in this process, as in a simulation. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import type { EventEmitter } from 'node:stream';

const ROUND_TRIPS = 100_000;

interface WebSocketLike extends EventEmitter {
  ping(): void;
  terminate(): void;
}

interface WsPackage {
  readonly WebSocket: new (url: string) => WebSocketLike;
  readonly WebSocketServer: new (options: object) => EventEmitter & { address(): AddressInfo; close(): void };
}

/** Returns the CPU time of one message, in µs. */
export async function measureTcpPingPong(): Promise<number> {
  const server = createServer({ noDelay: true }, (socket) => socket.on('data', () => socket.write('pong\n')));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect({ port: (server.address() as AddressInfo).port, host: '127.0.0.1', noDelay: true });
  await once(client, 'connect');
  const cost = await measureRoundTrips(client, 'data', () => client.write('ping\n'));
  client.end();
  server.close();
  return cost;
}

/**
 * Returns the CPU time of one message, in µs.
 * @param project a directory in which ws is installed
 */
export async function measureWsPingPong(project: string): Promise<number> {
  const { WebSocket, WebSocketServer } = createRequire(join(project, 'index.js'))('ws') as WsPackage;
  const server = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  await once(server, 'listening');
  const client = new WebSocket(`ws://127.0.0.1:${server.address().port}`);
  await once(client, 'open');
  const cost = await measureRoundTrips(client, 'pong', () => client.ping());
  client.terminate();
  server.close();
  return cost;
}

async function measureRoundTrips(client: EventEmitter, answer: string, ping: () => void): Promise<number> {
  const start = process.cpuUsage();
  await new Promise<void>((resolve) => {
    let answers = 0;
    client.on(answer, () => (++answers === ROUND_TRIPS ? resolve() : ping()));
    ping();
  });
  const { user, system } = process.cpuUsage(start);
  return (user + system) / (2 * ROUND_TRIPS);
}
