/** Each heartbeat of a CockroachDB node or store asks to be counted as live until a time that it names. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

function startHeartbeats(
  { observer, peer, now, suspect }: World,
  interval: Ms,
  duration: Ms,
  check: Ms,
): void {
  let expiration = duration;
  peer.every(interval, () => {
    expiration = now() + duration;
  });
  observer.every(check, () => {
    if (expiration <= now()) suspect();
  });
}

export default [
  {
    // storeliveness/support_manager.go has one ticker for heartbeats, and one for withdrawing support.
    models: ['cockroachdb'],
    otherValues: {
      COCKROACH_STORE_LIVENESS_HEARTBEAT_INTERVAL: 3000,
      COCKROACH_STORE_LIVENESS_SUPPORT_DURATION: 6000,
      COCKROACH_STORE_LIVENESS_SUPPORT_EXPIRY_INTERVAL: 1000,
    },
    start: (world, values) =>
      startHeartbeats(
        world,
        values['COCKROACH_STORE_LIVENESS_HEARTBEAT_INTERVAL']!,
        values['COCKROACH_STORE_LIVENESS_SUPPORT_DURATION']!,
        values['COCKROACH_STORE_LIVENESS_SUPPORT_EXPIRY_INTERVAL']!,
      ),
  },
  {
    // No timer checks the record of liveness/liveness.go. Each request for a range does, here 20 per second.
    models: ['cockroachdb:node-liveness'],
    otherValues: { COCKROACH_RANGE_LEASE_DURATION: 9000 },
    start(world, values) {
      const duration = values['COCKROACH_RANGE_LEASE_DURATION']!;
      startHeartbeats(world, duration / 2, duration, 50);
    },
  },
] satisfies SystemTimers[];
