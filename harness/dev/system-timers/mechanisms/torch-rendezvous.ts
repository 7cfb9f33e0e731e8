/**
 * A torchrun agent writes its heartbeat into a shared state. Ten times a second, each agent asks for that state,
 * which it caches for a second. Whenever it reads the state, it drops the nodes with an old heartbeat, even
 * itself (dynamic_rendezvous.py, sync and _sanitize; agent/server/api.py, _invoke_run).
 */
import type { SystemTimers } from '../define.ts';
import { FIXED_DELAY, startBlockingSender } from '../senders.ts';

export default [
  {
    models: ['pytorch'],
    start(world, values) {
      const { observer, now, suspect } = world;
      const interval = values['keep_alive_interval']!;
      let heartbeatAt = 0;
      let syncedAt = Number.NEGATIVE_INFINITY;
      const dropExpired = (): void => {
        if (heartbeatAt < now() - interval * values['keep_alive_max_attempt']!) suspect();
      };
      const sync = (): void => {
        syncedAt = now();
        dropExpired();
      };
      // The agent's timer reads the state, and writes it back with its own time (utils.py, _PeriodicTimer).
      startBlockingSender(world, { interval, sleep: FIXED_DELAY, requestsBefore: 1 }, (sentAt) => {
        dropExpired();
        heartbeatAt = sentAt;
      });
      // Writing its own heartbeat also refreshes the observer's cache.
      observer.every(interval, sync);
      observer.every(100, () => {
        if (syncedAt < now() - 1000) sync();
      });
    },
  },
] satisfies SystemTimers[];
