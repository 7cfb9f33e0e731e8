/**
 * Patroni's leader refreshes an etcd lease in each loop (patroni/dcs/etcd3.py, _update_leader). The leader of etcd
 * revokes expired leases twice a second, and a new one first restarts them all (etcd's lease/lessor.go).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { FIXED_RATE, startBlockingSender, startPushing } from '../senders.ts';
import type { World } from '../world.ts';

const ETCD_TICK_MS = 100;
const ETCD_ELECTION_TICKS = 10;

function startLease(world: World, values: SettingValues, requestTimeout: Ms) {
  const { observer, now, suspect } = world;
  const lease = { expiresAt: values['ttl']! };
  startBlockingSender(world, { interval: values['loop_wait']!, sleep: FIXED_RATE, requestTimeout }, () => {
    lease.expiresAt = now() + values['ttl']!;
  });
  observer.every(500, () => {
    if (now() >= lease.expiresAt) suspect();
  });
  return lease;
}

export default [
  {
    // The client gives each of etcd's three members an equal part of retry_timeout (dcs/etcd.py).
    models: ['patroni'],
    start: (world, values) => void startLease(world, values, values['retry_timeout']! / 3),
  },
  {
    models: ['patroni'],
    when: 'the primary’s host also leads etcd',
    start(world, values) {
      // The renewals go to the member on the same host.
      const local = {
        ...world,
        observer: { ...world.observer, receive: (work: () => void) => work() },
        peer: { ...world.peer, receive: (work: () => void) => work() },
      };
      const lease = startLease(local, values, Number.POSITIVE_INFINITY);
      let hasNewLeader = false;
      for (let follower = 0; follower < 2; follower++) {
        const limit = Math.floor(world.between(ETCD_ELECTION_TICKS, 2 * ETCD_ELECTION_TICKS));
        // The count starts with the first heartbeat.
        let elapsed = Number.NEGATIVE_INFINITY;
        startPushing(world, ETCD_TICK_MS, () => {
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
