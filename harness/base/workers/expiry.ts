/**
 * Renews the expiry of Redis keys. Every key expires eventually, so runs and workers periodically renew the
 * keys that they still need.
 */
import type { Redis } from 'ioredis';
import type { Ms } from '../model/cluster.ts';
import { REDIS_KEY_TTL_MS } from './work.ts';

/**
 * Renews the expiry of a key, and sends the value only if the key is missing. Renewal also works on a server
 * that is out of memory.
 */
export async function renewOrSetKey(
  redis: Redis,
  key: string,
  value: string | Buffer,
  ttl: Ms,
): Promise<void> {
  if ((await redis.pexpire(key, ttl)) === 0) await redis.set(key, value, 'PX', ttl);
}

/** The keys that BullMQ creates for a queue, apart from those of its jobs. */
const BULLMQ_QUEUE_KEYS = ['id', 'meta', 'events', 'wait', 'active', 'stalled', 'marker'];

export async function renewQueueExpiry(
  redis: Redis,
  queues: readonly { toKey(name: string): string }[],
): Promise<void> {
  const pipeline = redis.pipeline();
  for (const queue of queues)
    for (const name of BULLMQ_QUEUE_KEYS) pipeline.pexpire(queue.toKey(name), REDIS_KEY_TTL_MS.queue);
  await pipeline.exec();
}
