import type { Ms } from '../../base/model.ts';
import { positiveParam } from '../../base/util/params.ts';
import {
  defaultAllowance,
  definePattern,
  type Handlers,
  type NodeNumber,
  type PatternNode,
} from './define.ts';

const STORE = 0;
/** It holds the lease at the start. */
const FIRST = 1;
/** How much later a replica may look at the lease, as a share of the interval. */
const JITTER = 1.2;

/**
 * Leader election with a lease, as Kubernetes controllers do it. Replicas do not compare clocks: a lease has expired for them if they saw no
 * renewal for long enough. Nobody watches replicas that only wait.
 */
export default definePattern({
  name: 'lease',
  description:
    'the first node stores a lease, the second node holds and renews it, and the other nodes take over when it expires',
  cite: 'client-go’s leaderelection.go, whose retry period of 2 s is the heartbeat interval. At that interval, a lease expires after 15 s, and the holder has 10 s to renew it',
  counts: 'suspect',
  watches: (node, peer) => (node === FIRST ? peer === STORE : node !== STORE && peer === FIRST),
  params: {
    duration: positiveParam(7.5, 'Lease duration, in intervals.'),
    deadline: positiveParam(5, 'How long the holder retries a renewal before it steps down, in intervals.'),
  },
  allowance: ({ duration }, cluster) => duration * cluster.interval + defaultAllowance(cluster),
  create: ({ duration, deadline }, node) =>
    node.self === STORE ? store(node) : replica(node, node.interval * duration, node.interval * deadline),
});

interface Try {
  readonly holds: boolean;
  /** The last renewal that the sender saw, if the lease has expired since. */
  readonly expired: Ms | undefined;
}

interface Lease {
  readonly renewed: Ms;
  readonly isYours: boolean;
  /** The first holder has lost the lease, and has not been heard of since. */
  readonly isFirstLost: boolean;
}

function store(node: PatternNode): Handlers {
  let holder: NodeNumber | undefined = node.incarnation === 0 ? FIRST : undefined;
  let renewed = node.now();
  let isFirstLost = false;
  return {
    try(from, { holds, expired }: Try) {
      const isYours = expired === renewed || (holds && (holder ?? from) === from);
      if (from === FIRST) isFirstLost = false;
      else if (isYours && holder === FIRST) isFirstLost = true;
      if (isYours) {
        holder = from;
        renewed = node.now();
      }
      node.send(from, 'lease', { renewed, isYours, isFirstLost } satisfies Lease);
    },
  };
}

function replica(node: PatternNode, duration: Ms, deadline: Ms): Handlers {
  let holds = node.self === FIRST && node.incarnation === 0;
  let renewed: Ms | undefined;
  let seen = node.now();
  let cancel = (): void => undefined;
  const look = (): void => {
    const isExpired = !holds && node.now() - seen >= duration;
    node.send(STORE, 'try', { holds, expired: isExpired ? renewed : undefined } satisfies Try);
    node.after(node.interval * (holds ? 1 : 1 + JITTER * node.random()), look);
  };
  node.after(node.interval * node.random(), look);
  return {
    lease(_, lease: Lease) {
      node.think(STORE, 'trust');
      holds = lease.isYours;
      cancel();
      // the time to renew it begins with the next attempt
      if (holds) {
        cancel = node.after(node.interval + deadline, () => {
          holds = false;
          node.think(STORE, 'suspect');
        });
      }
      if (lease.renewed === renewed) return;
      renewed = lease.renewed;
      seen = node.now();
      if (node.self !== FIRST) node.think(FIRST, lease.isFirstLost ? 'suspect' : 'trust');
    },
  };
}
