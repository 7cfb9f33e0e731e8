/**
 * One timer of a Sentinel, at a random 10 to 19 Hz, sends a ping when the last reply is old enough, and measures
 * the time since the first unanswered ping (sentinel.c, sentinelSendPeriodicCommands and
 * sentinelCheckSubjectivelyDown).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';

export default [
  {
    models: ['redis-sentinel', 'redis-sentinel:valkey'],
    otherValues: { 'down-after-milliseconds': 2000 },
    warmup: 5000,
    start({ observer, peer, now, between, suspect }, values) {
      const downAfter = values['down-after-milliseconds']!;
      const period = Math.min(1000, downAfter);
      let pongAt = -between(0, period);
      let pingAt = pongAt;
      let unansweredSince: Ms | undefined;
      const drawTick = (): Ms => 1000 / Math.floor(between(10, 20));
      observer.every(drawTick, () => {
        if (now() - pongAt > period && now() - pingAt > period / 2) {
          pingAt = now();
          unansweredSince ??= now();
          peer.receive(() => {
            pongAt = now();
            unansweredSince = undefined;
          });
        }
        if (unansweredSince !== undefined && now() - unansweredSince > downAfter) suspect();
      });
    },
  },
] satisfies SystemTimers[];
