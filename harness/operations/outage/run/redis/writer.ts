/** The built-in writer for Redis and Valkey: plain servers, Sentinels or a Redis Cluster. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { FlatlineError, getErrorMessage } from '../../../../base/util/errors.ts';
import { WRITE_INTERVAL_MS } from '../../../../run/programs/write-loop.ts';
import { findShardOfWrite } from '../../trace/shards.ts';
import { ClusterUnavailableError, type OutageWriter, READ_FIND_TIMEOUT_MS } from '../writer.ts';
import type { RedisAddress } from './address.ts';
import { RedisShardClient } from './shard.ts';
import { discoverRedisShards } from './topology.ts';

/**
 * The shortest average time between two writes to all shards together. Each write opens a connection, so a
 * large cluster gets fewer writes per shard. A judgement call.
 */
const MIN_CONNECTION_INTERVAL_MS: Ms = 4;

/**
 * Connects to the address to learn its shards.
 * @throws a `ClusterUnavailableError` if a later attempt may succeed, for example if no host answers
 */
export async function createRedisWriter(
  address: RedisAddress,
  patience: Ms,
  over: AbortSignal,
  warn?: (line: string) => void,
): Promise<OutageWriter> {
  const shards = await discoverRedisShards(address, { timeout: READ_FIND_TIMEOUT_MS, stop: over }).catch(
    (error: unknown) => {
      throw error instanceof FlatlineError
        ? error
        : new ClusterUnavailableError(getErrorMessage(error), { cause: error });
    },
  );
  for (const name of address.unusedParameters)
    warn?.(`the address parameter ${name} is unknown, and has no effect`);
  const clients = shards.map((shard) => new RedisShardClient(address, shard, patience, over));
  const names = shards.flatMap(({ name }) => name ?? []);
  return {
    pace: Math.max(WRITE_INTERVAL_MS, shards.length * MIN_CONNECTION_INTERVAL_MS),
    atOnce: 200,
    ...(names.length > 1 && { shards: names }),
    write: (number, stop) => clients[findShardOfWrite(number, clients.length)]!.write(number, stop),
    identify: (stop) => clients[0]!.identify(stop),
    async read(stop) {
      const stored = await Promise.all(clients.map((client) => client.read(AbortSignal.any([stop]))));
      return stored.flat();
    },
  };
}
