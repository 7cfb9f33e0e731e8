/**
 * One timer of a Sentinel, at a random 10 to 19 Hz, sends a ping when the last reply is old enough, and measures
 * the time since the first unanswered ping (sentinel.c, sentinelSendPeriodicCommands and
 * sentinelCheckSubjectivelyDown). It replaces a connection whose ping is older than half of the timeout.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';

const MIN_RECONNECT_PERIOD_MS = 15_000;

export default [
  {
    models: ['redis-sentinel', 'redis-sentinel:valkey'],
    warmup: 5000,
    start(world, values) {
      const { observer, now, between, suspect } = world;
      const downAfter = values['down-after-milliseconds']!;
      const period = Math.min(1000, downAfter);
      let pongAt = -between(0, period);
      let pingAt = pongAt;
      let unansweredSince: Ms | undefined;
      const drawTick = (): Ms => 1000 / Math.floor(between(10, 20));
      let connection = { since: -between(0, MIN_RECONNECT_PERIOD_MS), isOpen: true };
      const ping = (): void => {
        const own = connection;
        pingAt = now();
        unansweredSince ??= now();
        sendPing(world, () => {
          if (connection !== own) return;
          pongAt = now();
          unansweredSince = undefined;
        });
      };
      // The kernel of a paused server still completes the handshake.
      const reconnect = (): void => {
        connection = { since: now(), isOpen: false };
        world.sendRefusable(() => {
          connection.isOpen = true;
          ping();
        });
      };
      observer.every(drawTick, () => {
        if (connection.isOpen && now() - pongAt > period && now() - pingAt > period / 2) ping();
        const isStale = now() - Math.max(unansweredSince ?? now(), pongAt) > downAfter / 2;
        if (isStale && now() - connection.since > MIN_RECONNECT_PERIOD_MS) reconnect();
        if (unansweredSince !== undefined && now() - unansweredSince > downAfter) suspect();
      });
    },
  },
] satisfies SystemTimers[];
