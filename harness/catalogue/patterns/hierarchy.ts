import { defineIntegerParam, definePositiveParam } from '../../base/util/params.ts';
import { HeartbeatCounters, type HeartbeatCounterUpdate } from './counters.ts';
import { defaultAllowance, definePattern, type NodeNumber } from './define.ts';

export default definePattern({
  name: 'hierarchy',
  description:
    'nodes send heartbeats within their zone, and one representative per zone exchanges state with the other zones',
  params: {
    zone: defineIntegerParam(
      0,
      'Nodes per zone. 0 uses the square root of the cluster size, which minimizes the number of messages.',
      0,
    ),
    takeover: definePositiveParam(
      3,
      'The first node of a zone is its representative. The next node takes over after this many intervals without a heartbeat.',
    ),
  },
  allowance: ({ takeover }, cluster) => takeover * cluster.interval + defaultAllowance(cluster),
  create({ zone, takeover }, node) {
    const { self, size, interval } = node;
    const zoneSize = zone || Math.round(Math.sqrt(size));
    const zoneStart = self - (self % zoneSize);
    const counters = new HeartbeatCounters(node);
    /**
     * Returns the zone's representative, which is its first node that appears to be up. If no node appears to
     * be up, returns all nodes of the zone.
     */
    const representatives = (first: NodeNumber): NodeNumber[] => {
      const members = Array.from({ length: Math.min(zoneSize, size - first) }, (_, i) => first + i);
      const up = members.find((peer) => counters.hasGrownWithin(takeover * interval, peer));
      return up === undefined ? members : [up];
    };
    node.every(interval, () => {
      counters.beat();
      const isRepresentative = representatives(zoneStart)[0] === self;
      const first = isRepresentative ? 0 : self;
      const end = isRepresentative ? size : self + 1;
      for (let peer = zoneStart; peer < Math.min(zoneStart + zoneSize, size); peer++) {
        if (peer !== self) counters.send(peer, first, end);
      }
      if (!isRepresentative) return;
      for (let otherStart = 0; otherStart < size; otherStart += zoneSize) {
        if (otherStart === zoneStart) continue;
        for (const peer of representatives(otherStart)) counters.send(peer, zoneStart, zoneStart + zoneSize);
      }
    });
    return { counters: (_, news: HeartbeatCounterUpdate) => counters.learn(news) };
  },
});
