/** Connections to Redis or Valkey. Only what uses workers loads this file. */
import { isIP } from 'node:net';
import { Redis } from 'ioredis';
import { FlatlineError, messageOf } from '../util/errors.ts';
import { printable } from '../util/escape.ts';
import type { QueueAddress } from './address.ts';
import { clusterOptions, type ServerOptions, sendsElsewhere } from './redis-cluster.ts';
import { askServer, isTooOld, OLDEST_REDIS } from './server-info.ts';
import { keys } from './work.ts';

const CONNECT_TIMEOUT = 5000;
const MOST_WAIT = 2000;
/** A connection without an answer for so long is dead, though nobody has closed it. The largest input may take a while to send. */
const MOST_SILENCE = 300_000;

/**
 * Throws if nobody answers, if the password is wrong, or if the server is too old. Later, it connects again whenever the connection breaks.
 * @param closing aborted when that would be too late: commands fail then, instead of waiting for the server
 */
export async function connect(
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
    connectTimeout: CONNECT_TIMEOUT,
    socketTimeout: MOST_SILENCE,
    ...(username !== undefined && { username }),
    ...(password !== undefined && { password }),
    // an IP address is no name of a server
    ...(tls && { tls: isIP(host) ? {} : { servername: host } }),
    // commands wait until the server is back
    maxRetriesPerRequest: null,
    retryStrategy: (times: number) => (isOpen && !closing.aborted ? Math.min(MOST_WAIT, 100 * times) : null),
  };
  let redis = await open(options, address, where);
  let server = await askServer(redis);
  if (isTooOld(server)) {
    redis.disconnect();
    throw new FlatlineError(
      'workers-unavailable',
      printable(`${shown} is too old: Redis ${server.version}`),
      {
        where,
        fix: `use Redis ${OLDEST_REDIS} or newer, or Valkey`,
      },
    );
  }
  if (server.isCluster || (await sendsElsewhere(redis))) {
    redis.disconnect();
    redis = await open(clusterOptions(options), address, where);
    server = await askServer(redis);
  }
  // what is lost is sent again, so a server with enough room works all the same
  if (server.eviction !== undefined)
    say(
      printable(
        `warning: ${shown} evicts keys when it is full (maxmemory-policy ${server.eviction}), so a run may lose its workers or never finish. Set maxmemory-policy to noeviction.`,
      ),
    );
  isOpen = true;
  return redis;
}

async function open(options: ServerOptions, address: QueueAddress, where: string): Promise<Redis> {
  const redis = new Redis(options);
  let cause: unknown;
  redis.on('error', (error) => {
    cause = error;
  });
  try {
    await redis.connect();
    await redis.ping();
    // such as a database that does not exist
    if (cause !== undefined) throw cause;
  } catch (error) {
    redis.disconnect();
    throw refused(cause ?? error, address, where);
  }
  return redis;
}

function refused(error: unknown, { shown, tls }: QueueAddress, where: string): FlatlineError {
  const message = messageOf(error);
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

/** For queues and workers of BullMQ. Its own check of the server would print to the console, and end in a bug; `connect` has made it. */
export function sharedOptions(connection: Redis): {
  connection: Redis;
  prefix: string;
  skipVersionCheck: true;
} {
  return { connection, prefix: keys.prefix, skipVersionCheck: true };
}

/** Says once when the connection breaks, and when it is back. */
export function tellBreaks(redis: Redis, { shown }: QueueAddress, say: (line: string) => void): void {
  let isDown = false;
  redis.on('close', () => {
    // on our side, nobody connects again
    if (!isDown && redis.status !== 'end') say(`${shown} is not responding; waiting to reconnect`);
    isDown = true;
  });
  redis.on('ready', () => {
    if (isDown) say(`reconnected to ${shown}`);
    isDown = false;
  });
}

/** Whether the server has no memory left. It refuses new data until somebody takes old data out. */
export function isFull(error: unknown): boolean {
  return /^OOM /.test(messageOf(error));
}
