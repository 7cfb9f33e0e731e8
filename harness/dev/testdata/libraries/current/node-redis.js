// node-redis sends PING after `pingInterval`, and `socketTimeout` limits the time without traffic.
import { createClient } from '@redis/client';

export { server } from '../redis-stub-server.js';

export const settings = { interval: 10_000, timeout: 5000 };
export const watchers = ['client'];

export function client({ host, port, up, down }, { interval, timeout }) {
  const redis = createClient({
    RESP: 2,
    pingInterval: interval,
    socket: {
      host,
      port,
      socketTimeout: interval + timeout,
      // The default strategy does not reconnect after a socket timeout.
      reconnectStrategy: () => 1000 + 1000 * Math.random(),
    },
  });
  redis.on('ready', () => up(redis, (text) => redis.set('key', text).catch(() => {})));
  redis.on('error', (error) => {
    // A PING that fails is an error too, but does not end the connection.
    if (!redis.isReady) down(redis, error);
  });
  redis.connect().catch(() => {});
  return () => redis.destroy();
}
