/** Discovers the shards of a Redis Cluster, and keeps track of its nodes. */
import { Command, type Redis } from 'ioredis';
import { sum } from '../../../../base/stats/arrays.ts';
import { formatHostAndPort, type HostAndPort } from '../../../../base/util/host-and-port.ts';
import { rotateList } from '../../../../run/programs/system-writes.ts';
import type { RedisAddress } from './address.ts';
import { askRedisNodesInTurn, type RedisRequestLimits, withRedisSession } from './connection.ts';
import { type RedisShard, resolveAnnouncedNode } from './shard.ts';

export interface HashSlotRange {
  readonly first: number;
  readonly last: number;
  readonly master: HostAndPort;
  readonly replicas: readonly HostAndPort[];
}

const SLOT_COUNT = 16_384;
const MAX_NAMED_RANGES = 3;

/** Returns the slot ranges that a node knows, in ascending order. */
export async function fetchHashSlotRanges(redis: Redis, asked: HostAndPort): Promise<HashSlotRange[]> {
  const ranges = (await redis.cluster('SLOTS')).map(([first, last, ...nodes]): HashSlotRange => {
    const [master, ...replicas] = nodes.map(([host, port]) => resolveAnnouncedNode(host, port, asked));
    return { first, last, master: master!, replicas };
  });
  return ranges.sort((a, b) => a.first - b.first);
}

/**
 * Returns one shard for each master, with a key in one of that master's slots.
 * @throws if slots are unassigned, because the shards of a cluster that is still forming would be missed
 */
export function createClusterShards(
  address: RedisAddress,
  ranges: readonly HashSlotRange[],
  keyPrefix: string,
): RedisShard[] {
  const assigned = sum(ranges.map(({ first, last }) => last - first + 1));
  if (assigned < SLOT_COUNT)
    throw new Error(`only ${assigned} of the ${SLOT_COUNT} hash slots of the Redis Cluster are assigned`);
  const slotMap = new SlotMap(address, ranges);
  const rangesByMaster = Map.groupBy(ranges, ({ master }) => formatHostAndPort(master));
  return Array.from(rangesByMaster.values(), (owned): RedisShard => {
    const { key, slot } = findKeyInRanges(keyPrefix, owned);
    return {
      key,
      name: describeRanges(owned),
      findMaster: (turn, limits) => slotMap.findMaster(slot, turn, limits),
    };
  });
}

function containsSlot({ first, last }: HashSlotRange, slot: number): boolean {
  return first <= slot && slot <= last;
}

function findKeyInRanges(prefix: string, ranges: readonly HashSlotRange[]): { key: string; slot: number } {
  for (let suffix = 0; ; suffix++) {
    const key = `${prefix}:${suffix}`;
    const slot = new Command('sadd', [key, 0]).getSlot()!;
    if (ranges.some((range) => containsSlot(range, slot))) return { key, slot };
  }
}

/** Names a shard by its slots, which stay the same when another node becomes its master. */
function describeRanges(ranges: readonly HashSlotRange[]): string {
  const names = ranges.map(({ first, last }) => (first === last ? `${first}` : `${first}-${last}`));
  const more = names.length > MAX_NAMED_RANGES ? ',…' : '';
  return `slots ${names.slice(0, MAX_NAMED_RANGES).join(',')}${more}`;
}

/** Asks the nodes who serves a slot. It remembers every node, because those in the address may die. */
class SlotMap {
  readonly #address: RedisAddress;
  #nodes: readonly HostAndPort[] = [];

  constructor(address: RedisAddress, ranges: readonly HashSlotRange[]) {
    this.#address = address;
    this.#rememberNodes(ranges);
  }

  findMaster(slot: number, turn: number, limits: RedisRequestLimits): Promise<HostAndPort> {
    const problem = `no node of the Redis Cluster reports a master for slot ${slot}`;
    return askRedisNodesInTurn(rotateList(this.#nodes, turn), problem, async (node) => {
      const ranges = await withRedisSession(this.#address, node, limits, (redis) =>
        fetchHashSlotRanges(redis, node),
      );
      const master = ranges.find((range) => containsSlot(range, slot))?.master;
      if (!master) throw new Error(`slot ${slot} is not assigned`);
      this.#rememberNodes(ranges);
      return master;
    });
  }

  #rememberNodes(ranges: readonly HashSlotRange[]): void {
    const announced = ranges.flatMap(({ master, replicas }) => [master, ...replicas]);
    const nodes = [...announced, ...this.#address.nodes];
    this.#nodes = [...new Map(nodes.map((node) => [formatHostAndPort(node), node])).values()];
  }
}
