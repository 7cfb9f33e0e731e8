import { defineIntegerParam } from '../../base/util/params.ts';
import { definePattern } from './define.ts';

export default definePattern({
  name: 'ring',
  description:
    'each node sends heartbeats to its successors on a ring, so the load per node does not grow with the cluster',
  cite: 'Akka’s ClusterHeartbeat.scala, with nine successors',
  params: { successors: defineIntegerParam(1, 'Number of successors that receive a node’s heartbeats.') },
  watches: (node, peer, size, { successors }) => (node - peer + size) % size <= successors,
  most: { nodes: 10_000, why: 'larger clusters need too much memory' },
  create({ successors }, node) {
    const others = Math.min(successors, node.size - 1);
    node.every(node.interval, () => {
      for (let i = 1; i <= others; i++) node.send((node.self + i) % node.size, 'heartbeat');
    });
    return { heartbeat: (from) => node.heard(from) };
  },
});
