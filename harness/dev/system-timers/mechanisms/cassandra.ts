/**
 * Once a second, each Cassandra node raises its heartbeat, swaps what it knows with a random node and sometimes
 * a seed, and judges the silence of the others (Gossiper.java, FailureDetector.java).
 */
import { Rng } from '../../../base/stats/random.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

const PEER = 0;
const OBSERVER = 1;
const MAX_GAP_MS = 2000;

function startGossip(
  { observer, peer, now, between, suspect }: World,
  threshold: number,
  nodes: number,
): void {
  // Partners are drawn evenly in every run. No choice of them is the worst, because a node can be left out of
  // any number of rounds, so the extremes are those of the sample.
  const rng = new Rng(Math.floor(between(0, 2 ** 31)), 'gossip partners');
  const drawNode = (): number => Math.floor(rng.float() * nodes);
  const seed = drawNode();
  const knownHeartbeat = new Array<number>(nodes).fill(0);
  let lastNews = 0;
  let sumOfGaps = MAX_GAP_MS;
  let gaps = 1;

  const learn = (node: number, heartbeat: number): void => {
    if (node === OBSERVER && heartbeat > knownHeartbeat[OBSERVER]!) {
      if (now() - lastNews <= MAX_GAP_MS) {
        sumOfGaps += now() - lastNews;
        gaps++;
      }
      lastNews = now();
    }
    knownHeartbeat[node] = Math.max(knownHeartbeat[node]!, heartbeat);
  };
  const send = (from: number, to: number, handle: () => void): void => {
    if (to === PEER) peer.receive(handle);
    else if (from === PEER) observer.receive(handle);
    else handle();
  };
  const sendState = (from: number, to: number, then?: () => void): void => {
    const heartbeat = knownHeartbeat[from]!;
    send(from, to, () => {
      learn(to, heartbeat);
      then?.();
    });
  };
  // A digest has no state. Its acknowledgement has the partner's, and the second one has the sender's.
  const gossip = (from: number, to: number): void =>
    send(from, to, () => sendState(to, from, () => sendState(from, to)));

  for (let node = 0; node < nodes; node++) {
    (node === PEER ? peer : observer).every(1000, () => {
      if (node === PEER) knownHeartbeat[PEER]!++;
      const partner = (node + 1 + Math.floor(rng.float() * (nodes - 1))) % nodes;
      gossip(node, partner);
      if (partner !== seed && node !== seed && rng.float() < 1 / (nodes - 1)) gossip(node, seed);
      if (node === OBSERVER && (now() - lastNews) / (sumOfGaps / gaps) / Math.LN10 > threshold) suspect();
    });
  }
}

export default [
  {
    models: ['cassandra'],
    otherNodes: 10,
    // Cassandra averages the last 1,000 gaps. The mean of 300 is nearly as steady.
    warmup: 300_000,
    start: (world, values, nodes) => startGossip(world, values['phi_convict_threshold']!, nodes),
  },
] satisfies SystemTimers[];
