import * as z from 'zod';
import type { Ms } from '../../base/model.ts';
import { param, positiveParam, wholeParam } from '../../base/util/params.ts';
import {
  defaultAllowance,
  definePattern,
  type Handlers,
  type NodeNumber,
  type PatternNode,
  type PatternTimer,
} from './define.ts';

/**
 * SWIM, with the three parts of Lifeguard. Once per interval, each node pings another one. If no answer arrives, it asks helpers to ping that
 * node too. If they get no answer either, it suspects the node. Pings and answers carry the news to everyone. A suspected node that hears
 * of it refutes it; one that does not is declared dead.
 */
export default definePattern({
  name: 'swim',
  description:
    'each node probes one peer per interval, falls back to indirect probes, and lets a suspected peer refute the suspicion',
  cite: 'Das, Gupta and Motivala, DSN 2002; Lifeguard: Dadgar, Phillips and Currey, DSN 2018; memberlist’s defaults',
  counts: 'dead',
  params: {
    timeout: param(
      '50%',
      'Timeout of a direct probe before indirect probes start, as a fraction of the interval.',
    ),
    helpers: wholeParam(3, 'Number of nodes that are asked to probe an unresponsive peer indirectly.', 0),
    suspicion: z
      .number()
      .min(0)
      .default(4)
      .describe(
        'Time to refute a suspicion, in intervals. Above ten nodes, it is multiplied by log10(nodes). With 0, a peer is declared dead at once.',
      ),
    longest: positiveParam(
      6,
      'With `suspicionByHealth`: the factor by which a suspicion lasts longer if no other node confirms it.',
    ),
    repeats: wholeParam(
      4,
      'Retransmission multiplier. A node gossips each update this many times log10(nodes + 1), rounded up.',
      0,
    ),
    reconnect: wholeParam(
      30,
      'Time between pings to a dead node, in intervals. These pings heal partitions. 0 disables them.',
      0,
    ),
    probeByHealth: param(
      true,
      'Lifeguard: a node that receives few replies assumes that it is unhealthy itself. It probes less often and uses longer timeouts.',
    ),
    suspicionByHealth: param(
      true,
      'Lifeguard: the suspicion timeout starts long, and shrinks as other nodes confirm the suspicion.',
    ),
    buddy: param(
      true,
      'Lifeguard: a ping tells a peer that it is suspected, so the peer can refute without waiting for gossip.',
    ),
  },
  // a reconnect pings one dead node at random and can be lost, so a heal can take several, each followed by gossip
  allowance: ({ reconnect }, cluster) =>
    RECONNECT_ROUNDS * (reconnect * cluster.interval + defaultAllowance(cluster)),
  create: (params, node) => new Member(params, node).handlers,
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

interface News {
  readonly about: NodeNumber;
  readonly state: 'alive' | 'suspect' | 'dead';
  /** Only the node itself raises it, to refute older news. */
  readonly version: number;
  /** Who found out. */
  readonly by: NodeNumber;
}

interface Message {
  /** The probe that it belongs to, numbered by the node that sent the ping or asked for help. */
  readonly probe: number;
  /** Whom a helper should ping. */
  readonly target?: NodeNumber;
  readonly news: readonly News[];
}

interface Suspicion {
  readonly since: Ms;
  /** All nodes that share it. */
  readonly by: Set<NodeNumber>;
  cancel(): void;
}

const NUMBER_BYTES = 4;
/** About as much as in memberlist, which writes the names of nodes and fields. */
const NEWS_BYTES = 50;
/** A helper reports a failure after this share of the timeout, so that the report arrives in time. */
const HELPER_SHARE = 0.8;
/** Lifeguard's local health: 0 is healthy. */
const WORST_HEALTH = 8;
const RECONNECT_ROUNDS = 3;

class Member {
  readonly #params: Params;
  readonly #node: PatternNode;
  readonly #round: Round;
  /** undefined while there is no news to pass on, which is nearly always. */
  #gossip: Gossip | undefined;
  /** The latest about each node. Those without any are alive. */
  readonly #known = new Map<NodeNumber, News>();
  /** Bit `node % 32` is set if anything is known about such a node. Large clusters spend most of their time on looking nodes up. */
  #knownBits = 0;
  readonly #suspicions = new Map<NodeNumber, Suspicion>();
  /** By the id of our own ping. */
  readonly #helping = new Map<number, { readonly asker: NodeNumber; readonly probe: number }>();
  /** The ping whose answer it waits for; 0 if there is none. */
  #probe = 0;
  #target: NodeNumber = 0;
  /** Helpers that have not reported back; 1 if none was asked. */
  #silentHelpers = 1;
  readonly #next: PatternTimer;
  /** The wait for the answer to its ping. */
  readonly #waiting: PatternTimer;
  #pings = 0;
  #version = 0;
  #health = 0;

  constructor(params: Params, node: PatternNode) {
    this.#params = params;
    this.#node = node;
    this.#round = new Round(node);
    this.#next = node.timer(this.#nextInterval);
    this.#waiting = node.timer(this.#askHelpers);
    this.#next.set(node.random() * node.interval);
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
        this.#waiting.stop();
        this.#changeHealth(-1);
        return;
      }
      const helped = this.#helping.get(probe);
      if (!helped) return;
      this.#helping.delete(probe);
      this.#send(helped.asker, 'ack', helped.probe);
    },
    help: (asker, { probe, target, news }: Message) => {
      this.#learn(news);
      const ping = ++this.#pings;
      this.#helping.set(ping, { asker, probe });
      this.#send(target!, 'ping', ping);
      this.#node.after(HELPER_SHARE * this.#params.timeout * this.#node.interval, () => {
        if (this.#helping.delete(ping)) this.#send(asker, 'no-ack', probe);
      });
    },
    'no-ack': (_, { probe, news }: Message) => {
      this.#learn(news);
      if (this.#probe === probe) this.#silentHelpers--;
    },
  };

  // Failure detection

  // a large cluster does this millions of times, so nothing here needs a function of its own
  readonly #nextInterval = (): void => {
    if (this.#probe > 0) this.#probeFailed();
    const { timeout, probeByHealth } = this.#params;
    const interval = this.#node.interval * (probeByHealth ? this.#health + 1 : 1);
    this.#next.set(interval);
    const target = this.#round.next(this.#isWorthAPing);
    if (target === undefined) return;
    this.#probe = ++this.#pings;
    this.#target = target;
    this.#silentHelpers = 1;
    this.#send(target, 'ping', this.#probe);
    this.#waiting.set(timeout * interval);
  };

  readonly #isWorthAPing = (peer: NodeNumber): boolean => this.#latest(peer)?.state !== 'dead';

  /** A dead node that hears of it refutes it. Without this, both sides of a partition would ignore each other for good. */
  #reconnect(): void {
    const dead = [...this.#known.values()].filter(({ state }) => state === 'dead');
    const one = dead[Math.floor(this.#node.random() * dead.length)];
    if (one) this.#send(one.about, 'ping', ++this.#pings);
  }

  readonly #askHelpers = (): void => {
    const helpers = this.#helpersFor(this.#target);
    if (helpers.size > 0) this.#silentHelpers = helpers.size;
    for (const helper of helpers) this.#send(helper, 'help', this.#probe, this.#target);
  };

  #helpersFor(target: NodeNumber): Set<NodeNumber> {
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
    this.#waiting.stop();
    // if all helpers report back, this node is well, and the target is not
    this.#changeHealth(this.#silentHelpers);
    const version = this.#latest(target)?.version ?? 0;
    this.#consider({ about: target, state: 'suspect', version, by: this.#node.self });
  }

  #changeHealth(change: number): void {
    this.#health = Math.min(WORST_HEALTH, Math.max(0, this.#health + change));
  }

  #latest(about: NodeNumber): News | undefined {
    return (this.#knownBits & (1 << about)) === 0 ? undefined : this.#known.get(about);
  }

  #spread(news: News): void {
    const times = this.#params.repeats * Math.ceil(Math.log10(this.#node.size + 1));
    if (times === 0) return;
    this.#gossip ??= new Gossip(times);
    this.#gossip.add(news);
  }

  // Suspicion

  #learn(news: readonly News[]): void {
    for (const one of news) this.#consider(one);
  }

  /** Believes news and passes it on, unless it is old. */
  #consider(news: News): void {
    const { about, state } = news;
    if (about === this.#node.self) {
      this.#refute(news);
      return;
    }
    const known = this.#latest(about);
    const suspicion = this.#suspicions.get(about);
    if (suspicion && state === 'suspect' && news.version === known!.version) {
      if (suspicion.by.has(news.by) || suspicion.by.size > confirmationsNeeded(this.#params, this.#node.size))
        return;
      this.#spread(news);
      this.#suspect(news, suspicion);
      return;
    }
    if (!overrides(news, known)) return;
    this.#known.set(about, news);
    this.#knownBits |= 1 << about;
    this.#spread(news);
    suspicion?.cancel();
    this.#suspicions.delete(about);
    this.#node.think(about, state === 'alive' ? 'trust' : state);
    if (state === 'suspect')
      this.#suspect(news, { since: this.#node.now(), by: new Set(), cancel: () => undefined });
  }

  #refute({ state, version }: News): void {
    if (state === 'alive' || version < this.#version) return;
    this.#version = version + 1;
    this.#changeHealth(1);
    this.#spread(this.#alive);
  }

  get #alive(): News {
    const { self } = this.#node;
    return { about: self, state: 'alive', version: this.#version, by: self };
  }

  /** Each node that shares a suspicion shortens it. */
  #suspect({ about, version, by }: News, suspicion: Suspicion): void {
    const { self, size, interval } = this.#node;
    suspicion.by.add(by);
    suspicion.cancel();
    const length = interval * suspicionTimeout(this.#params, size, suspicion.by.size - 1);
    const left = suspicion.since + length - this.#node.now();
    const die = (): void => this.#consider({ about, state: 'dead', version, by: self });
    this.#suspicions.set(about, suspicion);
    if (left > 0) suspicion.cancel = this.#node.after(left, die);
    else die();
  }

  #send(to: NodeNumber, kind: 'ping' | 'ack' | 'help' | 'no-ack', probe: number, target?: NodeNumber): void {
    const news = this.#newsFor(to, kind === 'ping');
    const message: Message = target === undefined ? { probe, news } : { probe, target, news };
    const numbers = target === undefined ? 1 : 2;
    this.#node.send(to, kind, message, numbers * NUMBER_BYTES + news.length * NEWS_BYTES);
  }

  #newsFor(to: NodeNumber, isPing: boolean): readonly News[] {
    const next = this.#gossip === undefined ? NO_NEWS : this.#gossip.next();
    if (this.#gossip?.isEmpty) this.#gossip = undefined;
    const known = this.#latest(to);
    const mustKnow = known?.state === 'dead' || (known?.state === 'suspect' && this.#params.buddy && isPing);
    if (!mustKnow && this.#version === 0) return next;
    // others may have missed that this node lives
    return [...next, ...(mustKnow ? [known] : []), ...(this.#version > 0 ? [this.#alive] : [])];
  }
}

const SEVERITY = { alive: 0, suspect: 1, dead: 2 } as const;

/** Of the same version, the worse news counts. */
function overrides(
  news: News,
  known: Pick<News, 'state' | 'version'> = { state: 'alive', version: 0 },
): boolean {
  if (news.version !== known.version) return news.version > known.version;
  return SEVERITY[news.state] > SEVERITY[known.state];
}

/** How many other nodes must share a suspicion until it is as short as it gets. */
function confirmationsNeeded({ suspicion, suspicionByHealth }: SuspicionParams, size: number): number {
  const needed = suspicion - 2;
  return suspicionByHealth && needed <= size - 2 ? Math.max(0, needed) : 0;
}

/** How long a node can refute a suspicion that so many others share, in intervals. */
export function suspicionTimeout(params: SuspicionParams, size: number, confirmations: number): number {
  const shortest = params.suspicion * Math.max(1, Math.log10(size));
  const needed = confirmationsNeeded(params, size);
  if (confirmations >= needed) return shortest;
  const longest = params.longest * shortest;
  return longest - (longest - shortest) * (Math.log(confirmations + 1) / Math.log(needed + 1));
}

/** News that a node passes on with its messages. */
class Gossip {
  /** How often each is sent. */
  readonly #repeats: number;
  /** By the node that it is about. */
  readonly #queue = new Map<NodeNumber, { readonly news: News; sent: number }>();

  constructor(repeats: number) {
    this.#repeats = repeats;
  }

  get isEmpty(): boolean {
    return this.#queue.size === 0;
  }

  /** Replaces older news about the same node. */
  add(news: News): void {
    this.#queue.set(news.about, { news, sent: 0 });
  }

  /** For the next message: what was sent least often. */
  next(): readonly News[] {
    let next = [...this.#queue.values()];
    if (next.length > MOST_NEWS) next = next.sort((a, b) => a.sent - b.sent).slice(0, MOST_NEWS);
    for (const one of next) if (++one.sent >= this.#repeats) this.#queue.delete(one.news.about);
    return next.map(({ news }) => news);
  }
}

const NO_NEWS: readonly News[] = [];
/** As many as fit into a packet of 1,400 bytes. */
const MOST_NEWS = Math.floor(1400 / NEWS_BYTES);

/**
 * Visits all other nodes in random order, then again in another one. Two visits to a node are less than two rounds apart. Steps of a fixed
 * length need no list, which would be large in large clusters.
 */
class Round {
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

  /** undefined if none fits. */
  next(fits: (peer: NodeNumber) => boolean): NodeNumber | undefined {
    for (let tries = 0; tries < 2 * this.#length; tries++) {
      if (this.#visited === this.#length) this.#begin();
      const peer = otherNode(this.#node, this.#place);
      this.#place = (this.#place + this.#step) % this.#length;
      this.#visited++;
      if (fits(peer)) return peer;
    }
    return undefined;
  }

  #begin(): void {
    this.#visited = 0;
    this.#place = Math.floor(this.#node.random() * this.#length);
    // it reaches every place only without a common divisor
    do this.#step = 1 + Math.floor(this.#node.random() * this.#length);
    while (commonDivisor(this.#step, this.#length) > 1);
  }
}

/** The other nodes, numbered from 0. */
function otherNode({ self, size }: PatternNode, index: number): NodeNumber {
  return (self + 1 + index) % size;
}

function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b);
}
