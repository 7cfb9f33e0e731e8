/** TiKV's hibernating followers (raftstore, fsm/peer.rs), and its stores as PD sees them (pkg/core/store.go). */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { startPushing } from '../senders.ts';
import type { World } from '../world.ts';

/**
 * The follower's ticks stand still until gRPC's keepalive closes the connection to the leader's store. Health
 * checks travel on that connection every 100 ms, and each reply restarts the keepalive.
 */
function startHibernation(world: World, values: SettingValues): void {
  const { observer, between, suspect } = world;
  const tick = values['raftstore.raft-base-tick-interval']!;
  const electionTicks = values['raftstore.raft-election-timeout-ticks']!;
  const limit = electionTicks + Math.floor(between(0, electionTicks));
  let elapsed = 1;
  let skippedTicks = 0;
  while (skippedTicks + 1 + elapsed + values['raftstore.raft-heartbeat-ticks']! < electionTicks)
    skippedTicks++;

  const countTicks = (): void => {
    elapsed += skippedTicks + 1;
    skippedTicks = 0;
    if (elapsed < limit) observer.after(tick, countTicks);
    else campaign();
  };
  // A leader that is heard again stays.
  let heardAt = 0;
  const campaign = (): void => {
    if (world.now() - heardAt > tick) suspect();
  };
  const awaitKeepalive = () => observer.after(10_000 + 3000, () => observer.after(tick, countTicks));
  let keepalive = awaitKeepalive();
  startPushing(world, 100, () => {
    heardAt = world.now();
    keepalive.cancel();
    keepalive = awaitKeepalive();
  });
}

/** PD runs no timer for a store. It looks at the age of the last heartbeat whenever it patrols a Region. */
function startStoreHeartbeats(world: World, values: SettingValues, limit: Ms): void {
  const { observer, now, suspect } = world;
  let lastHeartbeat = 0;
  startPushing(world, values['raftstore.pd-store-heartbeat-tick-interval']!, () => {
    lastHeartbeat = now();
  });
  observer.every(limit / 100, () => {
    if (now() - lastHeartbeat > limit) suspect();
  });
}

export default [
  {
    models: ['tikv'],
    when: 'the Region hibernates',
    warmup: 1000,
    start: startHibernation,
  },
  {
    models: ['tikv:store-disconnected'],
    start: (world, values) => startStoreHeartbeats(world, values, 20_000),
  },
  {
    models: ['tikv:store-down'],
    warmup: 10_000,
    start: (world, values) => startStoreHeartbeats(world, values, values['schedule.max-store-down-time']!),
  },
] satisfies SystemTimers[];
