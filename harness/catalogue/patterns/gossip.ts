import { defineIntegerParam } from '../../base/util/params.ts';
import { HeartbeatCounters, type HeartbeatCounterUpdate } from './counters.ts';
import { defaultAllowance, definePattern } from './define.ts';

export default definePattern({
  name: 'gossip',
  description:
    'each node increments its own heartbeat counter, and sends all counters that it knows to random nodes',
  cite: 'van Renesse, Minsky and Hayden, A Gossip-Style Failure Detection Service, Middleware 1998; Cassandra’s Gossiper',
  most: { nodes: 200, why: 'each message carries a counter for every node' },
  params: { fanout: defineIntegerParam(1, 'Number of nodes that receive the counters in each round.') },
  // Gossip reaches a given node only by chance, so the slowest pair of nodes needs longer than the default
  // allowance. The factor of 3 is a judgement call.
  allowance: (_, cluster) => 3 * defaultAllowance(cluster),
  create({ fanout }, node) {
    const { self, size } = node;
    const counters = new HeartbeatCounters(node);
    node.every(node.interval, () => {
      counters.beat();
      for (let i = 0; i < fanout; i++)
        counters.send((self + 1 + Math.floor(node.random() * (size - 1))) % size, 0, size);
    });
    return { counters: (_, news: HeartbeatCounterUpdate) => counters.learn(news) };
  },
});
