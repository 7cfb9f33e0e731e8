// ioredis with a password, against the stub of Redis, which accepts any password.
export { client, settings, watchers } from './ioredis-password.js';
export { server } from './redis-stub.js';
