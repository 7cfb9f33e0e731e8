/**
 * A MongoDB secondary restarts its election timer, with a random offset, at each reply to a heartbeat and at each
 * batch of the oplog (replication_coordinator_impl_heartbeat.cpp, oplog_fetcher.cpp).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing, startPushing } from '../senders.ts';
import type { World } from '../world.ts';

const TIMEOUT = 'settings.electionTimeoutMillis';
const HEARTBEAT_TIMEOUT_MS = 10_000;

function startSecondary(world: World, timeout: Ms, batchEvery: Ms): void {
  const { observer, between, wasPeerSilent, suspect } = world;
  let election = observer.after(timeout, suspect);
  const postponeElection = (): void => {
    election.cancel();
    election = observer.after(timeout + between(0, 0.15 * timeout), suspect);
  };
  const sendHeartbeat = (): void => {
    // The primary's own heartbeats take as long. If they time out, it sees no majority and steps down.
    const failure = observer.after(HEARTBEAT_TIMEOUT_MS, () => wasPeerSilent() || suspect());
    sendPing(world, () => {
      failure.cancel();
      postponeElection();
      observer.after(2000, sendHeartbeat);
    });
  };
  observer.after(between(0, 2000), sendHeartbeat);
  startPushing(world, batchEvery, postponeElection);
}

export default [
  {
    models: ['mongodb'],
    // Without writes, the primary returns an empty batch after half of the timeout.
    start: (world, values) => startSecondary(world, values[TIMEOUT]!, Math.min(values[TIMEOUT]! / 2, 30_000)),
  },
  {
    models: ['mongodb'],
    when: 'writes are continuous',
    start: (world, values) => startSecondary(world, values[TIMEOUT]!, 100),
  },
] satisfies SystemTimers[];
