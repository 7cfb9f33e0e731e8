/** Finds the faults that end a program's TCP connection. A cut of either direction ends both. */
import type { Ms } from '../../base/model/cluster.ts';
import { findMin } from '../../base/stats/arrays.ts';
import type { JudgedRoute } from './expectation.ts';
import { type LinkStretch, mayOverlap, type TimeBounds } from './link-timeline.ts';

/**
 * Returns when a connection stops working: it may do so from `earliest`, and delivers nothing that is sent
 * after `latest`. Both are Infinity if no fault ends the connection.
 */
export function findConnectionEnd(
  { timeline, sender, receiver, tolerances }: JudgedRoute,
  reverse: readonly LinkStretch[],
  connectedAt: Ms,
): TimeBounds {
  const crashes = [...sender.crashes, ...receiver.crashes]
    .filter(({ until }) => connectedAt < until)
    .map(({ from }) => ({ earliest: from, latest: from }));
  const ends = [...listEnds(timeline, connectedAt), ...listEnds(reverse, connectedAt), ...crashes];
  return {
    earliest: findMin([Infinity, ...ends.map(({ earliest }) => earliest)]) - tolerances.rounding,
    latest:
      findMin([Infinity, ...ends.map(({ latest }) => latest)]) + tolerances.rounding + tolerances.lateness,
  };
}

function listEnds(timeline: readonly LinkStretch[], connectedAt: Ms): TimeBounds[] {
  const lifetime = { earliest: connectedAt, latest: Infinity };
  return timeline.flatMap((stretch, i) => {
    const { start, end, cuts } = stretch;
    if (!mayOverlap(stretch, lifetime)) return [];
    const possibly = { earliest: start.earliest, latest: Infinity };
    if (cuts.has('refuse') || cuts.has('sever')) return connectedAt < end.earliest ? start : possibly;
    // A reset ends only the connections that are open when it starts.
    if (!cuts.has('reset') || connectedAt > start.latest) return [];
    const isNewReset = !timeline[i - 1]!.cuts.has('reset');
    return isNewReset && connectedAt < start.earliest ? start : possibly;
  });
}
