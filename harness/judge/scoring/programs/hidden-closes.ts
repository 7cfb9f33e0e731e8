/**
 * Finds the connections that a page has closed on purpose because it was hidden or shown. Its code cannot say
 * so if it is only observed, so this goes by what it does.
 */
import { listPageConditions } from '../../../base/effects.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { isPageSystem, requireConnectionSystem } from '../../../base/subject.ts';
import { mergeSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { PlannedClose, RecordedTrial } from '../../../trace/trace.ts';

/** A close within this time of `visibilitychange` is a reaction to it. A judgement call. */
const MAX_REACTION_MS: Ms = 1000;

/** Returns the spans in which a node's page was hidden, which includes those in which it was frozen. */
export function findHiddenSpans({ plan, faultRecords }: RecordedTrial, node: NodeId): TimeSpan[] {
  return mergeSpans(
    faultRecords
      .filter(({ faultEvent }) =>
        listPageConditions(plan.faultEvents[faultEvent]!.effect, node).includes('hidden'),
      )
      .map(({ began, ended }) => ({ from: began[0], until: ended[0] })),
  );
}

/**
 * A close is on purpose if it follows `visibilitychange` at once. It also is if the page closes before the
 * server does, makes no attempt to connect while it is hidden, and makes one afterwards. After a timeout, a
 * client tries again without waiting to be shown, or never.
 */
export function listHiddenCloses(trial: RecordedTrial): PlannedClose[] {
  if (!isPageSystem(trial.plan.pattern)) return [];
  const { timeout } = requireConnectionSystem(trial.plan.pattern);
  const { drops = [], events = [] } = trial.product ?? {};
  // So short a time cannot make a timer late by the timeout.
  const reaction = Math.min(MAX_REACTION_MS, timeout / 2);
  return drops.flatMap(({ node, peer, at, upAt }) => {
    const hidden = findHiddenSpans(trial, node).findLast(({ from }) => from <= at);
    if (!hidden || upAt === undefined) return [];
    const close = { node, peer, at, upAt };
    if ([hidden.from, hidden.until].some((change) => change <= at && at <= change + reaction)) return close;

    const wasServerFirst = drops.some(
      (other) => other.node === peer && other.peer === node && upAt < other.at && other.at < at,
    );
    const attempt = events.find((event) => event.kind === 'connect' && event.node === node && event.at >= at);
    const waitsUntilShown = at < hidden.until && attempt !== undefined && attempt.at >= hidden.until;
    return waitsUntilShown && !wasServerFirst ? close : [];
  });
}
