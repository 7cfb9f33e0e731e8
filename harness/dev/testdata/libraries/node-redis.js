import { once } from 'node:events';
import { createServer } from 'node:net';
import redis from '@redis/client';

export const settings = { interval: 5000, timeout: 5000 };
export const watchers = ['client'];

export async function server({ host, port }) {
  const stub = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (data) => {
      for (const [, name] of String(data).matchAll(/\*\d+\r\n\$\d+\r\n(\w+)/g)) socket.write(name === 'PING' ? '+PONG\r\n' : '+OK\r\n');
    });
  });
  await once(stub.listen(port, host), 'listening');
}

export function client({ host, port, up, down }, { interval, timeout }) {
  // Before version 5, only TCP keepalive detects silence.
  const socket = { host, port, keepAlive: interval, reconnectStrategy: () => 500 };
  const db = redis.createClient({ socket, RESP: 2, password: 'secret', database: 1, pingInterval: interval });
  db.on('ready', () => up(db, (text) => db.set('key', text).catch(() => {})));
  db.on('error', (error) => down(db, error));
  db.connect().catch(() => {});
  return () => (db.isReady ? db.quit() : db.disconnect());
}
