/** Finds out what a Redis address leads to: plain servers, Sentinels or a Redis Cluster. */
import type { Redis } from 'ioredis';
import { FlatlineError, getErrorMessage } from '../../../../base/util/errors.ts';
import { formatHostAndPort, type HostAndPort } from '../../../../base/util/host-and-port.ts';
import { rotateList } from '../../../../run/programs/system-writes.ts';
import type { RedisAddress } from './address.ts';
import { createClusterShards, fetchHashSlotRanges, type HashSlotRange } from './cluster.ts';
import {
  askRedisNodesInTurn,
  isRedisReplyError,
  RedisConnectionClosedError,
  type RedisRequestLimits,
  withRedisSession,
} from './connection.ts';
import { createSentinelShard } from './sentinel.ts';
import type { RedisShard } from './shard.ts';

const KEY = 'flatline';

/** @throws a `FlatlineError` if the address cannot work, and another error if a later attempt may succeed */
export async function discoverRedisShards(
  address: RedisAddress,
  limits: RedisRequestLimits,
): Promise<RedisShard[]> {
  const { topology, nodes, database } = address;
  if (topology === 'sentinel') return [createSentinelShard(address, KEY)];
  const mode = await askRedisNodesInTurn(nodes, 'no Redis server is available', (node) =>
    fetchServerMode({ ...address, database: 0 }, node, limits),
  );
  if (mode.kind === 'sentinel')
    throw unusableAddressError(
      'this address leads to a Sentinel',
      `write it as redis${address.tls ? 's' : ''}-sentinel://host1,host2,host3/mymaster`,
    );
  if (mode.kind === 'standalone') {
    if (topology === 'cluster')
      throw unusableAddressError('this server is not part of a Redis Cluster', 'use redis:// instead');
    return [createStandaloneShard(address)];
  }
  if (!mode.ranges)
    throw unusableAddressError(
      'this user may not run CLUSTER SLOTS, so the shards of the Redis Cluster are unknown',
      'allow it with ACL SETUSER <user> +cluster|slots +asking on each node',
    );
  if (database !== 0) await requireDatabase(address, mode.ranges, limits);
  return createClusterShards(address, mode.ranges, KEY);
}

function unusableAddressError(message: string, fix: string): FlatlineError {
  return new FlatlineError('invalid-value', message, { where: 'flag --write', fix });
}

/** Redis Cluster has only database 0. The server is asked, because a compatible server may have more. */
async function requireDatabase(
  address: RedisAddress,
  [range]: readonly HashSlotRange[],
  limits: RedisRequestLimits,
): Promise<void> {
  try {
    if (range) await withRedisSession(address, range.master, limits, async () => undefined);
  } catch (error) {
    if (!isRedisReplyError(error)) throw error;
    throw unusableAddressError(
      `cannot select database ${address.database}: ${getErrorMessage(error)}`,
      'omit the database from the address',
    );
  }
}

type ServerMode =
  | { readonly kind: 'standalone' }
  | { readonly kind: 'sentinel' }
  | { readonly kind: 'cluster'; readonly ranges?: readonly HashSlotRange[] };

async function fetchServerMode(
  address: RedisAddress,
  node: HostAndPort,
  limits: RedisRequestLimits,
): Promise<ServerMode> {
  let hasAnswered = false;
  try {
    return await withRedisSession(address, node, limits, async (redis): Promise<ServerMode> => {
      await redis.ping().catch(ignoreRefusedCommand);
      hasAnswered = true;
      const ranges = await fetchHashSlotRanges(redis, node).catch(ignoreRefusedCommand);
      if (ranges) return { kind: 'cluster', ranges };
      const mode = await fetchHelloField(redis, 'mode').catch(ignoreRefusedCommand);
      return { kind: mode === 'cluster' || mode === 'sentinel' ? mode : 'standalone' };
    });
  } catch (error) {
    // A proxy may close the connection after a command that it does not support.
    if (hasAnswered && error instanceof RedisConnectionClosedError) return { kind: 'standalone' };
    throw error;
  }
}

/** Ignores the reply to a command that is unknown, disabled or forbidden, and throws any other error. */
function ignoreRefusedCommand(error: unknown): undefined {
  if (isRedisReplyError(error) && /^(?:ERR|NOPERM|NOPROTO) /.test(getErrorMessage(error))) return undefined;
  throw error;
}

/** Returns a fact about a server from HELLO, which unlike INFO and ROLE needs no permission. */
async function fetchHelloField(redis: Redis, name: 'mode' | 'role'): Promise<unknown> {
  const fields = (await redis.call('HELLO', 2)) as unknown[];
  return fields[fields.indexOf(name) + 1];
}

/** Creates the shard for servers without cluster mode. Of several hosts, the master is written to. */
function createStandaloneShard(address: RedisAddress): RedisShard {
  const { nodes } = address;
  return {
    key: KEY,
    async findMaster(turn, limits) {
      if (nodes.length === 1) return nodes[0]!;
      return askRedisNodesInTurn(rotateList(nodes, turn), 'no host is a master', async (node) => {
        const role = await withRedisSession(address, node, limits, (redis) => fetchHelloField(redis, 'role'));
        if (role !== 'master') throw new Error(`${formatHostAndPort(node)} is a replica`);
        return node;
      });
    },
  };
}
