import { definePattern } from './define.ts';

/**
 * After sending this many heartbeats to a peer without receiving any, a node reports that it does not hear
 * the peer. One would be too few: the heartbeats of two nodes can cross in flight, although none is lost.
 */
const MAX_UNANSWERED_HEARTBEATS = 2;

export default definePattern({
  name: 'push-pull',
  description:
    'each node sends heartbeats to all others. Node A counts a heartbeat from B only if it confirms that B hears A, so both nodes detect a one-way link failure',
  cite: 'Remote state in BFD, RFC 5880',
  create(_, node) {
    /** For each peer, the number of heartbeats sent to it since its last heartbeat arrived. */
    const unanswered = new Array<number>(node.size).fill(MAX_UNANSWERED_HEARTBEATS);
    node.every(node.interval, () => {
      for (let peer = 0; peer < node.size; peer++)
        if (peer !== node.self)
          node.send(peer, 'heartbeat', unanswered[peer]!++ < MAX_UNANSWERED_HEARTBEATS, 1);
    });
    return {
      heartbeat(from, hearsMe: boolean) {
        unanswered[from] = 0;
        if (hearsMe) node.heard(from);
      },
    };
  },
});
