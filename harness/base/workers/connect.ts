/** Connects to Redis or Valkey. This file is loaded only when workers are used. */
import { isIP } from 'node:net';
import { Redis } from 'ioredis';
import { FlatlineError, getErrorMessage } from '../util/errors.ts';
import { escapeForTerminal } from '../util/escape.ts';
import type { QueueAddress } from './address.ts';
import {
  type RedisServerOptions,
  respondsWithClusterRedirect,
  withRedisClusterConnector,
} from './redis-cluster.ts';
import { fetchRedisServerInfo, isRedisTooOld, MIN_REDIS_MAJOR_VERSION } from './server-info.ts';
import { redisKeys } from './work.ts';

const CONNECT_TIMEOUT_MS = 5000;
const MAX_RETRY_DELAY_MS = 2000;
/**
 * A connection that gets no response for this long is considered dead, even if it is still open. The timeout
 * is generous, because sending a large trace to the server takes a while.
 */
const SOCKET_TIMEOUT_MS = 300_000;

/**
 * Connects to the server, and reconnects whenever the connection later breaks. Throws if the server is
 * unreachable, rejects the password or is too old.
 * @param closing stops reconnection when aborted, so that commands fail instead of waiting for the server
 */
export async function connectToRedis(
  address: QueueAddress,
  where: string,
  closing: AbortSignal,
  say: (line: string) => void,
): Promise<Redis> {
  const { host, port, db, username, password, tls, shown } = address;
  let isOpen = false;
  const options = {
    host,
    port,
    db,
    lazyConnect: true,
    connectTimeout: CONNECT_TIMEOUT_MS,
    socketTimeout: SOCKET_TIMEOUT_MS,
    ...(username !== undefined && { username }),
    ...(password !== undefined && { password }),
    // An IP address is not a valid TLS server name.
    ...(tls && { tls: isIP(host) ? {} : { servername: host } }),
    // Commands wait until the server is reachable again.
    maxRetriesPerRequest: null,
    retryStrategy: (times: number) =>
      isOpen && !closing.aborted ? Math.min(MAX_RETRY_DELAY_MS, 100 * times) : null,
  };
  let redis = await open(options, address, where);
  let server = await fetchRedisServerInfo(redis);
  if (isRedisTooOld(server)) {
    redis.disconnect();
    throw new FlatlineError(
      'workers-unavailable',
      escapeForTerminal(`${shown} is too old: Redis ${server.version}`),
      {
        where,
        fix: `use Redis ${MIN_REDIS_MAJOR_VERSION} or newer, or Valkey`,
      },
    );
  }
  if (server.isCluster || (await respondsWithClusterRedirect(redis))) {
    redis.disconnect();
    redis = await open(withRedisClusterConnector(options), address, where);
    server = await fetchRedisServerInfo(redis);
  }
  // A server that evicts keys only gets a warning. It works normally while it has enough memory, and lost
  // jobs are resent.
  if (server.eviction !== undefined)
    say(
      escapeForTerminal(
        `warning: ${shown} evicts keys when it is full (maxmemory-policy ${server.eviction}), so a run may lose its workers or never finish. Set maxmemory-policy to noeviction.`,
      ),
    );
  isOpen = true;
  return redis;
}

async function open(options: RedisServerOptions, address: QueueAddress, where: string): Promise<Redis> {
  const redis = new Redis(options);
  let cause: unknown;
  redis.on('error', (error) => {
    cause = error;
  });
  try {
    await redis.connect();
    await redis.ping();
    // Some failures, such as a database that does not exist, surface only as an error event.
    if (cause !== undefined) throw cause;
  } catch (error) {
    redis.disconnect();
    throw connectionError(cause ?? error, address, where);
  }
  return redis;
}

function connectionError(error: unknown, { shown, tls }: QueueAddress, where: string): FlatlineError {
  const message = getErrorMessage(error);
  if (/NOAUTH|WRONGPASS|NOPERM|without any password|AUTH/.test(message))
    return new FlatlineError('workers-unavailable', `${shown} rejected the username or password`, {
      where,
      fix: 'set FLATLINE_REDIS_PASSWORD, and FLATLINE_REDIS_USERNAME if the server uses ACL users',
    });
  const fix = /SELECT|DB index/.test(message)
    ? 'remove the database number from the address'
    : /of the cluster/.test(message)
      ? 'check that the cluster is up (CLUSTER INFO), and that this machine can reach every node at its announced address'
      : `check the address, and that Redis or Valkey is running there${tls ? ' with TLS; use redis:// for a server without TLS' : ''}`;
  return new FlatlineError('workers-unavailable', `cannot connect to ${shown}: ${message}`, { where, fix });
}

/**
 * Returns the options for BullMQ queues and workers. BullMQ's version check is skipped, because it would
 * print to the console and fail as an internal error. `connectToRedis` has already checked the version.
 */
export function bullMqOptions(connection: Redis): {
  connection: Redis;
  prefix: string;
  skipVersionCheck: true;
} {
  return { connection, prefix: redisKeys.prefix, skipVersionCheck: true };
}

/** Logs one message when the connection is lost, and another when it is restored. */
export function logReconnects(redis: Redis, { shown }: QueueAddress, say: (line: string) => void): void {
  let isDown = false;
  redis.on('close', () => {
    // The status "end" means that the client will not reconnect, so there is nothing to wait for.
    if (!isDown && redis.status !== 'end') say(`${shown} is not responding; waiting to reconnect`);
    isDown = true;
  });
  redis.on('ready', () => {
    if (isDown) say(`reconnected to ${shown}`);
    isDown = false;
  });
}

/**
 * Returns whether an error means that Redis is out of memory. Redis then rejects writes until data is
 * removed.
 */
export function isRedisOutOfMemory(error: unknown): boolean {
  // A transaction fails with EXECABORT for any refused command. ioredis attaches the refusals themselves.
  const { previousErrors = [] } = Object(error) as { previousErrors?: readonly unknown[] };
  return [error, ...previousErrors].some((cause) => /^(?:EXECABORT .*: )?OOM /.test(getErrorMessage(cause)));
}
