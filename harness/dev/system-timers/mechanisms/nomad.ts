/** Nomad's leader answers each heartbeat with a random TTL, which is also the client's next interval (heartbeat.go). */
import type { SystemTimers } from '../define.ts';
import type { Timer } from '../world.ts';

export default [
  {
    models: ['nomad'],
    otherNodes: 5000,
    start({ observer, peer, between, suspect }, values, nodes) {
      const shortestTtl = Math.max(
        values['min_heartbeat_ttl']!,
        (1000 * nodes) / values['max_heartbeats_per_second']!,
      );
      let expiry: Timer | undefined;
      const sendHeartbeat = (): void =>
        observer.receive(() => {
          const ttl = between(shortestTtl, 2 * shortestTtl);
          expiry?.cancel();
          expiry = observer.after(ttl + values['heartbeat_grace']!, suspect);
          peer.receive(() => peer.after(ttl, sendHeartbeat));
        });
      peer.after(between(0, shortestTtl), sendHeartbeat);
    },
  },
] satisfies SystemTimers[];
