/** What a server says about itself. It is asked with INFO, because managed servers forbid CONFIG. */
import type { Redis } from 'ioredis';

export interface ServerInfo {
  /** Of Redis. Valkey and others name the one that they can replace. */
  readonly version: string | undefined;
  readonly isCluster: boolean;
  /** The policy by which it deletes keys when it is full; undefined if it keeps them. */
  readonly eviction: string | undefined;
}

/** The first number of the oldest Redis that BullMQ supports. */
export const OLDEST_REDIS = 5;

/** Of a server that forbids INFO too, nothing is known. */
export async function askServer(redis: Redis): Promise<ServerInfo> {
  return readInfo(await redis.info().catch(() => ''));
}

export function readInfo(text: string): ServerInfo {
  const field = (name: string): string | undefined => new RegExp(`^${name}:(\\S+)`, 'm').exec(text)?.[1];
  const policy = field('maxmemory_policy');
  // without a limit it is never full; some managed servers have one, and do not name it
  const keepsKeys = policy === 'noeviction' || field('maxmemory') === '0';
  return {
    version: field('redis_version'),
    isCluster: field('cluster_enabled') === '1',
    eviction: keepsKeys ? undefined : policy,
  };
}

export function isTooOld({ version }: ServerInfo): boolean {
  return version !== undefined && Number.parseInt(version, 10) < OLDEST_REDIS;
}
