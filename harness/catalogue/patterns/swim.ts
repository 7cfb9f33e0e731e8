import * as z from 'zod';
import type { Ms } from '../../base/model/cluster.ts';
import { defineIntegerParam, defineParam, definePositiveParam } from '../../base/util/params.ts';
import {
  defaultAllowance,
  definePattern,
  type Handlers,
  type NodeNumber,
  type PatternNode,
  type PatternTimer,
} from './define.ts';

/**
 * SWIM with the three extensions of Lifeguard. Once per interval, each node pings one peer. If no ack
 * arrives, it asks helpers to probe the peer indirectly, and suspects the peer if they get no ack either.
 * Membership updates are piggybacked on pings and acks. A node that learns that it is suspected refutes the
 * suspicion, and a node that does not refute it in time is declared dead.
 */
export default definePattern({
  name: 'swim',
  description:
    'each node probes one peer per interval, falls back to indirect probes, and lets a suspected peer refute the suspicion',
  cite: 'Das, Gupta and Motivala, DSN 2002; Lifeguard: Dadgar, Phillips and Currey, DSN 2018; memberlist’s defaults',
  counts: 'dead',
  params: {
    timeout: defineParam(
      '50%',
      'Timeout of a direct probe before indirect probes start, as a fraction of the interval.',
    ),
    helpers: defineIntegerParam(
      3,
      'Number of nodes that are asked to probe an unresponsive peer indirectly.',
      0,
    ),
    suspicion: z
      .number()
      .min(0)
      .default(4)
      .describe(
        'Time to refute a suspicion, in intervals. Above ten nodes, it is multiplied by log10(nodes). With 0, a peer is declared dead at once.',
      ),
    longest: definePositiveParam(
      6,
      'With `suspicionByHealth`: the factor by which a suspicion lasts longer if no other node confirms it.',
    ),
    repeats: defineIntegerParam(
      4,
      'Retransmission multiplier. A node gossips each update this many times log10(nodes + 1), rounded up.',
      0,
    ),
    reconnect: defineIntegerParam(
      30,
      'Time between pings to a dead node, in intervals. These pings heal partitions. 0 disables them.',
      0,
    ),
    probeByHealth: defineParam(
      true,
      'Lifeguard: a node that receives few replies assumes that it is unhealthy itself. It probes less often and uses longer timeouts.',
    ),
    suspicionByHealth: defineParam(
      true,
      'Lifeguard: the suspicion timeout starts long, and shrinks as other nodes confirm the suspicion.',
    ),
    buddy: defineParam(
      true,
      'Lifeguard: a ping tells a peer that it is suspected, so the peer can refute without waiting for gossip.',
    ),
  },
  // A node pings one random dead peer per `reconnect` period, and that ping can be lost. Healing a partition
  // can therefore take several periods, each followed by gossip.
  allowance: ({ reconnect }, cluster) =>
    RECONNECT_ROUNDS * (reconnect * cluster.interval + defaultAllowance(cluster)),
  create: (params, node) => new SwimNode(params, node).handlers,
});

interface Params {
  readonly timeout: number;
  readonly helpers: number;
  readonly suspicion: number;
  readonly longest: number;
  readonly repeats: number;
  readonly reconnect: number;
  readonly probeByHealth: boolean;
  readonly suspicionByHealth: boolean;
  readonly buddy: boolean;
}

type SuspicionParams = Pick<Params, 'suspicion' | 'longest' | 'suspicionByHealth'>;

interface Update {
  readonly about: NodeNumber;
  readonly state: 'alive' | 'suspect' | 'dead';
  /**
   * SWIM's incarnation number. Only the node that the update is about increments it, to refute older updates.
   */
  readonly version: number;
  /** The node that originated the update. */
  readonly by: NodeNumber;
}

interface Message {
  /**
   * The sequence number of the probe that this message belongs to. The node that sent the ping or requested
   * the indirect probe assigns it.
   */
  readonly probe: number;
  /** The node that a helper should ping. Present only in a request for an indirect probe. */
  readonly target?: NodeNumber;
  readonly news: readonly Update[];
}

interface Suspicion {
  readonly since: Ms;
  /** The nodes that have independently raised this suspicion. */
  readonly by: Set<NodeNumber>;
  cancel(): void;
}

const NUMBER_BYTES = 4;
/**
 * The size of one membership update in a message. It approximates the size in memberlist, whose updates
 * include node names and field names.
 */
const UPDATE_BYTES = 50;
/**
 * A node that probes on behalf of another reports failure (a nack) after this fraction of the probe timeout,
 * so that the report arrives in time.
 */
const NACK_TIMEOUT_FRACTION = 0.8;
/**
 * The upper limit of Lifeguard's local health score. A node with a score of 0 is healthy, and each further
 * point lengthens its probe interval by one heartbeat interval.
 */
const MAX_HEALTH_SCORE = 8;
/**
 * The number of `reconnect` periods that the allowance includes. It covers the slowest readmission of a node
 * in simulation, with a margin.
 */
const RECONNECT_ROUNDS = 3;

class SwimNode {
  readonly #params: Params;
  readonly #node: PatternNode;
  readonly #round: ProbeOrder;
  /** The updates waiting to be gossiped. Undefined while there are none, which is nearly always. */
  #gossip: GossipQueue | undefined;
  /** The latest update about each node. A node without an entry is alive. */
  readonly #updates = new Map<NodeNumber, Update>();
  /**
   * A 32-bit filter that avoids most lookups in `#updates`, which would dominate the CPU time of large
   * clusters. Bit `n % 32` is set once node `n` has an entry there.
   */
  #updateBits = 0;
  readonly #suspicions = new Map<NodeNumber, Suspicion>();
  /** The pings that this node has sent on behalf of other nodes, keyed by the ping's sequence number. */
  readonly #indirectProbes = new Map<number, { readonly asker: NodeNumber; readonly probe: number }>();
  /** The sequence number of this node's probe that is awaiting an ack, or 0 if there is none. */
  #probe = 0;
  #target: NodeNumber = 0;
  /**
   * The number of nodes that were asked for an indirect probe and have not reported its failure (a nack). It
   * is 1 if no node was asked. If the probe fails, the local health score worsens by this amount.
   */
  #silentHelpers = 1;
  readonly #intervalTimer: PatternTimer;
  /** The timer for the direct probe's timeout, which starts the indirect probes. */
  readonly #ackTimer: PatternTimer;
  #pings = 0;
  #version = 0;
  #health = 0;

  constructor(params: Params, node: PatternNode) {
    this.#params = params;
    this.#node = node;
    this.#round = new ProbeOrder(node);
    this.#intervalTimer = node.timer(this.#nextInterval);
    this.#ackTimer = node.timer(this.#askHelpers);
    this.#intervalTimer.set(node.random() * node.interval);
    if (params.reconnect > 0) node.every(params.reconnect * node.interval, () => this.#reconnect());
  }

  readonly handlers: Handlers = {
    ping: (from, { probe, news }: Message) => {
      this.#learn(news);
      this.#send(from, 'ack', probe);
    },
    ack: (_, { probe, news }: Message) => {
      this.#learn(news);
      if (this.#probe === probe) {
        this.#probe = 0;
        this.#ackTimer.stop();
        this.#changeHealth(-1);
        return;
      }
      const helped = this.#indirectProbes.get(probe);
      if (!helped) return;
      this.#indirectProbes.delete(probe);
      this.#send(helped.asker, 'ack', helped.probe);
    },
    help: (asker, { probe, target, news }: Message) => {
      this.#learn(news);
      const ping = ++this.#pings;
      this.#indirectProbes.set(ping, { asker, probe });
      this.#send(target!, 'ping', ping);
      this.#node.after(NACK_TIMEOUT_FRACTION * this.#params.timeout * this.#node.interval, () => {
        if (this.#indirectProbes.delete(ping)) this.#send(asker, 'no-ack', probe);
      });
    },
    'no-ack': (_, { probe, news }: Message) => {
      this.#learn(news);
      if (this.#probe === probe) this.#silentHelpers--;
    },
  };

  // Large clusters run this callback millions of times, so it avoids allocating closures.
  readonly #nextInterval = (): void => {
    if (this.#probe > 0) this.#probeFailed();
    const { timeout, probeByHealth } = this.#params;
    const interval = this.#node.interval * (probeByHealth ? this.#health + 1 : 1);
    this.#intervalTimer.set(interval);
    const target = this.#round.next(this.#isProbeable);
    if (target === undefined) return;
    this.#probe = ++this.#pings;
    this.#target = target;
    this.#silentHelpers = 1;
    this.#send(target, 'ping', this.#probe);
    this.#ackTimer.set(timeout * interval);
  };

  readonly #isProbeable = (peer: NodeNumber): boolean => this.#latest(peer)?.state !== 'dead';

  /**
   * Pings a random dead node, which refutes its death if it is alive. Without this, the two sides of a healed
   * partition would ignore each other forever.
   */
  #reconnect(): void {
    const dead = [...this.#updates.values()].filter(({ state }) => state === 'dead');
    const update = dead[Math.floor(this.#node.random() * dead.length)];
    if (update) this.#send(update.about, 'ping', ++this.#pings);
  }

  readonly #askHelpers = (): void => {
    const helpers = this.#chooseHelpers(this.#target);
    if (helpers.size > 0) this.#silentHelpers = helpers.size;
    for (const helper of helpers) this.#send(helper, 'help', this.#probe, this.#target);
  };

  #chooseHelpers(target: NodeNumber): Set<NodeNumber> {
    const { size } = this.#node;
    const helpers = new Set<NodeNumber>();
    for (let tries = 0; tries < 3 * size && helpers.size < this.#params.helpers; tries++) {
      const peer = otherNode(this.#node, Math.floor(this.#node.random() * (size - 1)));
      if (peer !== target && (this.#latest(peer)?.state ?? 'alive') === 'alive') helpers.add(peer);
    }
    return helpers;
  }

  #probeFailed(): void {
    const target = this.#target;
    this.#probe = 0;
    this.#ackTimer.stop();
    // If every node that probed indirectly has sent a nack, this node can evidently receive messages. Its
    // health score then stays the same.
    this.#changeHealth(this.#silentHelpers);
    const version = this.#latest(target)?.version ?? 0;
    this.#apply({ about: target, state: 'suspect', version, by: this.#node.self });
  }

  #changeHealth(change: number): void {
    this.#health = Math.min(MAX_HEALTH_SCORE, Math.max(0, this.#health + change));
  }

  #latest(about: NodeNumber): Update | undefined {
    return (this.#updateBits & (1 << about)) === 0 ? undefined : this.#updates.get(about);
  }

  #spread(news: Update): void {
    const times = this.#params.repeats * Math.ceil(Math.log10(this.#node.size + 1));
    if (times === 0) return;
    this.#gossip ??= new GossipQueue(times);
    this.#gossip.add(news);
  }

  #learn(news: readonly Update[]): void {
    for (const update of news) this.#apply(update);
  }

  /** Applies a membership update and gossips it, unless the update is stale. */
  #apply(news: Update): void {
    const { about, state } = news;
    if (about === this.#node.self) {
      this.#refute(news);
      return;
    }
    const current = this.#latest(about);
    const suspicion = this.#suspicions.get(about);
    if (suspicion && state === 'suspect' && news.version === current!.version) {
      if (suspicion.by.has(news.by) || suspicion.by.size > confirmationsNeeded(this.#params, this.#node.size))
        return;
      this.#spread(news);
      this.#suspect(news, suspicion);
      return;
    }
    if (!overrides(news, current)) return;
    this.#updates.set(about, news);
    this.#updateBits |= 1 << about;
    this.#spread(news);
    suspicion?.cancel();
    this.#suspicions.delete(about);
    this.#node.think(about, state === 'alive' ? 'trust' : state);
    if (state === 'suspect')
      this.#suspect(news, { since: this.#node.now(), by: new Set(), cancel: () => undefined });
  }

  #refute({ state, version }: Update): void {
    if (state === 'alive' || version < this.#version) return;
    this.#version = version + 1;
    this.#changeHealth(1);
    this.#spread(this.#alive);
  }

  get #alive(): Update {
    const { self } = this.#node;
    return { about: self, state: 'alive', version: this.#version, by: self };
  }

  /** Starts or shortens the suspicion timer. Each independent confirmation shortens the timeout. */
  #suspect({ about, version, by }: Update, suspicion: Suspicion): void {
    const { self, size, interval } = this.#node;
    suspicion.by.add(by);
    suspicion.cancel();
    const length = interval * computeSuspicionTimeout(this.#params, size, suspicion.by.size - 1);
    const left = suspicion.since + length - this.#node.now();
    const die = (): void => this.#apply({ about, state: 'dead', version, by: self });
    this.#suspicions.set(about, suspicion);
    if (left > 0) suspicion.cancel = this.#node.after(left, die);
    else die();
  }

  #send(to: NodeNumber, kind: 'ping' | 'ack' | 'help' | 'no-ack', probe: number, target?: NodeNumber): void {
    const news = this.#selectUpdates(to, kind === 'ping');
    const message: Message = target === undefined ? { probe, news } : { probe, target, news };
    const numbers = target === undefined ? 1 : 2;
    this.#node.send(to, kind, message, numbers * NUMBER_BYTES + news.length * UPDATE_BYTES);
  }

  #selectUpdates(to: NodeNumber, isPing: boolean): readonly Update[] {
    const next = this.#gossip === undefined ? NO_UPDATES : this.#gossip.next();
    if (this.#gossip?.isEmpty) this.#gossip = undefined;
    const current = this.#latest(to);
    const mustKnow =
      current?.state === 'dead' || (current?.state === 'suspect' && this.#params.buddy && isPing);
    if (!mustKnow && this.#version === 0) return next;
    // A node that has ever refuted a suspicion adds an "alive" update to every message, in case a peer missed
    // the refutation.
    return [...next, ...(mustKnow ? [current] : []), ...(this.#version > 0 ? [this.#alive] : [])];
  }
}

const SEVERITY = { alive: 0, suspect: 1, dead: 2 } as const;

/**
 * Whether an update supersedes the current state. For equal versions, dead overrides suspect, which overrides
 * alive.
 */
function overrides(
  news: Update,
  current: Pick<Update, 'state' | 'version'> = { state: 'alive', version: 0 },
): boolean {
  if (news.version !== current.version) return news.version > current.version;
  return SEVERITY[news.state] > SEVERITY[current.state];
}

/**
 * Returns how many other nodes must confirm a suspicion before the suspicion timeout shrinks to its minimum.
 */
function confirmationsNeeded({ suspicion, suspicionByHealth }: SuspicionParams, size: number): number {
  const needed = suspicion - 2;
  return suspicionByHealth && needed <= size - 2 ? Math.max(0, needed) : 0;
}

/** Returns the time, in intervals, that a node has to refute a suspicion with this many confirmations. */
export function computeSuspicionTimeout(
  params: SuspicionParams,
  size: number,
  confirmations: number,
): number {
  const shortest = params.suspicion * Math.max(1, Math.log10(size));
  const needed = confirmationsNeeded(params, size);
  if (confirmations >= needed) return shortest;
  const longest = params.longest * shortest;
  return longest - (longest - shortest) * (Math.log(confirmations + 1) / Math.log(needed + 1));
}

/** The queue of membership updates that a node piggybacks on its messages. */
class GossipQueue {
  /** How many times each update is sent. */
  readonly #repeats: number;
  /** The pending updates, keyed by the node that they are about. */
  readonly #queue = new Map<NodeNumber, { readonly news: Update; sent: number }>();

  constructor(repeats: number) {
    this.#repeats = repeats;
  }

  get isEmpty(): boolean {
    return this.#queue.size === 0;
  }

  /** Queues an update, replacing any older update about the same node. */
  add(news: Update): void {
    this.#queue.set(news.about, { news, sent: 0 });
  }

  /** Returns the updates for the next message, preferring those that have been sent least often. */
  next(): readonly Update[] {
    let next = [...this.#queue.values()];
    if (next.length > MAX_UPDATES_PER_MESSAGE)
      next = next.sort((a, b) => a.sent - b.sent).slice(0, MAX_UPDATES_PER_MESSAGE);
    for (const entry of next) if (++entry.sent >= this.#repeats) this.#queue.delete(entry.news.about);
    return next.map(({ news }) => news);
  }
}

const NO_UPDATES: readonly Update[] = [];
/** The number of updates that fit into a packet of 1,400 bytes. */
const MAX_UPDATES_PER_MESSAGE = Math.floor(1400 / UPDATE_BYTES);

/**
 * Implements SWIM's round-robin probe order: it visits all other nodes in random order, then again in a new
 * order. Each round steps through the nodes with a random fixed stride, because a shuffled list per node
 * would need too much memory in large clusters.
 */
class ProbeOrder {
  readonly #node: PatternNode;
  readonly #length: number;
  #visited: number;
  #place = 0;
  #step = 1;

  constructor(node: PatternNode) {
    this.#node = node;
    this.#length = node.size - 1;
    this.#visited = this.#length;
  }

  /** Returns the next peer that `isEligible` accepts, or undefined if there is none. */
  next(isEligible: (peer: NodeNumber) => boolean): NodeNumber | undefined {
    for (let tries = 0; tries < 2 * this.#length; tries++) {
      if (this.#visited === this.#length) this.#begin();
      const peer = otherNode(this.#node, this.#place);
      this.#place = (this.#place + this.#step) % this.#length;
      this.#visited++;
      if (isEligible(peer)) return peer;
    }
    return undefined;
  }

  #begin(): void {
    this.#visited = 0;
    this.#place = Math.floor(this.#node.random() * this.#length);
    // The stride visits every position only if it is coprime to the number of positions.
    do this.#step = 1 + Math.floor(this.#node.random() * this.#length);
    while (greatestCommonDivisor(this.#step, this.#length) > 1);
  }
}

/** Maps an index from 0 to `size` − 2 to a node other than this node. */
function otherNode({ self, size }: PatternNode, index: number): NodeNumber {
  return (self + 1 + index) % size;
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
