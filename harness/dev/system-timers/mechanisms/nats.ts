/** NATS pings and counts unanswered pings on one timer (server/client.go, processPingTimer). */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

function startPings({ observer, peer, suspect }: World, interval: Ms, maxUnanswered: number): void {
  let unanswered = 0;
  observer.every(interval, () => {
    if (unanswered + 1 > maxUnanswered) return suspect();
    unanswered++;
    peer.receive(() => {
      unanswered = 0;
    });
  });
}

export default [
  {
    models: ['nats'],
    otherValues: { ping_interval: 5000, ping_max: 4 },
    start: (world, values) => startPings(world, values['ping_interval']!, values['ping_max']!),
  },
] satisfies SystemTimers[];
