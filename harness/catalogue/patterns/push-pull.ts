import { definePattern } from './define.ts';

/** Heartbeats of two nodes cross, so a single one between two from the peer can be missing without any loss. */
const UNHEARD = 2;

export default definePattern({
  name: 'push-pull',
  description:
    'each node sends heartbeats to all others. Node A counts a heartbeat from B only if it confirms that B hears A, so both nodes detect a one-way link failure',
  cite: 'Remote state in BFD, RFC 5880',
  create(_, node) {
    /** Heartbeats that this node has sent to each peer since it last heard of it. */
    const unanswered = new Array<number>(node.size).fill(UNHEARD);
    node.every(node.interval, () => {
      for (let peer = 0; peer < node.size; peer++)
        if (peer !== node.self) node.send(peer, 'heartbeat', unanswered[peer]!++ < UNHEARD, 1);
    });
    return {
      heartbeat(from, hearsMe: boolean) {
        unanswered[from] = 0;
        if (hearsMe) node.heard(from);
      },
    };
  },
});
