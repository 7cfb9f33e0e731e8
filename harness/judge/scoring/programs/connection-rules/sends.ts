/** The rule `send-settles`: a promise that `send` returns settles within the recovery limit. */
import { targetsLinks } from '../../../../base/effects.ts';
import type { EventOfKind } from '../../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../../base/model/fault.ts';
import { getRecoveryLimit, requireConnectionSystem } from '../../../../base/subject.ts';
import type { TimeSpan } from '../../../../trace/timeline.ts';
import { combineParts, notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { formatLength, formatTrialTime, nameNode } from '../trial-wording.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory } from './history.ts';

/** A queue with a rate limit may rest this long, as with a quota per minute. A judgement call. */
const MAX_QUEUE_PAUSE_MS: Ms = 90_000;

type Counts = EventOfKind<'counts'>;

export const SEND_SETTLES_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'a promise of send settles',
  level: 'fail',
  appliesTo: 'own-ends',
  scenario: 'reset-backlog',
  judge: judgeSendPromises,
});

function judgeSendPromises(history: ConnectionHistory, nodes: readonly NodeId[]): RuleOutcome {
  const countsBySender = nodes
    .map((node) => history.list('counts', node))
    .filter((counts) => counts.some(({ sends }) => sends !== undefined));
  if (countsBySender.length === 0)
    return notJudged(history.traffic.firstAt === Infinity ? 'no-messages' : 'no-send-promise');
  return combineParts(countsBySender.map((counts) => judgeSender(history, counts)));
}

/** @param counts those of one node */
function judgeSender(history: ConnectionHistory, counts: readonly Counts[]): RuleOutcome {
  const { faults } = history;
  // Without this proof, the promises may wait for an answer that the server of the file never gives.
  const faultAt = (faults.find(({ effect }) => !onlySlowsLink(effect)) ?? faults.at(-1))?.from;
  if (faultAt === undefined) return notJudged('no-messages');
  if (!counts.some(({ sends }) => (sends?.firstSettledAt ?? Infinity) < faultAt))
    return notJudged('none-settled');

  const outcomes = counts.map((sample) => {
    const calmSince = findCalmSince(history, sample.at);
    if (calmSince === undefined) return notJudged('ends-too-soon');
    return judgeSample(history, sample, { calmSince, progressAt: findProgress(counts, sample, calmSince) });
  });
  return outcomes.find(({ kind }) => kind === 'violated') ?? outcomes.at(-1)!;
}

/**
 * Returns when the latest fault before a time ended, or undefined unless the time lies in the calm after one.
 * The calm between two faults counts too, because the second may settle what the first has left pending.
 */
function findCalmSince({ faults, calmFrom, end }: ConnectionHistory, time: Ms): Ms | undefined {
  if (time >= calmFrom) return calmFrom < end ? calmFrom : undefined;
  const ends = faults
    .filter(({ from }) => from <= time)
    .map(({ effect, from, until }) => (targetsLinks(effect) && effect.impairment.reset ? from : until));
  return ends.length > 0 && Math.max(...ends) <= time ? Math.max(...ends) : undefined;
}

/**
 * Returns when the backlog last advanced: one of its oldest promises settled, or fewer were pending than at any
 * time of this calm. Later sends that settle beside a stuck one do neither.
 */
function findProgress(counts: readonly Counts[], sample: Counts, calmSince: Ms): Ms {
  const advancedAt = sample.sends?.advancedAt ?? -Infinity;
  if (!sample.sends?.oldest) return advancedAt;
  const calm = counts.filter(({ at }) => calmSince <= at && at <= sample.at);
  const countPending = ({ sends }: Counts): number => sends?.pending ?? 0;
  const lowest = calm.reduce((low, next) => (countPending(next) < countPending(low) ? next : low));
  return lowest === calm[0] ? advancedAt : Math.max(advancedAt, lowest.at);
}

function judgeSample(
  history: ConnectionHistory,
  { node, at, sends }: Counts,
  { calmSince, progressAt }: { readonly calmSince: Ms; readonly progressAt: Ms },
): RuleOutcome {
  const { clients, promise, trial } = history;
  const concerned = node === 'server' ? clients : [node];
  const connectedAt = Math.max(...concerned.map((client) => findConnectedSince(history, client, at)));
  if (connectedAt === Infinity) return notJudged('not-connected');
  if (!sends?.oldest) return RULE_HELD;

  const { report, calledBy } = sends.oldest;
  const down = history
    .list('down', node)
    .find((event) => event.report === report && calledBy <= event.at && event.at <= at);
  if (!down && !isHearingPeers(history, node, { from: calmSince, until: at }))
    return notJudged('not-connected');
  // As for a reconnect, the time to detect a silence is added. A client may send again what it has queued.
  const limit = getRecoveryLimit(requireConnectionSystem(trial.plan.pattern));
  const deadline = Math.max(Math.max(calmSince, down?.at ?? calledBy) + limit, connectedAt + promise);
  if (at < deadline) return notJudged('ends-too-soon');
  const longestPause = Math.max(promise, Math.min(limit, MAX_QUEUE_PAUSE_MS));
  if (at < progressAt + longestPause) return notJudged('still-draining');

  const calledAt = formatTrialTime(calledBy, trial.plan.scenario);
  const description = `a send() of ${nameNode(node)} at ${calledAt} had not settled ${formatLength(at - calmSince)} after the last fault`;
  return history.reportDefect('unsettled-send', node, { from: calledBy, until: at }, description);
}

/** Returns when the oldest connection came up that a client has at a time, or Infinity if it has none. */
function findConnectedSince(history: ConnectionHistory, client: NodeId, time: Ms): Ms {
  const isInTime = ({ at }: { readonly at: Ms }): boolean => at <= time;
  const exitedAt = history.list('exited', client).findLast(isInTime)?.at ?? -Infinity;
  // A summary that omits events may lack the end of a connection.
  const knownFrom = Math.max(exitedAt, history.list('omitted').findLast(isInTime)?.until ?? -Infinity);
  const downs = history.list('down', client).filter(isInTime);
  const open = history
    .list('up', client)
    .filter((up) => isInTime(up) && up.at >= knownFrom)
    .find((up) => !downs.some(({ report, at }) => report === up.report && at >= up.at));
  return open?.at ?? Infinity;
}

/** An end that does not watch may keep a dead connection up. Only data that arrives shows that it works. */
function isHearingPeers(history: ConnectionHistory, node: NodeId, calm: TimeSpan): boolean {
  const { trial } = history;
  const { watchers } = requireConnectionSystem(trial.plan.pattern);
  // What a server hears may come from the connection that has replaced a dead one.
  if (node === 'server' && !watchers.includes('server')) return false;
  return history
    .list('quiet', node)
    .every(({ at, until = Infinity }) => at > calm.from || until <= calm.until);
}

function onlySlowsLink(effect: FaultEffect): boolean {
  if (!targetsLinks(effect)) return false;
  const { cut, loss, reset, middlebox } = effect.impairment;
  return !cut && !loss && !reset && !middlebox;
}
