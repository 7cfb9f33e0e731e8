/** Each heartbeat of a CockroachDB node or store asks to be counted as live until a time that it names. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { FIXED_RATE, startBlockingSender } from '../senders.ts';
import type { World } from '../world.ts';

/** Returns what the observer does with a heartbeat, and what the peer does with the reply. */
function startLiveness(
  { observer, now, wasPeerSilent, suspect }: World,
  duration: Ms,
  check: Ms,
  maxOffset: Ms,
) {
  let expiration = duration;
  let confirmed = Number.POSITIVE_INFINITY;
  observer.every(check, () => {
    if (expiration <= now()) suspect();
  });
  return {
    extend(sentAt: Ms): void {
      expiration = sentAt + duration;
    },
    // A leaseholder stops serving before the expiration that it knows of (leases/status.go).
    confirm(sentAt: Ms): void {
      if (now() > confirmed - maxOffset && !wasPeerSilent()) suspect();
      confirmed = sentAt + duration;
    },
  };
}

export default [
  {
    // storeliveness/support_manager.go has one ticker for heartbeats, and one for withdrawing support.
    models: ['cockroachdb'],
    start(world, values) {
      const { extend, confirm } = startLiveness(
        world,
        values['COCKROACH_STORE_LIVENESS_SUPPORT_DURATION']!,
        values['COCKROACH_STORE_LIVENESS_SUPPORT_EXPIRY_INTERVAL']!,
        values['max-offset']!,
      );
      world.peer.every(values['COCKROACH_STORE_LIVENESS_HEARTBEAT_INTERVAL']!, () => {
        const sentAt = world.now();
        world.observer.receive(() => {
          extend(sentAt);
          world.peer.receive(() => confirm(sentAt));
        });
      });
    },
  },
  {
    // No timer checks the record of liveness/liveness.go. Each request for a range does, here 20 per second.
    models: ['cockroachdb:node-liveness'],
    start(world, values) {
      const duration = values['COCKROACH_RANGE_LEASE_DURATION']!;
      const { extend, confirm } = startLiveness(world, duration, 50, values['max-offset']!);
      const sender = { interval: duration / 2, sleep: FIXED_RATE, requestTimeout: duration / 2 };
      startBlockingSender(world, sender, extend, confirm);
    },
  },
] satisfies SystemTimers[];
