import type { Ms, OpinionState } from '../../base/model/cluster.ts';
import { definePositiveParam } from '../../base/util/params.ts';
import { defaultAllowance, definePattern, type NodeNumber } from './define.ts';

/** The size of a cluster message without its gossip entries: the offset of `data` in Redis's `clusterMsg`. */
const HEADER_BYTES = 2256;
const ENTRY_BYTES = 104;

/** How many times per interval a node checks its peers, as Redis does in `clusterCron`. */
const CHECKS_PER_INTERVAL = 10;
/**
 * How long another node's failure report stays valid, in multiples of the node timeout. A dead node also
 * stays dead for at least this long. These are Redis's CLUSTER_FAIL_REPORT_VALIDITY_MULT and
 * CLUSTER_FAIL_UNDO_TIME_MULT.
 */
const VALIDITY_IN_TIMEOUTS = 2;

/**
 * Redis Cluster's failure detection, where every node is a master with slots. A node gossips its suspicions
 * in every ping and pong, and declares a peer dead when a majority of the masters agree. The majority is
 * counted over all nodes, so in a cluster of two, a node can be suspected but never declared dead. Real nodes
 * rely on TCP to retransmit. This model resends an unanswered ping once per interval instead.
 */
export default definePattern({
  name: 'redis-cluster',
  description: 'nodes ping each other periodically, and declare a node dead when a majority suspects it',
  cite: 'Valkey and Redis, cluster_legacy.c: clusterCron, markNodeAsFailingIfNeeded; their defaults, with 1 s as the interval',
  counts: 'dead',
  most: { nodes: 1000, why: 'each node pings all others within half a timeout' },
  params: {
    timeout: definePositiveParam(15, 'Time without a reply before a peer is suspected, in intervals.'),
  },
  watches: (_, _peer, size) => size > 2,
  // A dead node stays dead for two timeouts, and the next ping can be up to half a timeout later.
  allowance: ({ timeout }, cluster) =>
    (VALIDITY_IN_TIMEOUTS + 0.5) * timeout * cluster.interval + defaultAllowance(cluster),
  create({ timeout: intervals }, node) {
    const { self, size, interval } = node;
    const timeout = intervals * interval;
    const quorum = Math.floor(size / 2) + 1;
    const peers = Array.from({ length: size }, createPeer);
    let checks = 0;

    const setState = (peer: NodeNumber, state: OpinionState): void => {
      peers[peer]!.state = state;
      node.think(peer, state);
    };
    const isPinged = ({ pinged }: Peer): boolean => pinged !== undefined;
    const sendWithGossip = (to: NodeNumber, kind: 'ping' | 'pong'): void => {
      const entryCount = Math.min(size - 2, Math.max(3, Math.floor(size / 10)));
      const chosen = new Set<NodeNumber>();
      for (let tries = 0; tries < 3 * entryCount && chosen.size < entryCount; tries++) {
        const drawnPeer = Math.floor(size * node.random());
        if (drawnPeer !== self && drawnPeer !== to && peers[drawnPeer]!.state !== 'suspect')
          chosen.add(drawnPeer);
      }
      peers.forEach(({ state }, peer) => state === 'suspect' && chosen.add(peer));
      const gossip = Array.from(chosen, (peer): GossipEntry => {
        const { state, answered } = peers[peer]!;
        // Redis gossips the time of a peer's last reply in whole seconds. In this model, one interval stands
        // for one second.
        return { peer, fails: state !== 'trust', answered: interval * Math.floor(answered / interval) };
      });
      node.send(to, kind, gossip, HEADER_BYTES + ENTRY_BYTES * gossip.length);
    };
    const ping = (peer: NodeNumber): void => {
      peers[peer]!.pinged ??= node.now();
      peers[peer]!.repeated = node.now();
      sendWithGossip(peer, 'ping');
    };
    const markFailedIfQuorum = (peer: NodeNumber): void => {
      const { state, reports } = peers[peer]!;
      for (const [from, at] of reports)
        if (node.now() - at > VALIDITY_IN_TIMEOUTS * timeout) reports.delete(from);
      if (state !== 'suspect' || reports.size + 1 < quorum) return;
      fail(peer);
      for (let to = 0; to < size; to++) if (to !== self) node.send(to, 'fail', peer, HEADER_BYTES);
    };
    const fail = (peer: NodeNumber): void => {
      peers[peer]!.failed = node.now();
      setState(peer, 'dead');
    };
    /**
     * Draws five random peers, and pings the one whose last pong is oldest. Peers with a pending ping are
     * skipped.
     */
    const pingRandomPeer = (): void => {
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
      if (silence > timeout && peer.state === 'trust') setState(number, 'suspect');
    };
    const applyGossip = (from: NodeNumber, gossip: readonly GossipEntry[]): void => {
      peers[from]!.heard = node.now();
      for (const { peer, fails, answered } of gossip) {
        if (peer === self) continue;
        const peerState = peers[peer]!;
        if (fails) {
          peerState.reports.set(from, node.now());
          markFailedIfQuorum(peer);
        } else peerState.reports.delete(from);
        const isQuiet =
          !fails && peerState.state === 'trust' && !isPinged(peerState) && peerState.reports.size === 0;
        if (isQuiet) peerState.answered = Math.max(peerState.answered, answered);
      }
    };

    node.every(interval / CHECKS_PER_INTERVAL, () => {
      if (++checks % CHECKS_PER_INTERVAL === 0) pingRandomPeer();
      for (let peer = 0; peer < size; peer++) if (peer !== self) check(peer);
    });
    return {
      ping(from, gossip: readonly GossipEntry[]) {
        sendWithGossip(from, 'pong');
        applyGossip(from, gossip);
      },
      pong(from, gossip: readonly GossipEntry[]) {
        const peer = peers[from]!;
        peer.answered = node.now();
        peer.pinged = undefined;
        const hasFailureExpired =
          peer.state === 'dead' && node.now() - peer.failed > VALIDITY_IN_TIMEOUTS * timeout;
        if (peer.state === 'suspect' || hasFailureExpired) setState(from, 'trust');
        applyGossip(from, gossip);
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
  /** When the oldest unanswered ping was sent. Undefined if no ping is pending. */
  pinged: Ms | undefined;
  /** When the latest ping was sent, including a retry. */
  repeated: Ms;
  /** When the peer last replied to a ping, as seen by this node or gossiped by another. */
  answered: Ms;
  /** When any message last arrived from the peer. */
  heard: Ms;
  /** When the peer was last declared dead. */
  failed: Ms;
  /** For each node that reports this peer as failing, the time of its latest report. */
  readonly reports: Map<NodeNumber, Ms>;
}

const createPeer = (): Peer => ({
  state: 'trust',
  pinged: undefined,
  repeated: 0,
  heard: 0,
  failed: 0,
  // A peer that has never replied is pinged at the first check.
  answered: Number.NEGATIVE_INFINITY,
  reports: new Map<NodeNumber, Ms>(),
});

/** A gossip entry: the sender's view of one other node. */
interface GossipEntry {
  readonly peer: NodeNumber;
  readonly fails: boolean;
  readonly answered: Ms;
}
