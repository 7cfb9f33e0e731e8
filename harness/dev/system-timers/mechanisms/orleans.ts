/** A silo of Orleans sends one probe at a time. The last goes through a third silo, if any (SiloHealthMonitor.cs). */
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';

export default [
  {
    models: ['orleans'],
    otherNodes: 2,
    overstatesAtDelay: 'if a round trip outlasts a direct probe, the model counts one period too many',
    start(world, values, nodes) {
      const { observer, now, between, suspect } = world;
      const period = values['ProbeTimeout']!;
      const limit = values['NumMissedProbesLimit']!;
      let failures = 0;
      const probe = (): void => {
        const nextTick = now() + period;
        const isDirect = failures < limit - 1 || nodes === 2;
        let isPending = true;
        const finish = (failuresInRow: number): void => {
          if (!isPending) return;
          isPending = false;
          failures = failuresInRow;
          if (failures >= limit) suspect();
          observer.after(Math.max(0, nextTick - now()), probe);
        };
        observer.after(isDirect ? period : 2 * period, () => finish(failures + 1));
        sendPing(world, () => finish(0));
      };
      observer.after(between(0, period), probe);
    },
  },
] satisfies SystemTimers[];
