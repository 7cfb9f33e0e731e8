/** The rule `one-connection`: a client has no more connections after a reconnect than before. */
import {
  findMiddleboxTraits,
  getMaxAddedDelay,
  isSilentFate,
  targetsLinks,
} from '../../../../base/effects.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import { findMax } from '../../../../base/stats/arrays.ts';
import { requireConnectionSystem } from '../../../../base/subject.ts';
import {
  combineOccasions,
  notJudged,
  RULE_HELD,
  type RuleOutcome,
  type RuleViolation,
} from '../../rules/outcome.ts';
import { formatLength, nameNode } from '../trial-wording.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory, InjectedFault, SocketLife } from './history.ts';
import { findOpeningPrompt, findPromptBefore, findPromptBeside } from './prompted-duplicates.ts';
import { findEndlessReplacement } from './replacements.ts';
import { measureTrafficGrowth } from './traffic.ts';
import { BACKLOG_PROMISES } from './traffic-spans.ts';

// The following numbers are judgement calls.
/** Node's HTTP server and agent close an idle connection sooner. */
const MIN_LASTING_MS: Ms = 10_000;
/** A client may keep a socket that it has replaced for this long, however short its promise is. */
const MIN_OVERLAP_MS: Ms = 5000;
/** The usual pools are smaller. */
const MAX_POOL_GROWTH = 16;

export const ONE_CONNECTION_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'a reconnect adds no connection',
  level: 'fail',
  appliesTo: 'own-client',
  scenario: 'fifty-reconnects',
  judge: judgeDuplicates,
});

function judgeDuplicates(history: ConnectionHistory): RuleOutcome {
  const { trial, clients, end, calmFrom } = history;
  const { early } = trial.end;
  if (early?.kind === 'sockets') {
    const description = `${nameNode(early.node)} had ${early.count} sockets at once`;
    return history.reportDefect('duplicate-connection', early.node, { from: end, until: end }, description);
  }
  if (history.faults.length === 0) return notJudged('no-reconnect');
  if (!history.hasBaseline) return notJudged('events-omitted');
  if (end - calmFrom < MIN_LASTING_MS) return notJudged(early ? 'ended-early' : 'ends-too-soon');
  const outcomes = clients.map((client) => {
    const atEnd = judgeClient(history, client);
    if (atEnd.kind === 'violated') return atEnd;
    return findDroppedDuplicate(history, client) ?? findEndlessReplacement(history, client) ?? atEnd;
  });
  return combineOccasions(outcomes, 'no-reconnect');
}

function judgeClient(history: ConnectionHistory, client: NodeId): RuleOutcome {
  const { end, traffic, faults, firstFaultAt } = history;
  const atServer = new Set(history.listOpenSockets('server', end).map(({ connection }) => connection));
  // A dead socket that the client has given up is a matter for `no-leak`.
  const lasting = history
    .listOpenSockets(client, end)
    .filter(({ connection, openedAt }) => atServer.has(connection) && end - openedAt >= MIN_LASTING_MS)
    .filter((socket) => history.isUsable(socket) || !history.findGivingUp(client, socket.connection));
  const renewed = lasting.filter((socket) => history.isRenewed(socket));
  if (renewed.length === 0)
    return notJudged(history.countReconnects(client) > 0 ? 'ends-too-soon' : 'no-reconnect');

  const before = countLastingBefore(history, client, renewed[0]!);
  const extra = lasting.length - before;
  if (extra <= 0) return RULE_HELD;
  const unexplained = renewed.filter(
    (socket) =>
      !traffic.mayAwaitAnswers(socket.beganAt, faults) && !hasOtherReason(history, socket, renewed[0]!),
  );
  const prompt = findOpeningPrompt(history, client, renewed);
  if (!prompt && (unexplained.length <= before || !hasComeUpTwice(history, client, renewed))) {
    // A pool may grow to any size under the application's traffic, and keep that size.
    if (!traffic.isOverBy(firstFaultAt)) return notJudged('application-traffic');
    const isBusier = history.nodes.some((node) => measureTrafficGrowth(history, node).kind === 'grown');
    if (extra <= MAX_POOL_GROWTH && !isBusier) return notJudged('possible-pool');
  }
  const from = renewed.at(-1)!.openedAt;
  const occasion = prompt ?? findPromptBeside(history, client, lasting[0]!, from) ?? 'it had reconnected';
  const description = `${nameNode(client)} kept ${lasting.length} connections open for ${formatLength(end - from)} after ${occasion}, and had ${before} before the faults`;
  return history.reportDefect('duplicate-connection', client, { from, until: from }, description);
}

/**
 * Finds a duplicate that is gone at the end, but only because the server has dropped
 * the silent one. The client must have called `up()` for each, which sets them apart from idle HTTP connections.
 */
function findDroppedDuplicate(history: ConnectionHistory, client: NodeId): RuleViolation | undefined {
  const { firstFaultAt, promise, traffic } = history;
  const minOverlap = Math.min(Math.max(promise, MIN_OVERLAP_MS), MIN_LASTING_MS);
  const before = Math.max(1, history.listOpenSockets(client, firstFaultAt - 1).length);
  for (const { peer, connection, at } of history.list('dropped-in-silence')) {
    if (peer !== client) continue;
    const lasting = history
      .listOpenSockets(client, at)
      .filter((socket) => at - socket.openedAt >= minOverlap && isKeptUntil(history, client, socket, at));
    if (lasting.length <= before || !lasting.some((socket) => socket.connection === connection)) continue;
    const newest = lasting.at(-1)!;
    const from = newest.openedAt;
    const prompt = findPromptBeside(history, client, lasting[0]!, from);
    const isPrompted =
      findPromptBefore(
        history,
        client,
        lasting.map(({ beganAt }) => beganAt),
      ) !== undefined;
    const mayBePool =
      traffic.mayAwaitAnswers(newest.beganAt, history.faults) || hasOtherReason(history, newest, lasting[0]!);
    if (!isPrompted && mayBePool) continue;
    if (!prompt && !isDoubleReconnect(history, client, lasting, at)) continue;
    const description = `${nameNode(client)} kept ${lasting.length} connections open for ${formatLength(at - from)} after ${prompt ?? 'it had reconnected'}, until the server dropped the silent one, and had ${before} before the faults`;
    return history.reportDefect('duplicate-connection', client, { from, until: at }, description);
  }
  return undefined;
}

/**
 * Whether one loss has led to all the sockets, and they have stayed until a time. A handover begins beside a
 * connection that has served for long, and a transport upgrade has also happened at the start.
 */
function isDoubleReconnect(
  history: ConnectionHistory,
  client: NodeId,
  sockets: readonly SocketLife[],
  until: Ms,
): boolean {
  const { firstFaultAt, promise } = history;
  const [previous, newest] = sockets.slice(-2) as [SocketLife, SocketLife];
  const reportedAtStart = history.list('up', client).filter(({ at }) => at < firstFaultAt).length;
  return (
    until - newest.openedAt >= MIN_LASTING_MS &&
    history.isRenewed(previous) &&
    newest.beganAt - previous.openedAt <= promise &&
    sockets.length > reportedAtStart
  );
}

/** Whether a client has reported a socket as up and not as down, and no fault of a link can have hidden its close. */
function isKeptUntil(
  history: ConnectionHistory,
  client: NodeId,
  { connection, openedAt }: SocketLife,
  time: Ms,
): boolean {
  const isReported = (kind: 'up' | 'down'): boolean =>
    history.list(kind, client).some((event) => event.connection === connection && event.at < time);
  const isDisturbed = history.faults.some(
    ({ effect, from, until }) =>
      targetsLinks(effect) && !effect.impairment.reset && from < time && until > openedAt,
  );
  return isReported('up') && !isReported('down') && !isDisturbed;
}

/**
 * Counts the connections before the first fault. If that came early, some were only short-lived, such as one
 * for a login. The last reconnect shows how many, provided that it had more sockets at once than the start.
 */
function countLastingBefore(history: ConnectionHistory, client: NodeId, first: SocketLife): number {
  const { firstFaultAt, calmFrom } = history;
  const before = Math.max(1, history.listOpenSockets(client, firstFaultAt - 1).length);
  const later = history
    .listSockets(client)
    .filter(({ closedAt }) => closedAt > Math.max(calmFrom, first.openedAt));
  const peak = findMax(later.map(({ openedAt }) => history.listOpenSockets(client, openedAt).length));
  if (firstFaultAt >= MIN_LASTING_MS || peak <= before) return before;
  return Math.max(1, before - later.filter(({ closedAt }) => Number.isFinite(closedAt)).length);
}

/**
 * Whether the client has called `up()` for more of the new connections than at the start. The connections of
 * a pool share one call, or else the client calls it for every answer, and so far more often.
 */
function hasComeUpTwice(history: ConnectionHistory, client: NodeId, renewed: readonly SocketLife[]): boolean {
  const counts = history.list('counts', client);
  const countUntil = (time: Ms): number => counts.findLast(({ at }) => at <= time)?.upCalls ?? 0;
  const calls = countUntil(history.end) - countUntil(Math.min(...renewed.map(({ beganAt }) => beganAt)));
  const atStart = history.list('up', client).filter(({ at }) => at < history.firstFaultAt).length;
  return calls > atStart && calls <= renewed.length + 1;
}

/**
 * A pool grows while answers are late, and a client may open a second connection some time after its first.
 */
function hasOtherReason(history: ConnectionHistory, socket: SocketLife, first: SocketLife): boolean {
  const { faults, firstFaultAt, promise } = history;
  const up = history
    .list('up')
    .find(({ node, connection }) => node !== 'server' && connection === socket.connection);
  const isReportedApart = up !== undefined;
  const isLateSecond =
    isReportedApart && firstFaultAt < MIN_LASTING_MS && socket.beganAt - first.openedAt > firstFaultAt;
  // Late answers make no client open a further WebSocket or event stream.
  if (isReportedApart && reportsStreams(history)) return isLateSecond;
  const isOnDemand = faults.some(
    (fault) =>
      fault.from <= socket.beganAt &&
      socket.beganAt <= fault.until + BACKLOG_PROMISES * promise &&
      delaysAnswers(history, fault) &&
      !(up && isHoldWithoutDemand(history, up.node, fault)),
  );
  return isLateSecond || isOnDemand;
}

/**
 * Whether a fault held packets back, and the client began no further connection while one was waiting for
 * them. A pool would have begun one, so a growing pool does not explain this client's later duplicates.
 */
function isHoldWithoutDemand(
  history: ConnectionHistory,
  client: NodeId,
  { effect, from, until }: InjectedFault,
): boolean {
  if (!targetsLinks(effect) || effect.impairment.cut !== 'hold') return false;
  const held = history.listSockets(client).filter(({ beganAt }) => beganAt <= until);
  const attempts = history.list('connect', client).filter(({ at }) => at >= from);
  return !attempts.some(({ at, connection }) =>
    held.some((socket) => socket.connection !== connection && socket.beganAt <= at && at < socket.closedAt),
  );
}

/** Whether each connection that comes up is known to be a WebSocket or an event stream. */
function reportsStreams({ trial }: ConnectionHistory): boolean {
  const { builtInPeer, observed = [] } = requireConnectionSystem(trial.plan.pattern).setup ?? {};
  return builtInPeer === 'server' || observed.includes('client');
}

/** Whether a request can still be waiting for its answer when the next one is due. */
function delaysAnswers(history: ConnectionHistory, { effect, from, until }: InjectedFault): boolean {
  const { clients, firstFaultAt, interval } = history;
  const { messages, length } = history.measureTraffic(clients[0]!, { from: 0, until: firstFaultAt });
  const gap = messages > 0 ? Math.min(interval, length / messages) : interval;
  if (!targetsLinks(effect)) return until - from >= gap / 2;
  const { impairment } = effect;
  const { reset, cut, loss, rate, draws } = impairment;
  if (reset) return false;
  const traits = findMiddleboxTraits(effect);
  const closesNew = traits?.endsNew && !isSilentFate(traits.fate);
  if (closesNew || cut === 'refuse') return until - from >= gap / 2;
  if (traits) return isSilentFate(traits.fate);
  // A new connection needs two round trips for its first answer.
  return Boolean(cut ?? loss ?? rate ?? draws) || 4 * getMaxAddedDelay(impairment) >= gap;
}
