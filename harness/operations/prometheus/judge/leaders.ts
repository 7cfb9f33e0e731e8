/** Counts leader changes from Prometheus counters, and relates them to slow operations at the same time. */
import { sum } from '../../../base/stats/arrays.ts';
import type { CounterIncreases, ScrapeInterval } from './counters.ts';

export interface LeaderChangesInInterval extends ScrapeInterval {
  readonly count: number;
}

/**
 * Returns the leader changes of the node that saw the most, because every node counts the same election. The
 * first leader that a process sees after it starts is not a change.
 */
export function findLeaderChanges(nodes: readonly CounterIncreases<string>[]): LeaderChangesInInterval[] {
  const perNode = nodes.map(({ stretches, counts }) => {
    const [increases] = counts.values();
    let hasLeader = stretches.length > 1;
    return stretches.flatMap((stretch, i) => {
      const { least } = increases![i]!;
      hasLeader &&= !stretch.isRestart;
      const count = hasLeader ? least : least - 1;
      hasLeader ||= least > 0;
      return count > 0 ? [{ ...stretch, count }] : [];
    });
  });
  return perNode.reduce(
    (longest, changes) => (countLeaderChanges(changes) > countLeaderChanges(longest) ? changes : longest),
    [],
  );
}

export function countLeaderChanges(changes: readonly LeaderChangesInInterval[]): number {
  return sum(changes.map(({ count }) => count));
}

/** Returns the leader changes whose scrape interval overlaps or touches a slow interval. */
export function filterChangesNearSlowIntervals(
  changes: readonly LeaderChangesInInterval[],
  slow: readonly ScrapeInterval[],
): LeaderChangesInInterval[] {
  return changes.filter(
    ({ from, until, isGap }) =>
      !isGap && slow.some((slowStretch) => slowStretch.from <= until && from <= slowStretch.until),
  );
}
