// ioredis against a stub of Redis, so that both ends can run in virtual time.
export { client, settings, watchers } from './ioredis.js';
export { server } from './redis-stub-server.js';
