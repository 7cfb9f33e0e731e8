/**
 * Opens the short-lived ioredis connections of `flatline outage`.
 *
 * ioredis speaks the protocol, but its `Cluster` and Sentinel clients do not choose the node. They send all
 * commands for a node over one connection, and queue and resend them while it is down. A write could then
 * not start on schedule, and the result would show their retry delays instead of the cluster's downtime.
 */
import { connect, isIP, type Socket } from 'node:net';
import { checkServerIdentity, connect as connectWithTls } from 'node:tls';
import { AbstractConnector, Redis, ReplyError } from 'ioredis';
import type { Ms } from '../../../../base/model/cluster.ts';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import { formatHostAndPort, type HostAndPort } from '../../../../base/util/host-and-port.ts';
import { sharedLookup } from '../../../../base/util/shared-lookup.ts';
import { RejectedLoginError } from '../writer.ts';
import type { RedisAddress, RedisLogin } from './address.ts';

export interface RedisRequestLimits {
  /** The time limit for connecting and for all commands together. */
  readonly timeout: Ms;
  readonly stop: AbortSignal;
}

/** The server closed the connection without an answer. */
export class RedisConnectionClosedError extends Error {}

class RedisTimeoutError extends Error {}

/** Returns whether the server answered with this error, as opposed to being unreachable. */
export function isRedisReplyError(error: unknown): boolean {
  return error instanceof ReplyError;
}

export function isWrongRedisPassword(error: unknown): boolean {
  return getErrorMessage(error).startsWith('WRONGPASS');
}

/** Connects to a node without logging in, calls `use`, and closes the connection. */
export async function withRedisConnection<T>(
  address: RedisAddress,
  node: HostAndPort,
  { timeout, stop }: RedisRequestLimits,
  use: (redis: Redis) => Promise<T>,
): Promise<T> {
  stop.throwIfAborted();
  const name = formatHostAndPort(node);
  const socket = openSocket(address, node);
  const failure = Promise.withResolvers<never>();
  socket.on('error', failure.reject);
  socket.once('close', () => failure.reject(new RedisConnectionClosedError(`${name} closed the connection`)));
  const timer = setTimeout(
    () => failure.reject(new RedisTimeoutError(`${name} did not answer in time`)),
    timeout,
  );
  const abort = (): void => failure.reject(stop.reason);
  stop.addEventListener('abort', abort);
  const redis = createClient(socket, address.tls);
  try {
    return await Promise.race([failure.promise, use(redis)]);
  } finally {
    clearTimeout(timer);
    stop.removeEventListener('abort', abort);
    socket.destroy();
  }
}

/** Like `withRedisConnection`, but first logs in and selects the database of the address. */
export function withRedisSession<T>(
  address: RedisAddress,
  node: HostAndPort,
  limits: RedisRequestLimits,
  use: (redis: Redis) => Promise<T>,
): Promise<T> {
  const { login, database, scheme } = address;
  return withRedisConnection(address, node, limits, async (redis) => {
    // With its own `password` and `db` options, ioredis would print warnings, and would stay in database 0
    // if SELECT fails.
    try {
      if (login) await logInToRedis(redis, login);
      if (database !== 0) await redis.select(database);
      return await use(redis);
    } catch (error) {
      const why = getErrorMessage(error);
      if (isWrongRedisPassword(error)) throw new RejectedLoginError(why, error);
      if (!why.startsWith('NOAUTH')) throw error;
      throw new RejectedLoginError(`${why} Put the password in the address: ${scheme}://:$PASSWORD@…`);
    }
  });
}

/** Matches the reply to AUTH from a server that needs no password. */
const NO_PASSWORD_REPLY = /without any password configured|no password is set/;

export async function logInToRedis(redis: Redis, { user, password }: RedisLogin): Promise<void> {
  try {
    await (user === '' ? redis.auth(password) : redis.auth(user, password));
  } catch (error) {
    if (!NO_PASSWORD_REPLY.test(getErrorMessage(error))) throw error;
  }
}

/** Creates a client that uses an existing socket, sends no handshake and never reconnects. */
function createClient(socket: Socket, tls: boolean): Redis {
  class Connector extends AbstractConnector {
    constructor() {
      super(0);
    }

    async connect(): Promise<Socket> {
      return socket;
    }
  }
  const redis = new Redis({
    Connector,
    // This option makes ioredis wait for the TLS handshake.
    ...(tls && { tls: {} }),
    protocol: 2,
    connectTimeout: 0,
    disableClientInfo: true,
    enableReadyCheck: false,
    retryStrategy: null,
  });
  // The caller gets these errors from the socket.
  redis.on('error', () => undefined);
  return redis;
}

/**
 * Opens a TCP or TLS connection. Redis Cluster and Sentinel usually announce nodes by IP address, so the
 * certificate of such a node may also be for the host name that the user gave.
 */
function openSocket({ tls, nodes }: RedisAddress, { address: host, port }: HostAndPort): Socket {
  const target = { host, port, lookup: sharedLookup };
  if (!tls) return connect(target);
  if (isIP(host) === 0) return connectWithTls({ ...target, servername: host });
  const givenNames = nodes.map(({ address }) => address).filter((name) => isIP(name) === 0);
  return connectWithTls({
    ...target,
    checkServerIdentity: (_, certificate) =>
      givenNames.some((name) => checkServerIdentity(name, certificate) === undefined)
        ? undefined
        : checkServerIdentity(host, certificate),
  });
}

/**
 * Asks one node after the other, and returns the first answer.
 * @param problem what it means if no node answers. The error adds the reason, and prefers a node's refusal to
 * a failed connection, because one node may be down while the others refuse the password.
 */
export async function askRedisNodesInTurn<T>(
  nodes: readonly HostAndPort[],
  problem: string,
  ask: (node: HostAndPort) => Promise<T>,
): Promise<T> {
  const errors: unknown[] = [];
  for (const node of nodes) {
    try {
      return await ask(node);
    } catch (error) {
      errors.push(error);
    }
  }
  const cause = errors.findLast((error) => !isConnectionFailure(error)) ?? errors.at(-1);
  if (nodes.length === 1) throw cause;
  const message = `${problem}: ${getErrorMessage(cause)}`;
  const isRejectedByAll = errors.every((error) => error instanceof RejectedLoginError);
  throw isRejectedByAll ? new RejectedLoginError(message, cause) : new Error(message, { cause });
}

function isConnectionFailure(error: unknown): boolean {
  if (error instanceof RedisConnectionClosedError || error instanceof RedisTimeoutError) return true;
  return error instanceof Error && 'code' in error && !(error instanceof RejectedLoginError);
}
