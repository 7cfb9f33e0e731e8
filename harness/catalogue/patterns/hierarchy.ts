import { positiveParam, wholeParam } from '../../base/util/params.ts';
import { Counters, type News } from './counters.ts';
import { defaultAllowance, definePattern, type NodeNumber } from './define.ts';

export default definePattern({
  name: 'hierarchy',
  description:
    'nodes send heartbeats within their zone, and one representative per zone exchanges state with the other zones',
  params: {
    zone: wholeParam(
      0,
      'Nodes per zone. 0 uses the square root of the cluster size, which minimizes the number of messages.',
      0,
    ),
    takeover: positiveParam(
      3,
      'The first node of a zone is its representative. The next node takes over after this many intervals without a heartbeat.',
    ),
  },
  allowance: ({ takeover }, cluster) => takeover * cluster.interval + defaultAllowance(cluster),
  create({ zone, takeover }, node) {
    const { self, size, interval } = node;
    const length = zone || Math.round(Math.sqrt(size));
    const own = self - (self % length);
    const counters = new Counters(node);
    /** The first node of a zone that is up. All, if none seems to be. */
    const representatives = (first: NodeNumber): NodeNumber[] => {
      const members = Array.from({ length: Math.min(length, size - first) }, (_, i) => first + i);
      const up = members.find((peer) => counters.hasGrownWithin(takeover * interval, peer));
      return up === undefined ? members : [up];
    };
    node.every(interval, () => {
      counters.beat();
      const represents = representatives(own)[0] === self;
      const [first, end] = represents ? [0, size] : [self, self + 1];
      for (let peer = own; peer < Math.min(own + length, size); peer++)
        if (peer !== self) counters.send(peer, first, end);
      if (!represents) return;
      for (let other = 0; other < size; other += length)
        if (other !== own) for (const peer of representatives(other)) counters.send(peer, own, own + length);
    });
    return { counters: (_, news: News) => counters.learn(news) };
  },
});
