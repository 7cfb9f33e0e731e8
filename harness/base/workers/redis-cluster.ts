/**
 * A server in cluster mode. All keys of flatline are in one slot, so one node has them all: an ordinary connection goes to that node, and
 * looks for it again whenever it breaks. So commands wait for a cluster as for a single server. Those of ioredis's `Cluster` give up.
 */
import { createConnection, isIP, Socket } from 'node:net';
import { type ConnectionOptions, connect as connectWithTls } from 'node:tls';
import { AbstractConnector, Redis, type RedisOptions } from 'ioredis';
import { messageOf } from '../util/errors.ts';
import { keys } from './work.ts';

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export type ServerOptions = Omit<RedisOptions, 'replyMapping' | 'tls'> &
  Endpoint & { readonly tls?: ConnectionOptions };

/** What a node says if the slot is elsewhere, on its way, or nowhere. */
const NOT_HERE = /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /;
/** For `reconnectOnError`: connect again, and send the command again. */
const SEND_AGAIN = 2;
const DISCONNECT_TIMEOUT = 2000;

/** @param given the options for any node of the cluster */
export function clusterOptions(given: ServerOptions): ServerOptions {
  const nodes = new Nodes(given);
  class Connector extends AbstractConnector {
    constructor() {
      super(DISCONNECT_TIMEOUT);
    }

    async connect(): Promise<Socket> {
      this.connecting = true;
      const found = await nodes.findOwner();
      if (!this.connecting) throw new Error('Connection is closed.');
      // ioredis tries again after a socket that is closed, but not after an exception
      if (found instanceof Error) this.firstError = found;
      this.stream = found instanceof Error ? new Socket().destroy() : socketTo(found);
      return this.stream;
    }
  }
  return { ...given, Connector, reconnectOnError: ({ message }) => NOT_HERE.test(message) && SEND_AGAIN };
}

export function isCluster({ options }: Redis): boolean {
  return options.Connector !== undefined;
}

/** For a server that does not say what it is. */
export function sendsElsewhere(redis: Redis): Promise<boolean> {
  return askForSlot(redis).then(
    () => false,
    (error) => NOT_HERE.test(messageOf(error)),
  );
}

/** The key never exists, so only a node that has the whole slot answers. */
function askForSlot(redis: Redis): Promise<unknown> {
  return redis.exists(keys.prefix);
}

function socketTo({ host, port, tls }: ServerOptions): Socket {
  return tls ? connectWithTls({ host, port, ...tls }) : createConnection({ host, port });
}

class Nodes {
  readonly #given: ServerOptions;
  /** The last owner of the slot first. The others know who has taken over. */
  #known: readonly Endpoint[] = [];

  constructor(given: ServerOptions) {
    this.#given = given;
  }

  /** The options for the node that has the slot, or why none was found. */
  async findOwner(): Promise<ServerOptions | Error> {
    const left = [...this.#known, this.#given];
    const asked = new Set<string>();
    let cause = new Error('the nodes of the cluster do not agree yet');
    for (let node = left.shift(); node; node = left.shift()) {
      const name = `${node.host}:${node.port}`;
      if (asked.has(name)) continue;
      asked.add(name);
      try {
        this.#known = [node, ...(await this.#ask(node))];
        return this.#optionsFor(node);
      } catch (error) {
        const [, host, port] = /^MOVED \d+ (.*):(\d+)$/.exec(messageOf(error)) ?? [];
        if (port) left.unshift({ host: host || node.host, port: Number(port) });
        else cause = new Error(`${messageOf(error)} (node ${name} of the cluster)`);
      }
    }
    return cause;
  }

  /** All nodes that this one names. Throws unless it has the slot. */
  async #ask(node: Endpoint): Promise<Endpoint[]> {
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
      await askForSlot(redis);
      // some users may not ask this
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

  /** A node that is known by its IP address has the certificate of the name that the user gave. */
  #optionsFor({ host, port }: Endpoint): ServerOptions {
    return {
      ...this.#given,
      host,
      port,
      ...(this.#given.tls && !isIP(host) && { tls: { servername: host } }),
    };
  }
}
