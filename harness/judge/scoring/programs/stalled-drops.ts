/** Finds when a peer rightly gave up an end that the scenario had stalled. */
import { getStalledNode } from '../../../base/effects.ts';
import type { EventOfKind, TrialEvent } from '../../../base/event-log.ts';
import type { Link, Ms } from '../../../base/model/cluster.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { getPromise, requireConnectionSystem } from '../../../base/subject.ts';
import { intersectSpans, mergeSpans } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

type FirstClose = EventOfKind<'closed-first'>;

/**
 * Lists the times at which the sender of a link closed its connection because the receiver was stalled. A
 * close is left out if the receiver's silence, not counting its stalls, exceeded the interval plus the
 * timeout.
 */
export function listDropsOfStalledEnd({ plan, faultRecords, product }: RecordedTrial, link: Link): Ms[] {
  if (plan.scenario.truth.paused !== 'suspect') return [];
  const promise = getPromise(requireConnectionSystem(plan.pattern));
  const events = product?.events ?? [];
  const stalls = mergeSpans(
    faultRecords
      .filter(({ faultEvent }) => getStalledNode(plan.faultEvents[faultEvent]!.effect) === link.to)
      .map(({ began, ended }) => ({ from: began[0], until: ended[1] })),
  );
  return events.flatMap((event) => {
    if (event.kind !== 'closed-first' || event.node !== link.from || event.peer !== link.to) return [];
    const silence = { from: findStartOfQuiet(events, event) ?? event.at - promise, until: event.at };
    const stalled = sumBy(intersectSpans(stalls, [silence]), ({ from, until }) => until - from);
    const isDueToStall = stalled > 0 && silence.until - silence.from - stalled <= promise;
    return isDueToStall && isOfLatestConnection(events, event) ? event.at : [];
  });
}

function findStartOfQuiet(events: readonly TrialEvent[], { node, peer, at }: FirstClose): Ms | undefined {
  return events.find(
    (event) =>
      event.kind === 'quiet' &&
      event.node === node &&
      event.peer === peer &&
      event.at < at &&
      at <= (event.until ?? at),
  )?.at;
}

function isOfLatestConnection(
  events: readonly TrialEvent[],
  { node, peer, connection, at }: FirstClose,
): boolean {
  const ups = events.filter((event): event is EventOfKind<'up'> => event.kind === 'up' && event.at <= at);
  return ups.findLast((up) => up.node === peer && up.peer === node)?.connection === connection;
}
