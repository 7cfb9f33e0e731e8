/** Reads a Redis server's version and configuration. It uses INFO, because managed servers forbid CONFIG. */
import type { Redis } from 'ioredis';

export interface RedisServerInfo {
  /** The Redis version. Valkey and other servers report the Redis version that they are compatible with. */
  readonly version: string | undefined;
  readonly isCluster: boolean;
  /**
   * The `maxmemory-policy` by which the server evicts keys when it is full. Undefined if the server never
   * evicts keys.
   */
  readonly eviction: string | undefined;
}

/** The major version of the oldest Redis that BullMQ supports. */
export const MIN_REDIS_MAJOR_VERSION = 5;

/**
 * Queries the server with INFO. If the server forbids that command, the version and eviction policy are
 * undefined.
 */
export async function fetchRedisServerInfo(redis: Redis): Promise<RedisServerInfo> {
  return parseRedisInfo(await redis.info().catch(() => ''));
}

export function parseRedisInfo(text: string): RedisServerInfo {
  const field = (name: string): string | undefined => new RegExp(`^${name}:(\\S+)`, 'm').exec(text)?.[1];
  const policy = field('maxmemory_policy');
  // A server with maxmemory 0 never fills up. A missing maxmemory proves nothing, because some managed
  // servers hide their limit.
  const keepsKeys = policy === 'noeviction' || field('maxmemory') === '0';
  return {
    version: field('redis_version'),
    isCluster: field('cluster_enabled') === '1',
    eviction: keepsKeys ? undefined : policy,
  };
}

export function isRedisTooOld({ version }: RedisServerInfo): boolean {
  return version !== undefined && Number.parseInt(version, 10) < MIN_REDIS_MAJOR_VERSION;
}
