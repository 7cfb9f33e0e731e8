/** Probes of timers and of the order of callbacks. */
import timers from 'node:timers/promises';
import { describeOutcome, type KernelProbes } from '../probe-end.ts';

export const TIMER_PROBES: KernelProbes = {
  'timer-order': {
    client: (end) => {
      setTimeout(() => end.log('timeout'), 500);
      setImmediate(() => end.log('immediate'));
      void Promise.resolve().then(() => end.log('promise'));
      process.nextTick(() => end.log('tick'));
    },
  },
  'timers-promises': {
    client: async (end) => {
      await timers.setTimeout(1000);
      end.log('slept');
      try {
        const ticks = timers.setInterval(1000, 'tick', { signal: AbortSignal.timeout(2500) });
        for await (const tick of ticks) end.log(tick);
      } catch (error) {
        end.log(describeOutcome(error));
      }
      await timers.scheduler.wait(500);
      end.log('waited');
    },
  },
  'unref-refresh': {
    client: (end) => {
      const timer = setTimeout(() => end.log('fired'), 2000).unref();
      end.at(2, () => timer.refresh());
    },
  },
};
