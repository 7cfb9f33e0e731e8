import type { Ms, OpinionState } from '../../base/model.ts';
import { positiveParam } from '../../base/util/params.ts';
import { defaultAllowance, definePattern, type NodeNumber } from './define.ts';

const HEADER_BYTES = 2256;
const ENTRY_BYTES = 104;

/** The node looks at its peers so often in an interval. */
const CHECKS = 10;
/** Reports are valid, and a failure is final, for so many timeouts. */
const VALIDITY = 2;

/**
 * All nodes are masters with slots. A node that suspects another one says so in all its messages, and declares it dead when most masters agree.
 * That majority is one of all nodes, so two nodes alone can only suspect one another. Nodes talk over TCP, which repeats what was lost: here,
 * a ping without an answer is repeated once per interval.
 */
export default definePattern({
  name: 'redis-cluster',
  description: 'nodes ping each other periodically, and declare a node dead when a majority suspects it',
  cite: 'Valkey and Redis, cluster_legacy.c: clusterCron, markNodeAsFailingIfNeeded; their defaults, with 1 s as the interval',
  counts: 'dead',
  most: { nodes: 1000, why: 'each node pings all others within half a timeout' },
  params: {
    timeout: positiveParam(15, 'Time without a reply before a peer is suspected, in intervals.'),
  },
  watches: (_, _peer, size) => size > 2,
  // a failure is final for two timeouts, and the next ping can be half a timeout away
  allowance: ({ timeout }, cluster) =>
    (VALIDITY + 0.5) * timeout * cluster.interval + defaultAllowance(cluster),
  create({ timeout: intervals }, node) {
    const { self, size, interval } = node;
    const timeout = intervals * interval;
    const quorum = Math.floor(size / 2) + 1;
    const peers = Array.from({ length: size }, unknown);
    let checks = 0;

    const become = (peer: NodeNumber, state: OpinionState): void => {
      peers[peer]!.state = state;
      node.think(peer, state);
    };
    const isPinged = ({ pinged }: Peer): boolean => pinged !== undefined;
    const say = (to: NodeNumber, kind: 'ping' | 'pong'): void => {
      const wanted = Math.min(size - 2, Math.max(3, Math.floor(size / 10)));
      const chosen = new Set<NodeNumber>();
      for (let tries = 0; tries < 3 * wanted && chosen.size < wanted; tries++) {
        const one = Math.floor(size * node.random());
        if (one !== self && one !== to && peers[one]!.state !== 'suspect') chosen.add(one);
      }
      peers.forEach(({ state }, peer) => state === 'suspect' && chosen.add(peer));
      const news = Array.from(chosen, (peer): News => {
        const { state, answered } = peers[peer]!;
        // in whole seconds
        return { peer, fails: state !== 'trust', answered: interval * Math.floor(answered / interval) };
      });
      node.send(to, kind, news, HEADER_BYTES + ENTRY_BYTES * news.length);
    };
    const ping = (peer: NodeNumber): void => {
      peers[peer]!.pinged ??= node.now();
      peers[peer]!.repeated = node.now();
      say(peer, 'ping');
    };
    const judge = (peer: NodeNumber): void => {
      const { state, reports } = peers[peer]!;
      for (const [from, at] of reports) if (node.now() - at > VALIDITY * timeout) reports.delete(from);
      if (state !== 'suspect' || reports.size + 1 < quorum) return;
      fail(peer);
      for (let to = 0; to < size; to++) if (to !== self) node.send(to, 'fail', peer, HEADER_BYTES);
    };
    const fail = (peer: NodeNumber): void => {
      peers[peer]!.failed = node.now();
      become(peer, 'dead');
    };
    /** Of five nodes at random, the one that answered longest ago. */
    const pingAny = (): void => {
      const drawn = Array.from({ length: 5 }, () => Math.floor(size * node.random()));
      const idle = drawn.filter((peer) => peer !== self && !isPinged(peers[peer]!));
      const [oldest] = idle.toSorted((a, b) => peers[a]!.answered - peers[b]!.answered);
      if (oldest !== undefined) ping(oldest);
    };
    const check = (number: NodeNumber): void => {
      const peer = peers[number]!;
      const now = node.now();
      const silence = Math.min(now - (peer.pinged ?? now), now - peer.heard);
      if (isPinged(peer) ? now - peer.repeated >= interval : now - peer.answered > timeout / 2) ping(number);
      if (silence > timeout && peer.state === 'trust') become(number, 'suspect');
    };
    const hear = (from: NodeNumber, news: readonly News[]): void => {
      peers[from]!.heard = node.now();
      for (const { peer, fails, answered } of news) {
        if (peer === self) continue;
        const known = peers[peer]!;
        if (fails) {
          known.reports.set(from, node.now());
          judge(peer);
        } else known.reports.delete(from);
        const isQuiet = !fails && known.state === 'trust' && !isPinged(known) && known.reports.size === 0;
        if (isQuiet) known.answered = Math.max(known.answered, answered);
      }
    };

    node.every(interval / CHECKS, () => {
      if (++checks % CHECKS === 0) pingAny();
      for (let peer = 0; peer < size; peer++) if (peer !== self) check(peer);
    });
    return {
      ping(from, news: readonly News[]) {
        say(from, 'pong');
        hear(from, news);
      },
      pong(from, news: readonly News[]) {
        const peer = peers[from]!;
        peer.answered = node.now();
        peer.pinged = undefined;
        const isOver = peer.state === 'dead' && node.now() - peer.failed > VALIDITY * timeout;
        if (peer.state === 'suspect' || isOver) become(from, 'trust');
        hear(from, news);
      },
      fail(from, peer: NodeNumber) {
        peers[from]!.heard = node.now();
        if (peer !== self && peers[peer]!.state !== 'dead') fail(peer);
      },
    };
  },
});

interface Peer {
  state: OpinionState;
  /** When it was pinged, if it did not answer yet. */
  pinged: Ms | undefined;
  repeated: Ms;
  answered: Ms;
  heard: Ms;
  failed: Ms;
  /** When others last said that it fails. */
  readonly reports: Map<NodeNumber, Ms>;
}

const unknown = (): Peer => ({
  state: 'trust',
  pinged: undefined,
  repeated: 0,
  heard: 0,
  failed: 0,
  // so it is pinged at once
  answered: Number.NEGATIVE_INFINITY,
  reports: new Map<NodeNumber, Ms>(),
});

/** What a message says about another node. */
interface News {
  readonly peer: NodeNumber;
  readonly fails: boolean;
  readonly answered: Ms;
}
