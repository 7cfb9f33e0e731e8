// cache.mjs
import { once } from 'node:events';
import { createServer } from 'node:net';
import Redis from 'ioredis';

export const settings = { interval: 2000, timeout: 2000, maxAttempts: Infinity, offlineQueue: true };
export const watchers = ['client'];

// Stands in for Redis, and answers every command.
export async function server({ host, port }) {
  const listener = createServer((socket) => {
    socket.on('data', (data) => socket.write('+OK\r\n'.repeat(`${data}`.split('*').length - 1)));
    socket.on('error', () => {});
  });
  await once(listener.listen(port, host), 'listening');
}

export function client({ host, port, up, down }, { interval, timeout, maxAttempts, offlineQueue }) {
  const redis = new Redis({
    host,
    port,
    socketTimeout: timeout,
    enableOfflineQueue: offlineQueue,
    retryStrategy: (attempt) => (attempt <= maxAttempts ? 1000 + 1000 * Math.random() : null),
  });
  redis.on('ready', () => up(redis));
  redis.on('close', () => down(redis));
  redis.on('error', () => {});
  setInterval(() => void redis.ping().catch(() => {}), interval);
}
