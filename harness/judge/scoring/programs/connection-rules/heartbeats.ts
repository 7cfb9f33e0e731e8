/**
 * Judges whether an end that has sent heartbeats goes on sending them. Any data in either direction may replace
 * a heartbeat, and an interval may grow, so only a silence of both ends that never ends violates the rule.
 */
import type { EventOfKind } from '../../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import { findMax, sumBy } from '../../../../base/stats/arrays.ts';
import {
  DEFAULT_RECOVERY_LIMIT_MS,
  isInVirtualTime,
  requireConnectionSystem,
} from '../../../../base/subject.ts';
import { type TimeSpan, totalSpanDuration } from '../../../../trace/timeline.ts';
import {
  combineOccasions,
  notJudged,
  RULE_HELD,
  type RuleOutcome,
  type RuleViolation,
} from '../../rules/outcome.ts';
import { formatLength, formatTrialTime, nameNode } from '../trial-wording.ts';
import { type BeatingEnd, findBeatingEnd, MAX_BEAT_INTERVALS, mayBeOtherMessages } from './beating-end.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory } from './history.ts';
import { IdleLink, type LinkSilence } from './idle-link.ts';

// The following numbers are judgement calls.
/** The first heartbeat of a connection is missing after this many promises. A live recovery lasts 5.5. */
const MISSING_PROMISES = 4;
/** An interval may become this many times as long as the longest so far. */
const MAX_GROWTH_FACTOR = 4;
/** An end may switch to any interval up to this one. Mobile clients go up to about half an hour. */
const MAX_INTERVAL_MS: Ms = 3_600_000;
/** A live end is counted each second. A longer time between two counts shows that its host has stalled. */
const MAX_COUNT_GAP_MS: Ms = 1500;
/** A live silence must be longer than a stall that the counts do not show. */
const MIN_LIVE_SILENCE_MS: Ms = 3000;
/** Heartbeats have continued if the link was idle for this many promises. */
const MIN_WATCHED_PROMISES = 2;

interface WatchedSender extends BeatingEnd {
  readonly history: ConnectionHistory;
  readonly link: IdleLink;
  /** The longest time without data after which data came again. */
  readonly longestGap: Ms;
}

export const HEARTBEATS_CONTINUE_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'an end that sent heartbeats goes on sending them',
  level: 'fail',
  appliesTo: 'own-ends',
  scenario: 'server-restart',
  judge: judgeHeartbeats,
});

function judgeHeartbeats(history: ConnectionHistory, nodes: readonly NodeId[]): RuleOutcome {
  if (!history.hasAllSockets) return notJudged('events-omitted');
  const outcomes = history.clients.map((client) => judgeLink(history, new IdleLink(history, client), nodes));
  return combineOccasions(outcomes, 'no-heartbeats-seen');
}

function judgeLink(history: ConnectionHistory, link: IdleLink, nodes: readonly NodeId[]): RuleOutcome {
  const found = findBeatingEnd(history, link);
  if (!found || !nodes.includes(found.node)) return notJudged('no-heartbeats-seen');
  const { node, beats } = found;
  const silences = link.listSilences();
  const gaps = silences.filter(({ ending }) => ending === 'resumed').map(({ from, until }) => until - from);
  const sender = {
    node,
    beats,
    history,
    link,
    longestGap: findMax([...gaps, ...beats.map(({ gap }) => gap)]),
  };
  const lasting = silences.filter(
    ({ ending, until, sockets }) =>
      // A server cannot send without a socket.
      ending !== 'resumed' && until > beats[0]!.at && (node !== 'server' || sockets.length > 0),
  );
  if (lasting.some((silence) => mayBeOtherMessages(history, link, found, silence)))
    return notJudged('no-heartbeats-seen');

  const stop = lasting.find((silence) => measureWatchedTime(sender, silence) >= findLimit(sender, silence));
  if (stop) return reportStop(sender, [stop]);
  const dropped = findDroppedConnections(sender, lasting);
  if (dropped) return reportStop(sender, dropped);

  if (lasting.length > 0) return notJudged('short-silence');
  if (link.hasFallenSilent(node))
    return notJudged(link.hasFallenSilent(getPeer(sender)) ? 'connection-cut' : 'peer-sends');
  if (node === link.client && link.wasLostWhileHidden()) return notJudged('lost-while-hidden');
  const watched = totalSpanDuration(link.spans.filter(({ until }) => until > history.calmFrom));
  return watched >= MIN_WATCHED_PROMISES * history.promise ? RULE_HELD : notJudged('ends-too-soon');
}

function getPeer({ node, link }: WatchedSender): NodeId {
  return node === 'server' ? link.client : 'server';
}

/** Returns the length from which a silence shows that the heartbeats have stopped. */
function findLimit(sender: WatchedSender, silence: LinkSilence): Ms {
  const { trial, interval, promise } = sender.history;
  const missing = findMissingLimit(sender);
  const timers = compareTimers(sender, [silence]);
  // After a fault, a heartbeat may wait for TCP to retransmit it, and the next one for its answer.
  const mayAwaitRetransmission = silence.follows === 'fault' && silence.sockets.length > 0;
  if (timers === 'none' && !mayAwaitRetransmission) return promise + interval / 2;
  if (timers === 'lost-interval' && !mayAwaitRetransmission) return missing;
  switch (silence.follows) {
    case 'reconnect':
      return missing;
    case 'fault': {
      // An end may back off after a failed request for as long as it may take to reconnect.
      const { recoveryLimit = 0 } = requireConnectionSystem(trial.plan.pattern);
      return Math.max(missing, recoveryLimit, DEFAULT_RECOVERY_LIMIT_MS);
    }
    case 'data':
      return Math.max(missing, MAX_INTERVAL_MS);
  }
}

function findMissingLimit({ history, longestGap }: WatchedSender): Ms {
  return Math.max(MISSING_PROMISES * history.promise, MAX_GROWTH_FACTOR * longestGap);
}

/**
 * A peer that watches ends each silent connection early, so the silences of successive connections add up.
 * They prove nothing if the sender may have an interval that is merely too long for that peer.
 */
function findDroppedConnections(
  sender: WatchedSender,
  lasting: readonly LinkSilence[],
): LinkSilence[] | undefined {
  const { history, link, node, longestGap } = sender;
  const overdue = MAX_BEAT_INTERVALS * history.interval;
  if (longestGap > overdue || link.hasPaused(node, overdue)) return undefined;
  let successive: LinkSilence[] = [];
  for (const span of link.spans) {
    const silence = lasting.find(({ from, until }) => span.from <= from && until <= span.until);
    if (silence?.follows !== 'reconnect') {
      successive = [];
      continue;
    }
    successive.push(silence);
    const length = sumBy(successive, (part) => measureWatchedTime(sender, part));
    if (length >= findMissingLimit(sender) && compareTimers(sender, successive) !== 'kept-timeout')
      return successive;
    if (silence.ending !== 'disconnected') successive = [];
  }
  return undefined;
}

/**
 * Compares the sender's pending timers in some silences with those that it had while it sent heartbeats.
 * `kept-timeout` means that its heartbeats came from timers that fire once, of which it may have as many.
 */
function compareTimers(
  { history, link, node, beats }: WatchedSender,
  silences: readonly LinkSilence[],
): 'none' | 'lost-interval' | 'kept-timeout' | 'unknown' {
  const { interval } = history;
  const listCounts = ({ from, until }: TimeSpan): EventOfKind<'counts'>[] =>
    history.list('counts', node).filter(({ at }) => from < at && at < until);
  const during = silences
    .flatMap(({ from, until }) => listCounts({ from: from + interval / 2, until }))
    .at(-1);
  if (during?.timers === undefined || during.intervals === undefined) return 'unknown';
  if (during.timers === 0) return 'none';

  const [first] = beats;
  const span = link.spans.find(({ until }) => until >= first!.at)!;
  const until = Math.min(span.until + 1, beats.at(-1)!.at + interval / 2);
  const before = listCounts({ from: first!.at - first!.gap / 2, until }).at(-1);
  if (before?.timers === undefined || before.intervals === undefined)
    return during.intervals === 0 ? 'kept-timeout' : 'unknown';
  if (during.timers < before.timers) return during.intervals < before.intervals ? 'lost-interval' : 'unknown';
  return before.intervals === 0 ? 'kept-timeout' : 'unknown';
}

/** Returns the length of a silence, without the times in which a live sender may not have run. */
function measureWatchedTime({ history, node }: WatchedSender, { from, until }: TimeSpan): Ms {
  if (isInVirtualTime(history.trial.plan.pattern)) return until - from;
  const times = history.list('counts', node).flatMap(({ at }) => (from < at && at < until ? at : []));
  const watched = sumBy([...times.entries()], ([i, at]) =>
    Math.min(at - (times[i - 1] ?? from), MAX_COUNT_GAP_MS),
  );
  return watched < MIN_LIVE_SILENCE_MS ? 0 : watched;
}

function reportStop(sender: WatchedSender, silences: readonly LinkSilence[]): RuleViolation {
  const { history, link, node } = sender;
  const span = { from: silences[0]!.from, until: silences.at(-1)!.until };
  const toPeer = node === 'server' && link.client !== 'client' ? ` to ${link.client}` : '';
  const length = formatLength(span.until - span.from);
  const description = `${nameNode(node)} sent no heartbeat${toPeer} for ${length} ${describeStart(sender, silences[0]!)}`;
  const violation = history.reportDefect('stopped-heartbeats', node, span, description);
  return { ...violation, symptom: { ...violation.symptom, peer: getPeer(sender) } };
}

function describeStart({ history, beats }: WatchedSender, { follows, from, sockets }: LinkSilence): string {
  const time = formatTrialTime(from, history.trial.plan.scenario);
  if (follows === 'reconnect') return `after the reconnect at ${time}`;
  if (follows === 'fault')
    return sockets.length === 0
      ? `after a failed request, although the server was reachable from ${time}`
      : `after the fault that ended at ${time}`;
  const wasOnlyOne = beats.filter(({ at }) => at <= from).length === 1;
  return `after its ${wasOnlyOne ? 'first' : 'last'} one at ${time}, although it stayed connected`;
}
