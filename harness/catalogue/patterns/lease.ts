import type { Ms } from '../../base/model/cluster.ts';
import { definePositiveParam } from '../../base/util/params.ts';
import {
  defaultAllowance,
  definePattern,
  type Handlers,
  type NodeNumber,
  type PatternNode,
} from './define.ts';

/** The node that stores the lease. */
const STORE = 0;
/** The node that holds the lease when the trial starts. */
const INITIAL_HOLDER = 1;
/**
 * The maximum random delay that a standby replica adds to its retry period, as a multiple of that period.
 * This is `JitterFactor` in client-go's leaderelection.go.
 */
const MAX_JITTER_FACTOR = 1.2;

/**
 * Leader election with a lease, as in Kubernetes controllers. Replicas do not compare clocks: a replica
 * considers the lease expired once it has seen no renewal for the lease duration. Standby replicas are not
 * monitored.
 */
export default definePattern({
  name: 'lease',
  description:
    'the first node stores a lease, the second node holds and renews it, and the other nodes take over when it expires',
  cite: 'client-go’s leaderelection.go, whose retry period of 2 s is the heartbeat interval. At that interval, a lease expires after 15 s, and the holder has 10 s to renew it',
  counts: 'suspect',
  watches: (node, peer) =>
    node === INITIAL_HOLDER ? peer === STORE : node !== STORE && peer === INITIAL_HOLDER,
  params: {
    duration: definePositiveParam(7.5, 'Lease duration, in intervals.'),
    deadline: definePositiveParam(
      5,
      'How long the holder retries a renewal before it steps down, in intervals.',
    ),
  },
  allowance: ({ duration }, cluster) => duration * cluster.interval + defaultAllowance(cluster),
  create: ({ duration, deadline }, node) =>
    node.self === STORE
      ? startStore(node)
      : startReplica(node, node.interval * duration, node.interval * deadline),
});

interface LeaseRequest {
  readonly holds: boolean;
  /**
   * The timestamp of the last renewal that the sender saw. Set only if the sender considers the lease
   * expired.
   */
  readonly expired: Ms | undefined;
}

interface LeaseReply {
  readonly renewed: Ms;
  readonly isYours: boolean;
  /** Whether the initial holder has lost the lease and has not contacted the store since. */
  readonly isFirstLost: boolean;
}

function startStore(node: PatternNode): Handlers {
  let holder: NodeNumber | undefined = node.incarnation === 0 ? INITIAL_HOLDER : undefined;
  let renewed = node.now();
  let isFirstLost = false;
  return {
    try(from, { holds, expired }: LeaseRequest) {
      const isYours = expired === renewed || (holds && (holder ?? from) === from);
      if (from === INITIAL_HOLDER) isFirstLost = false;
      else if (isYours && holder === INITIAL_HOLDER) isFirstLost = true;
      if (isYours) {
        holder = from;
        renewed = node.now();
      }
      node.send(from, 'lease', { renewed, isYours, isFirstLost } satisfies LeaseReply);
    },
  };
}

function startReplica(node: PatternNode, duration: Ms, deadline: Ms): Handlers {
  let holds = node.self === INITIAL_HOLDER && node.incarnation === 0;
  let renewed: Ms | undefined;
  let renewalSeenAt = node.now();
  let cancel = (): void => undefined;
  const poll = (): void => {
    const isExpired = !holds && node.now() - renewalSeenAt >= duration;
    node.send(STORE, 'try', { holds, expired: isExpired ? renewed : undefined } satisfies LeaseRequest);
    node.after(node.interval * (holds ? 1 : 1 + MAX_JITTER_FACTOR * node.random()), poll);
  };
  node.after(node.interval * node.random(), poll);
  return {
    lease(_, lease: LeaseReply) {
      node.think(STORE, 'trust');
      holds = lease.isYours;
      cancel();
      // The holder's time to renew the lease starts at its next attempt, which is one interval from now.
      if (holds) {
        cancel = node.after(node.interval + deadline, () => {
          holds = false;
          node.think(STORE, 'suspect');
        });
      }
      if (lease.renewed === renewed) return;
      renewed = lease.renewed;
      renewalSeenAt = node.now();
      if (node.self !== INITIAL_HOLDER) node.think(INITIAL_HOLDER, lease.isFirstLost ? 'suspect' : 'trust');
    },
  };
}
