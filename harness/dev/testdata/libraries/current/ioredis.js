// ioredis has no heartbeat. The application sends PING, and `socketTimeout` limits the wait for the answer.
import Redis from 'ioredis';

export { server } from '../redis-stub-server.js';

export const settings = { interval: 10_000, timeout: 5000 };
export const watchers = ['client'];

export function client({ host, port, up, down }, { interval, timeout }) {
  const redis = new Redis({ host, port, socketTimeout: timeout });
  redis.on('ready', () => up(redis, (text) => redis.set('key', text).catch(() => {})));
  redis.on('error', (error) => down(redis, error));
  redis.on('close', () => down(redis));
  const pings = setInterval(() => {
    if (redis.status === 'ready') redis.ping().catch(() => {});
  }, interval);
  return () => {
    clearInterval(pings);
    redis.disconnect();
  };
}
