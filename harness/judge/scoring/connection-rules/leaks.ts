/** The rule `no-leak`: open sockets, pending timers and idle traffic do not grow with each reconnect. */
import { type EventOfKind, LONG_TIMER_MS } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { requireConnectionSystem } from '../../../base/subject.ts';
import { pluralize } from '../../../base/util/text.ts';
import { getNodeRole } from '../../../catalogue/systems/connection/define.ts';
import { type ChaosOutcome, formatChaosTime } from '../checks/chaos-pairs.ts';
import { formatLength, nameConnection, nameNode } from '../trial-wording.ts';
import { type ConnectionHistory, RULE_HELD } from './history.ts';
import { findTrafficGrowth } from './traffic.ts';

// The following numbers are judgement calls.
/** ws waits 30 s for the answer to its close frame. */
const MIN_CLOSING_TIME_MS: Ms = 35_000;
const CLOSING_PROMISES = 5;
/** Node.js and libraries set a few timers now and then. */
const MIN_GROWTH = 3;
/** Something leaks if at least this share of the reconnects has left one behind. */
const MIN_GROWTH_PER_RECONNECT = 0.15;

const CHECKS = [findGivenUpSocket, findAbandonedSockets, findTimerGrowth, findGrownTraffic];

export function judgeLeaks(history: ConnectionHistory, nodes: readonly NodeId[]): ChaosOutcome | undefined {
  const { clients, calmFrom, end, promise, hasBaseline } = history;
  const reconnects = findMax(clients.map((client) => history.countReconnects(client)));
  if (!hasBaseline || reconnects === 0 || end - calmFrom < 2 * promise) return undefined;
  for (const check of CHECKS) {
    for (const node of nodes) {
      const outcome = check(history, node, reconnects);
      if (outcome) return outcome;
    }
  }
  return history.hasAllSockets ? RULE_HELD : undefined;
}

function hasGrown(growth: number, reconnects: number): boolean {
  return growth >= Math.max(MIN_GROWTH, MIN_GROWTH_PER_RECONNECT * reconnects);
}

function getClosingTime({ promise }: ConnectionHistory): Ms {
  return Math.max(MIN_CLOSING_TIME_MS, CLOSING_PROMISES * promise);
}

function findGivenUpSocket(history: ConnectionHistory, node: NodeId): ChaosOutcome | undefined {
  const { trial, end, calmFrom, firstFaultAt } = history;
  const open = history.listOpenSockets(node, end);
  const latest = end - getClosingTime(history);
  if (calmFrom > latest || open.length <= history.listOpenSockets(node, firstFaultAt - 1).length)
    return undefined;
  // A pool may use a socket again on which a request has failed. `one-connection` judges such sockets.
  const down = open
    .filter((socket) => node === 'server' || !history.isUsable(socket))
    .flatMap(({ connection }) => history.findGivingUp(node, connection) ?? [])
    .find(({ at }) => at <= latest);
  if (!down) return undefined;
  const description = `${nameNode(node)} gave ${nameConnection(down.connection)} up at ${formatChaosTime(trial, down.at)}, and its socket was still open ${formatLength(end - down.at)} later`;
  return history.reportDefect('open-socket', node, { from: down.at, until: down.at }, description);
}

/** A server that does not watch its clients cannot know that they have gone. */
function findAbandonedSockets(
  history: ConnectionHistory,
  node: NodeId,
  reconnects: number,
): ChaosOutcome | undefined {
  const { trial, clients, end, calmFrom } = history;
  const latest = end - Math.max(LONG_TIMER_MS, getClosingTime(history));
  if (calmFrom > latest || !requireConnectionSystem(trial.plan.pattern).watchers.includes(getNodeRole(node)))
    return undefined;
  const peers = node === 'server' ? clients : ['server'];
  const closedByPeers = new Set(
    peers
      .flatMap((peer) => history.list('closed', peer))
      .flatMap(({ at, connection }) => (at <= latest ? [connection] : [])),
  );
  const abandoned = history
    .listOpenSockets(node, end)
    .filter(({ connection }) => closedByPeers.has(connection));
  if (!hasGrown(abandoned.length, reconnects)) return undefined;
  const description = `${nameNode(node)} still had ${abandoned.length} sockets that its peer had closed, after ${pluralize(reconnects, 'reconnect')}`;
  return history.reportDefect('open-socket', node, { from: abandoned[0]!.openedAt, until: end }, description);
}

function findTimerGrowth(
  history: ConnectionHistory,
  node: NodeId,
  reconnects: number,
): ChaosOutcome | undefined {
  const { firstFaultAt, calmFrom, end } = history;
  const counts = history.list('counts', node);
  const isLongAfter = end - calmFrom > Math.max(LONG_TIMER_MS, getClosingTime(history));
  // An interval may belong to a socket that is still closing, but only as long as that takes.
  if (!isLongAfter && end - calmFrom < MIN_CLOSING_TIME_MS) return undefined;
  const kind = isLongAfter ? 'timers' : 'intervals';
  const early = counts
    .filter(({ at }) => at >= 0 && at < firstFaultAt)
    .flatMap((count) => readCount(count, kind));
  const late = counts.slice(-2).flatMap((count) => readCount(count, kind));
  if (early.length === 0 || late.length === 0 || history.hasTraffic) return undefined;
  const before = findMax(early);
  const after = Math.min(...late);
  // A server that does not watch keeps the timers of every connection whose end it has not seen.
  const extraSockets =
    history.listOpenSockets(node, end).length - history.listOpenSockets(node, firstFaultAt - 1).length;
  if (extraSockets > 0 || !hasGrown(after - before, reconnects)) return undefined;
  // A timer that each heartbeat leaves behind makes the count grow without any reconnect, until it expires.
  const sinceCalm = counts.filter(({ at }) => at > calmFrom).flatMap((count) => readCount(count, kind));
  if (kind === 'timers' && isGrowingWhileCalm(early, sinceCalm)) return undefined;
  const description = `${nameNode(node)} had ${after} pending ${kind} after ${pluralize(reconnects, 'reconnect')}, and ${before} before`;
  return history.reportDefect('growing-timers', node, { from: firstFaultAt, until: end }, description);
}

/**
 * A timer that fires once ends by itself, as the expiry of a session does. A short one that is still there long
 * after its connection has ended must have been set again.
 */
function readCount(
  { timers, intervals, longTimers = 0 }: EventOfKind<'counts'>,
  kind: 'timers' | 'intervals',
): number | [] {
  if (kind === 'intervals') return intervals ?? [];
  return timers === undefined ? [] : timers - longTimers;
}

function isGrowingWhileCalm(early: readonly number[], sinceCalm: readonly number[]): boolean {
  return early.at(-1)! - early[0]! >= MIN_GROWTH || sinceCalm.at(-1)! - sinceCalm[0]! >= MIN_GROWTH;
}

function findGrownTraffic(
  history: ConnectionHistory,
  node: NodeId,
  reconnects: number,
): ChaosOutcome | undefined {
  const { end, firstFaultAt, promise } = history;
  const growth = findTrafficGrowth(history, node);
  const hasMoreSockets =
    history.listOpenSockets(node, end).length > history.listOpenSockets(node, firstFaultAt - 1).length;
  if (!growth?.hasGrown || hasMoreSockets) return undefined;
  const before = Number(growth.before.toPrecision(2));
  const after = Number(growth.after.toPrecision(2));
  const description = `${nameNode(node)} sent ${after} messages per interval after ${pluralize(reconnects, 'reconnect')}, and ${before} before`;
  return history.reportDefect('growing-traffic', node, { from: end - promise, until: end }, description);
}
