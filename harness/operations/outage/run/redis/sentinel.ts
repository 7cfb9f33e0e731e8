/** Asks Redis Sentinels for the master. */
import type { Redis } from 'ioredis';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import type { HostAndPort } from '../../../../base/util/host-and-port.ts';
import { findNewestLeader } from '../../../../catalogue/systems/run/shared/newest-leader.ts';
import { rotateList } from '../../../../run/programs/system-writes.ts';
import { RejectedLoginError } from '../writer.ts';
import type { RedisAddress } from './address.ts';
import {
  askRedisNodesInTurn,
  isWrongRedisPassword,
  logInToRedis,
  type RedisRequestLimits,
  withRedisConnection,
} from './connection.ts';
import type { RedisShard } from './shard.ts';

export function createSentinelShard(address: RedisAddress, key: string): RedisShard {
  const { nodes, masterName } = address;
  return {
    key,
    // As in Redis clients, the first Sentinel that names a master is believed.
    findMaster: (turn, limits) =>
      askRedisNodesInTurn(rotateList(nodes, turn), 'no Sentinel reports a master', (sentinel) =>
        askSentinel(address, sentinel, limits, (redis) => fetchMaster(redis, masterName)),
      ),
    findNewestMaster: (limits) =>
      findNewestLeader(nodes, (sentinel) =>
        askSentinel(address, sentinel, limits, async (redis) => {
          // During a failover, SENTINEL MASTER already shows the new epoch but still the old address, so the
          // address is requested afterwards.
          const fields = (await redis.call('SENTINEL', 'MASTER', masterName)) as string[];
          const epoch = Number(fields[fields.indexOf('config-epoch') + 1]);
          return { leader: await fetchMaster(redis, masterName), epoch };
        }),
      ),
  };
}

async function fetchMaster(redis: Redis, name: string): Promise<HostAndPort> {
  const reply = (await redis.call('SENTINEL', 'get-master-addr-by-name', name)) as [string, string] | null;
  if (reply === null)
    throw new Error(`the Sentinel monitors no master named ${name}. Put the master's name after the hosts`);
  return { address: reply[0], port: Number(reply[1]) };
}

const SENTINEL_LOGIN_FIX = 'Give the Sentinels’ own password in the address parameter sentinelPassword';

/**
 * Asks a Sentinel, and logs in only if it refuses. Sentinels have their own users, so even one that needs no
 * password rejects the ACL user of the master.
 */
function askSentinel<T>(
  address: RedisAddress,
  sentinel: HostAndPort,
  limits: RedisRequestLimits,
  ask: (redis: Redis) => Promise<T>,
): Promise<T> {
  const login = address.sentinelLogin ?? address.login;
  return withRedisConnection(address, sentinel, limits, async (redis) => {
    try {
      return await ask(redis);
    } catch (error) {
      if (!/^NO(?:AUTH|PERM)/.test(getErrorMessage(error))) throw error;
      if (!login) throw new RejectedLoginError(`${getErrorMessage(error)} ${SENTINEL_LOGIN_FIX}`);
    }
    try {
      await logInToRedis(redis, login);
    } catch (error) {
      const why = `the Sentinel refused the login: ${getErrorMessage(error)}`;
      const message = address.sentinelLogin ? why : `${why} ${SENTINEL_LOGIN_FIX}`;
      throw isWrongRedisPassword(error) ? new RejectedLoginError(message, error) : new Error(message);
    }
    return ask(redis);
  });
}
