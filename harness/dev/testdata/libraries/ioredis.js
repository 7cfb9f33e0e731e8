// ioredis has no heartbeat. The application sends PING, and `socketTimeout` limits the wait for the answer.
import Redis from 'ioredis';

export const settings = { interval: 2500, timeout: 2000 };
export const watchers = ['client'];

export const server = {
  command: ['redis-server', '--bind', '{host}', '--port', '{port}', '--save', ''],
};

export function client({ host, port, up, down }, { interval, timeout }, extraOptions = {}) {
  const redis = new Redis({ host, port, socketTimeout: timeout, retryStrategy: () => 100, ...extraOptions });
  redis.on('ready', () => up(redis, (text) => redis.set('key', text).catch(() => {})));
  redis.on('error', (error) => down(redis, error));
  redis.on('close', () => down(redis));
  setInterval(() => {
    if (redis.status === 'ready') redis.ping().catch(() => {});
  }, interval);
}
