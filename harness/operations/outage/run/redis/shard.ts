/** Writes to and reads from one Redis master, whichever node has that role at the moment. */
import type { Redis } from 'ioredis';
import type { Ms } from '../../../../base/model/cluster.ts';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import type { HostAndPort } from '../../../../base/util/host-and-port.ts';
import { createStickyWriter } from '../../../../run/programs/system-writes.ts';
import { FIND_TIMEOUT_MS, READ_FIND_TIMEOUT_MS, READ_TIMEOUT_MS } from '../writer.ts';
import type { RedisAddress } from './address.ts';
import { type RedisRequestLimits, withRedisSession } from './connection.ts';

/** A master with its replicas. Redis without cluster mode has a single shard. */
export interface RedisShard {
  /** The set to which the shard's writes are added. */
  readonly key: string;
  /** The hash slots of the shard, for reports. Absent outside Redis Cluster. */
  readonly name?: string;
  /**
   * Finds the master as a new client would.
   * @param turn differs between calls, so that each can start with another node
   */
  findMaster(turn: number, limits: RedisRequestLimits): Promise<HostAndPort>;
  /** Finds the master for a read-back, if `findMaster` could return a deposed one. */
  findNewestMaster?(limits: RedisRequestLimits): Promise<HostAndPort>;
}

/** The node to which a client sends its commands. A MOVED reply changes it. */
interface Route {
  master: HostAndPort;
}

/** Bounds the redirects of one command, because nodes can briefly name each other. A judgement call. */
const MAX_REDIRECTS = 5;
const REDIRECT = /^(MOVED|ASK) \d+ (.*):(\d+)$/;

export class RedisShardClient {
  readonly #address: RedisAddress;
  readonly #shard: RedisShard;
  readonly #patience: Ms;
  readonly #withRoute: (write: (route: Route) => Promise<void>) => Promise<void>;
  #failedReads = 0;

  /** @param over aborts the searches for the master when the measurement ends */
  constructor(address: RedisAddress, shard: RedisShard, patience: Ms, over: AbortSignal) {
    this.#address = address;
    this.#shard = shard;
    this.#patience = patience;
    const timeout = Math.min(patience, FIND_TIMEOUT_MS);
    this.#withRoute = createStickyWriter(async (turn) => ({
      // Each search gets its own signal, because Node.js warns about many listeners on one.
      master: await shard.findMaster(turn, { timeout, stop: AbortSignal.any([over]) }),
    }));
  }

  write(number: number, stop: AbortSignal): Promise<void> {
    return this.#withRoute(async (route) => {
      const limits = { timeout: this.#patience, stop };
      await this.#send(route, limits, (redis) => redis.sadd(this.#shard.key, number));
    });
  }

  async read(stop: AbortSignal): Promise<number[]> {
    const shard = this.#shard;
    const findLimits = { timeout: READ_FIND_TIMEOUT_MS, stop };
    try {
      const master = await (shard.findNewestMaster?.(findLimits) ??
        shard.findMaster(this.#failedReads, findLimits));
      const limits = { timeout: READ_TIMEOUT_MS, stop };
      const members = await this.#send({ master }, limits, (redis) => redis.smembers(shard.key));
      return members.filter((member) => /^[1-9]\d*$/.test(member)).map(Number);
    } catch (error) {
      this.#failedReads++;
      throw error;
    }
  }

  /** Returns the name and version of the master. Valkey also reports a `redis_version`, for compatibility. */
  async identify(stop: AbortSignal): Promise<string | undefined> {
    const limits = { timeout: READ_FIND_TIMEOUT_MS, stop };
    const master = await this.#shard.findMaster(0, limits);
    const info = await this.#send({ master }, limits, (redis) => redis.info('server'));
    const valkey = /^valkey_version:([\d.]+)/m.exec(info)?.[1];
    if (valkey !== undefined) return `Valkey ${valkey}`;
    const version = /^redis_version:([\d.]+)/m.exec(info)?.[1];
    return version && `Redis ${version}`;
  }

  /**
   * Sends a command, and follows the redirects of Redis Cluster. MOVED names the new master of the slot. ASK
   * applies to one command only, while the slot is migrating.
   */
  async #send<T>(
    route: Route,
    limits: RedisRequestLimits,
    command: (redis: Redis) => Promise<T>,
  ): Promise<T> {
    let node = route.master;
    let isAsking = false;
    for (let redirects = 0; ; redirects++) {
      try {
        return await withRedisSession(this.#address, node, limits, async (redis) => {
          if (isAsking) await redis.asking();
          return command(redis);
        });
      } catch (error) {
        const [, kind, host, port] = REDIRECT.exec(getErrorMessage(error)) ?? [];
        if (kind === undefined || redirects === MAX_REDIRECTS) throw error;
        node = resolveAnnouncedNode(host, Number(port), node);
        isAsking = kind === 'ASK';
        if (!isAsking) route.master = node;
      }
    }
  }
}

/** A node that does not know another's endpoint announces no host, which means: the host that you asked. */
export function resolveAnnouncedNode(
  host: string | null | undefined,
  port: number,
  asked: HostAndPort,
): HostAndPort {
  return { address: host || asked.address, port };
}
