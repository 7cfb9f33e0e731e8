/**
 * The leader of HashiCorp's Raft library contacts a follower from two loops (replication.go). The follower looks
 * at its last contact on a random timer, and the leader steps down when its lease ends (raft.go).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

/** minCheckInterval in raft.go. */
const MIN_LEASE_CHECK_MS = 10;
/** DefaultMaxRPCsInFlight in net_transport.go. */
const MAX_RPCS_IN_FLIGHT = 2;

function startRaft(world: World, heartbeatTimeout: Ms, leaseTimeout: Ms, commitTimeout: Ms): void {
  const { observer: follower, peer: leader, now, between, suspect } = world;
  const randomTimeout = (shortest: Ms) => (): Ms => between(shortest, 2 * shortest);
  let lastRequest = 0;
  let lastReply = 0;
  const appendEntries = (onReply: () => void): void =>
    follower.receive(() => {
      lastRequest = now();
      leader.receive(() => {
        lastReply = now();
        onReply();
      });
    });
  const heartbeat = (): void =>
    appendEntries(() => leader.after(randomTimeout(heartbeatTimeout / 10)(), heartbeat));
  leader.after(between(0, heartbeatTimeout / 10), heartbeat);

  // The pipeline blocks after a send while an earlier request is unanswered (net_transport.go, netPipeline).
  let inFlight = 0;
  const awaitCommitTimeout = (): void => void leader.after(randomTimeout(commitTimeout)(), sendCommitIndex);
  const sendCommitIndex = (): void => {
    appendEntries(() => {
      if (inFlight-- === MAX_RPCS_IN_FLIGHT) awaitCommitTimeout();
    });
    if (++inFlight < MAX_RPCS_IN_FLIGHT) awaitCommitTimeout();
  };
  leader.after(between(0, commitTimeout), sendCommitIndex);
  follower.every(randomTimeout(heartbeatTimeout), () => {
    if (now() - lastRequest >= heartbeatTimeout) suspect();
  });
  const checkLease = (): void => {
    const silence = now() - lastReply;
    if (silence > leaseTimeout) suspect();
    leader.after(Math.max(MIN_LEASE_CHECK_MS, leaseTimeout - silence), checkLease);
  };
  leader.after(leaseTimeout, checkLease);
}

export default [
  {
    models: ['hashicorp-raft'],
    // A slow link then fails only if both loops draw their longest sleep at once, or the lease is checked late.
    isPessimisticAt: (values) =>
      values['CommitTimeout']! > values['HeartbeatTimeout']! / 10 ||
      values['LeaderLeaseTimeout']! < 20 * MIN_LEASE_CHECK_MS,
    hasRarePause: true,
    start: (world, values) =>
      startRaft(world, values['HeartbeatTimeout']!, values['LeaderLeaseTimeout']!, values['CommitTimeout']!),
  },
  {
    models: ['consul:servers'],
    warmup: 10_000,
    start: (world, { raft_multiplier: factor }) => startRaft(world, 1000 * factor!, 500 * factor!, 50),
  },
  {
    models: ['nomad:servers'],
    hasRarePause: true,
    start: (world, { raft_multiplier: factor }) =>
      startRaft(world, 1000 * factor!, 500 * factor!, 50 * factor!),
  },
] satisfies SystemTimers[];
