import { defineParam } from '../../base/util/params.ts';
import { definePattern } from './define.ts';

const LEADER = 0;

export default definePattern({
  name: 'star',
  description: 'all nodes exchange heartbeats only with the first node, which alone detects their crashes',
  cite: 'HDFS DataNodes and their NameNode',
  params: {
    mutual: defineParam(
      true,
      'Whether the first node also sends heartbeats, so that the other nodes can detect its crash.',
    ),
  },
  watches: (node, peer, _, { mutual }) => node === LEADER || (mutual && peer === LEADER),
  most: { nodes: 10_000, why: 'larger clusters need too much memory' },
  create({ mutual }, node) {
    const { self, size } = node;
    if (self !== LEADER) node.every(node.interval, () => node.send(LEADER, 'heartbeat'));
    else if (mutual)
      node.every(node.interval, () => {
        for (let peer = 1; peer < size; peer++) node.send(peer, 'heartbeat');
      });
    return { heartbeat: (from) => node.heard(from) };
  },
});
