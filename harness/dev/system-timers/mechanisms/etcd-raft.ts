/** A follower of etcd's Raft library counts ticks, and campaigns after a random number of them (raft.go). */
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

function startTicks({ observer, peer, between, suspect }: World, tick: number, electionTicks: number): void {
  const limit = electionTicks + Math.floor(between(0, electionTicks));
  let elapsed = 0;
  peer.every(tick, () => {
    elapsed = 0;
  });
  observer.every(tick, () => {
    elapsed++;
    if (elapsed >= limit) suspect();
  });
}

export default [
  {
    models: ['etcd'],
    otherValues: { 'heartbeat-interval': 1000, 'election-timeout': 5000 },
    start(world, values) {
      const tick = values['heartbeat-interval']!;
      startTicks(world, tick, Math.floor(values['election-timeout']! / tick));
    },
  },
] satisfies SystemTimers[];
