/** Counts leader changes from Prometheus counters, and relates them to slow operations at the same time. */
import { sum } from '../../../base/stats/arrays.ts';
import type { Growth, SampleStretch } from './counters.ts';

export interface LeaderChanges extends SampleStretch {
  readonly count: number;
}

/**
 * Returns the leader changes of the node that saw the most, because every node counts the same election. The
 * first leader that a process sees after it starts is not a change.
 */
export function leaderChangesOf(nodes: readonly Growth<string>[]): LeaderChanges[] {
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
  return perNode.reduce((longest, changes) => (countOf(changes) > countOf(longest) ? changes : longest), []);
}

export function countOf(changes: readonly LeaderChanges[]): number {
  return sum(changes.map(({ count }) => count));
}

/** Returns the leader changes whose scrape interval overlaps or touches a slow interval. */
export function changesNear(
  changes: readonly LeaderChanges[],
  slow: readonly SampleStretch[],
): LeaderChanges[] {
  return changes.filter(
    ({ from, until, isGap }) =>
      !isGap && slow.some((slowStretch) => slowStretch.from <= until && from <= slowStretch.until),
  );
}
