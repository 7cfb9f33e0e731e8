/** Derives from the logs of a cluster when each node led, for certain or possibly. */
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import { intersectSpans, mergeSpans, type TimeSpan } from '../../../../trace/timeline.ts';
import type { LeadershipEvent, LeadershipLog, RecordedTrial } from '../../../../trace/trace.ts';
import { listDisturbances } from './majority.ts';

/** A period in which a node led. The terms of one node do not overlap. */
export interface LeaderTerm extends TimeSpan {
  readonly node: NodeId;
}

/**
 * Returns the terms that the leaders state themselves: from a node's own announcement until it steps down,
 * names another leader or goes down. They are exact only if step-downs are logged.
 */
export function findOwnTerms(trial: RecordedTrial, { events }: LeadershipLog): LeaderTerm[] {
  const terms: LeaderTerm[] = [];
  for (const { id: node } of trial.plan.nodes) {
    const own = events.filter((event) => event.node === node);
    const spans = own.flatMap((event, i): TimeSpan[] => {
      if (event.kind !== 'announced' || event.leader !== node) return [];
      const until = Math.min(own[i + 1]?.at ?? Infinity, trial.end.end, findNextCrash(trial, node, event.at));
      return until < event.at ? [] : [{ from: event.at, until }];
    });
    terms.push(...mergeSpans(spans).map((span) => ({ ...span, node })));
  }
  return terms;
}

/**
 * Returns the terms that the logs do not rule out. Without logged step-downs, an earlier leader may be the
 * one that remains after a fault, and a restarted leader may carry on without a word.
 * @param settleTime how long after a fault an announcement may still be a mistake that is taken back
 */
export function findPossibleTerms(trial: RecordedTrial, log: LeadershipLog, settleTime: Ms): LeaderTerm[] {
  const disturbances = listDisturbances(trial);
  const isUndisputed = (at: Ms): boolean =>
    at === 0 || !disturbances.some(({ from, until }) => from <= at && at < until + settleTime);
  const terms: LeaderTerm[] = [];
  /** For each possible leader, the start of its term and the first crash after its latest announcement. */
  const open = new Map<NodeId, { readonly from: Ms; readonly crash: Ms }>();
  const close = (node: NodeId, at: Ms): void => {
    const term = open.get(node);
    if (!term) return;
    open.delete(node);
    terms.push({ node, from: term.from, until: log.stepDowns === 'logged' ? Math.min(at, term.crash) : at });
  };

  for (const event of log.events) {
    close(event.node, event.at);
    if (event.kind !== 'announced') continue;
    const replacesAll = log.stepDowns === 'unknown' && isUndisputed(event.at);
    for (const [node, { crash }] of open)
      if (node === event.leader || replacesAll || crash <= event.at) close(node, event.at);
    open.set(event.leader, { from: event.at, crash: findNextCrash(trial, event.leader, event.at) });
  }
  for (const node of open.keys()) close(node, trial.end.end);
  return terms;
}

/** Returns the periods in which at least two of the terms run at once. */
export function findOverlaps(terms: readonly LeaderTerm[]): TimeSpan[] {
  const byNode = [...Map.groupBy(terms, ({ node }) => node).values()];
  return mergeSpans(byNode.flatMap((own, i) => intersectSpans(own, mergeSpans(byNode.slice(i + 1).flat()))));
}

/** Returns the nodes that were announced as the leader up to a time, from the first to the latest. */
export function listAnnouncedLeaders(events: readonly LeadershipEvent[], until: Ms): NodeId[] {
  const leaders = events.flatMap((event) =>
    event.kind === 'announced' && event.at <= until ? event.leader : [],
  );
  return [...new Set(leaders.toReversed())].toReversed();
}

/** Returns Infinity if the node does not go down again. */
export function findNextCrash({ nodes }: RecordedTrial, node: NodeId, after: Ms): Ms {
  const { lives } = nodes.find(({ id }) => id === node)!;
  return lives.find(({ crashed, until }) => crashed && until >= after)?.until ?? Number.POSITIVE_INFINITY;
}
