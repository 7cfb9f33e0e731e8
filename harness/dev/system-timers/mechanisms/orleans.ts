/** A silo of Orleans sends one probe at a time. The last goes through a third silo, if any (SiloHealthMonitor.cs). */
import type { SystemTimers } from '../define.ts';
import { sendPing, startPushing } from '../senders.ts';

export default [
  {
    models: ['orleans:10.2'],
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
  {
    models: ['orleans'],
    otherNodes: 2,
    start(world, values, nodes) {
      const { observer, now, between, suspect } = world;
      const initial = values['ProbeTimeout']!;
      const longest = values['MaxProbeTimeout'] || 4 * initial;
      const limit = values['NumMissedProbesLimit']!;
      let failures = 0;
      let roundTrip = 0;
      let heardAt = 0;
      // The least deviation that PhiAccrualFailureDetector.cs assumes adds half of ProbeTimeout to the mean.
      const getTimeout = (factor: number) => Math.min(longest, factor * (roundTrip + initial / 2));
      const probe = (): void => {
        const startedAt = now();
        const factor = failures < limit - 1 || nodes === 2 ? 1 : 2;
        let isPending = true;
        const finish = (isAnswered: boolean): void => {
          if (!isPending) return;
          isPending = false;
          failures = isAnswered ? 0 : failures + 1;
          if (isAnswered) roundTrip = now() - startedAt;
          // ClusterHealthMonitor.cs withholds the vote while the connection is active.
          if (failures >= limit && now() - heardAt > limit * longest) suspect();
          observer.after(Math.max(0, startedAt + getTimeout(factor) - now()), probe);
        };
        // A third silo gets half of the timeout for its own probe.
        observer.after(getTimeout(factor) / factor, () => finish(false));
        sendPing(world, () => {
          heardAt = now();
          finish(true);
        });
      };
      observer.after(between(0, initial), probe);
      // The peer probes too.
      startPushing(
        world,
        () => getTimeout(1),
        () => {
          heardAt = now();
        },
      );
    },
  },
] satisfies SystemTimers[];
