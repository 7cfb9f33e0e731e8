/**
 * Supports Redis in cluster mode. All of flatline's keys are in one hash slot, so an ordinary connection to
 * the node that owns the slot is enough. That node is looked up again on every reconnect. During a failover,
 * commands therefore wait and retry, whereas ioredis's `Cluster` client would give up.
 */
import { createConnection, isIP, Socket } from 'node:net';
import { type ConnectionOptions, connect as connectWithTls } from 'node:tls';
import { AbstractConnector, Redis, type RedisOptions } from 'ioredis';
import { getErrorMessage } from '../util/errors.ts';
import { redisKeys } from './work.ts';

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export type RedisServerOptions = Omit<RedisOptions, 'replyMapping' | 'tls'> &
  Endpoint & { readonly tls?: ConnectionOptions };

/**
 * Matches the errors with which a Redis Cluster node refuses a key: its hash slot is on another node, is
 * migrating, or is not served at all.
 */
const SLOT_UNAVAILABLE = /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /;
/** The return value of `reconnectOnError` that makes ioredis reconnect and resend the command. */
const RECONNECT_AND_RESEND = 2;
const DISCONNECT_TIMEOUT_MS = 2000;

/**
 * Returns options that make ioredis connect to the Redis Cluster node that owns the hash slot of flatline's
 * keys.
 * @param given the connection options for any node of the cluster
 */
export function withRedisClusterConnector(given: RedisServerOptions): RedisServerOptions {
  const nodes = new ClusterNodes(given);
  class Connector extends AbstractConnector {
    constructor() {
      super(DISCONNECT_TIMEOUT_MS);
    }

    async connect(): Promise<Socket> {
      this.connecting = true;
      const owner = await nodes.findOwner();
      if (!this.connecting) throw new Error('Connection is closed.');
      // ioredis retries after a closed socket but not after an exception, so report a failure as a destroyed
      // socket.
      if (owner instanceof Error) this.firstError = owner;
      this.stream = owner instanceof Error ? new Socket().destroy() : openSocket(owner);
      return this.stream;
    }
  }
  return {
    ...given,
    Connector,
    reconnectOnError: ({ message }) => SLOT_UNAVAILABLE.test(message) && RECONNECT_AND_RESEND,
  };
}

/**
 * Detects a cluster by its redirect errors. This is needed for servers whose INFO does not reveal cluster
 * mode.
 */
export function respondsWithClusterRedirect(redis: Redis): Promise<boolean> {
  return probeSlot(redis).then(
    () => false,
    (error) => SLOT_UNAVAILABLE.test(getErrorMessage(error)),
  );
}

/**
 * Checks whether a Redis Cluster node owns the hash slot of flatline's keys, and rejects if not. The probe
 * uses a key that never exists, so it also fails while the slot is migrating.
 */
function probeSlot(redis: Redis): Promise<unknown> {
  return redis.exists(redisKeys.prefix);
}

function openSocket({ host, port, tls }: RedisServerOptions): Socket {
  return tls ? connectWithTls({ host, port, ...tls }) : createConnection({ host, port });
}

class ClusterNodes {
  readonly #given: RedisServerOptions;
  /**
   * The known nodes of the Redis Cluster. The first is the node that last owned flatline's hash slot. After a
   * failover, the other nodes can name the new owner.
   */
  #known: readonly Endpoint[] = [];

  constructor(given: RedisServerOptions) {
    this.#given = given;
  }

  /**
   * Returns the connection options for the node that owns the slot, or an error that says why no owner was
   * found.
   */
  async findOwner(): Promise<RedisServerOptions | Error> {
    const remaining = [...this.#known, this.#given];
    const asked = new Set<string>();
    let cause = new Error('the nodes of the cluster do not agree yet');
    for (let node = remaining.shift(); node; node = remaining.shift()) {
      const name = `${node.host}:${node.port}`;
      if (asked.has(name)) continue;
      asked.add(name);
      try {
        this.#known = [node, ...(await this.#listNodesFromOwner(node))];
        return this.#optionsFor(node);
      } catch (error) {
        const [, host, port] = /^MOVED \d+ (.*):(\d+)$/.exec(getErrorMessage(error)) ?? [];
        if (port) remaining.unshift({ host: host || node.host, port: Number(port) });
        else cause = new Error(`${getErrorMessage(error)} (node ${name} of the cluster)`);
      }
    }
    return cause;
  }

  /** Returns the cluster nodes that the given node knows. Throws unless that node owns the slot. */
  async #listNodesFromOwner(node: Endpoint): Promise<Endpoint[]> {
    const options = this.#optionsFor(node);
    const redis = new Redis({
      ...options,
      retryStrategy: null,
      enableReadyCheck: false,
      socketTimeout: options.connectTimeout,
    });
    let cause: unknown;
    redis.on('error', (error) => {
      cause = error;
    });
    try {
      await probeSlot(redis);
      // The Redis user may lack permission for CLUSTER SLOTS.
      const ranges = await redis.cluster('SLOTS').catch(() => []);
      return ranges.flatMap(([, , ...nodes]) =>
        nodes.map(([host, port]) => ({ host: host || node.host, port })),
      );
    } catch (error) {
      throw cause ?? error;
    } finally {
      redis.disconnect();
    }
  }

  /**
   * Returns the connection options for a node. If only its IP address is known, its TLS certificate is
   * checked against the host name that the user gave.
   */
  #optionsFor({ host, port }: Endpoint): RedisServerOptions {
    return {
      ...this.#given,
      host,
      port,
      ...(this.#given.tls && !isIP(host) && { tls: { servername: host } }),
    };
  }
}
