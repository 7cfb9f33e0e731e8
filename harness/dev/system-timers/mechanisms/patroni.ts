/**
 * Patroni's leader refreshes an etcd lease in each loop (patroni/dcs/etcd3.py, _update_leader). The leader of etcd
 * revokes expired leases twice a second, and a new one first restarts them all (etcd's lease/lessor.go).
 */
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

const ETCD_TICK_MS = 100;
const ETCD_ELECTION_TICKS = 10;

function startLease({ observer, peer, now, suspect }: World, values: SettingValues) {
  const lease = { expiresAt: values['ttl']! };
  peer.every(values['loop_wait']!, () => {
    lease.expiresAt = now() + values['ttl']!;
  });
  observer.every(500, () => {
    if (now() >= lease.expiresAt) suspect();
  });
  return lease;
}

const otherValues = { ttl: 20_000, loop_wait: 2000, retry_timeout: 5000 };

export default [
  { models: ['patroni'], otherValues, start: (world, values) => void startLease(world, values) },
  {
    models: ['patroni'],
    when: 'the primary’s host also leads etcd',
    otherValues,
    start(world, values) {
      const lease = startLease(world, values);
      let hasNewLeader = false;
      for (let follower = 0; follower < 2; follower++) {
        const limit = Math.floor(world.between(ETCD_ELECTION_TICKS, 2 * ETCD_ELECTION_TICKS));
        let elapsed = 0;
        world.peer.every(ETCD_TICK_MS, () => {
          elapsed = 0;
        });
        world.observer.every(ETCD_TICK_MS, () => {
          elapsed++;
          if (elapsed < limit || hasNewLeader) return;
          hasNewLeader = true;
          lease.expiresAt = world.now() + values['ttl']! + ETCD_ELECTION_TICKS * ETCD_TICK_MS;
        });
      }
    },
  },
] satisfies SystemTimers[];
