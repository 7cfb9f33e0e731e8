/**
 * The rules `stays-closed` and `clean-shutdown`. After the application's own close(), it must not reconnect,
 * nor leave sockets or timers that keep it running.
 */

import { getClosedNode, getGracePeriod, targetsLinks } from '../../../../base/effects.ts';
import type { EventOfKind } from '../../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import { EFFECTS_AFTER_CLOSE } from '../../../../base/result/defects.ts';
import { isInVirtualTime } from '../../../../base/subject.ts';
import { pluralize } from '../../../../base/util/text.ts';
import type { TimeSpan } from '../../../../trace/timeline.ts';
import { combineOccasions, notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { hidesRefusedAttempts } from '../command-caveats.ts';
import { formatLength, nameNode } from '../trial-wording.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory, InjectedFault } from './history.ts';

// The following numbers are judgement calls.
/** A program may say goodbye over a new connection, and wait for a short timer. */
const GRACE_MS: Ms = 1000;
/** A last timer that delays the exit by no more than this only warns. `docker stop` waits as long. */
const MAX_HARMLESS_DELAY_MS: Ms = 10_000;
/** Long enough for a library's own time limit for closing. */
const MAX_CLOSING_TIME_MS: Ms = 120_000;
/**
 * The longest time from creating a socket until the kernel sees its attempt to connect, unless the socket is
 * destroyed first.
 */
const MAX_DIAL_DELAY_MS: Ms = 100;

interface CloseCall {
  readonly from: Ms;
  /** The name of the client's offered function that was called in place of close(), if any. */
  readonly calledName?: string | undefined;
  /** The attempts to connect that the client's process had begun before close() was called. */
  readonly earlierAttempts?: readonly EventOfKind<'connect'>[];
}

type CloseJudge = (history: ConnectionHistory, node: NodeId, fault: InjectedFault) => RuleOutcome;

export const STAYS_CLOSED_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'after close(), no attempt is made',
  level: 'fail',
  appliesTo: 'own-client',
  scenario: 'client-close',
  judge: judgeAttemptsAfterClose,
});

function judgeAttemptsAfterClose(history: ConnectionHistory, nodes: readonly NodeId[]): RuleOutcome {
  const clients = nodes.filter((node) => node !== 'server');
  const finalCloses = clients.flatMap((node) => {
    const close = findFinalClose(history, node);
    return close ? judgeAttempts(history, node, close) : [];
  });
  return combineOccasions([...finalCloses, judgeEachClose(history, clients, judgeAttempts)], 'no-close');
}

export const CLEAN_SHUTDOWN_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'after close(), nothing keeps the process alive',
  level: 'fail',
  appliesTo: 'own-ends',
  scenario: 'client-close',
  // The rule is the purpose of a scenario that exercises it.
  shown: 'if-judged',
  judge: judgeShutdown,
});

function judgeShutdown(history: ConnectionHistory, nodes: readonly NodeId[]): RuleOutcome {
  const ofStarts = nodes.flatMap((node) => findSocketLeftAtStart(history, node) ?? []);
  return ofStarts[0] ?? judgeEachClose(history, nodes, judgeExit);
}

/**
 * Finds the close() that the fault `call` made on a client, unless another call followed it. After a later
 * call, such as connect(), a client may open again.
 */
function findFinalClose(history: ConnectionHistory, node: NodeId): Required<CloseCall> | undefined {
  const lastCallAt = history.list('called', node).at(-1)?.at ?? -Infinity;
  const close = history.list('close-called', node).find(({ at }) => at > lastCallAt);
  if (!close) return undefined;
  const { at: from, name, earlierSockets = 0 } = close;
  const startedAt = history.list('started', node).findLast(({ at }) => at <= from)?.at ?? -Infinity;
  const earlierAttempts = history
    .list('connect', node)
    .filter(({ at }) => at >= startedAt)
    .filter(({ at }, position) => at < from || (position < earlierSockets && at <= from + MAX_DIAL_DELAY_MS));
  return { from, calledName: name, earlierAttempts };
}

/**
 * Returns a violation if close() came during a client's first attempt to connect, and left that connection
 * open for good.
 */
function findSocketLeftAtStart(history: ConnectionHistory, node: NodeId): RuleOutcome | undefined {
  const close = findFinalClose(history, node);
  const ups = history.list('up', node);
  if (!close || !isBeforeFirstConnection(history.list('started', node), ups, close.from)) return undefined;
  const { from, calledName = 'close', earlierAttempts } = close;
  const open = history.listOpenSockets(node, history.end);
  const isLeft = (up: EventOfKind<'up'>): boolean =>
    [earlierAttempts, open].every((sockets) =>
      sockets.some(({ connection }) => connection === up.connection),
    );
  if (!ups.some((up) => isLeft(up) && isKeptOpen(history, up, history.end))) return undefined;
  const description = `${nameNode(node)} still had its first connection ${formatLength(history.end - from)} after ${calledName}()`;
  return history.reportDefect('alive-after-close', node, { from, until: from + GRACE_MS }, description);
}

function judgeEachClose(
  history: ConnectionHistory,
  nodes: readonly NodeId[],
  judge: CloseJudge,
): RuleOutcome {
  const outcomes = history.faults.flatMap((fault) => {
    const node = getClosedNode(fault.effect);
    return node !== undefined && nodes.includes(node) ? judge(history, node, fault) : [];
  });
  return combineOccasions(outcomes, 'no-close');
}

function findExit(history: ConnectionHistory, node: NodeId, from: Ms): Ms | undefined {
  return history.list('exited', node).find(({ at }) => at >= from)?.at;
}

function judgeAttempts(
  history: ConnectionHistory,
  node: NodeId,
  { from, calledName = 'close', earlierAttempts = [] }: CloseCall,
): RuleOutcome {
  const exitedAt = findExit(history, node, from);
  const until = exitedAt ?? history.end;
  const isAfter = (time: Ms, grace: Ms): boolean => time > from + grace && time <= until;
  const ups = history.list('up', node).filter(({ at }) => isAfter(at, 0));
  // A connection that is reported as up after close() gets no grace time for saying goodbye, however soon it
  // was begun. But a client that is still starting may finish its first handshake, if it then closes the
  // connection.
  const isStarting = isBeforeFirstConnection(history.list('started', node), history.list('up', node), from);
  const up = isStarting ? ups.find((late) => isKeptOpen(history, late, until)) : ups[0];
  const attempt = history.list('connect', node).find(({ at, connection }) => {
    if (earlierAttempts.some((earlier) => earlier.connection === connection)) return false;
    if (connection !== up?.connection) return isAfter(at, GRACE_MS);
    return isAfter(at, 0) || (isStarting && at === from);
  });
  if (attempt) {
    const description = `${nameNode(node)} tried to connect ${formatLength(attempt.at - from)} after ${calledName}()`;
    return history.reportDefect('attempt-after-close', node, { from, until: attempt.at }, description);
  }
  if (history.trial.end.early?.kind === 'crash') return notJudged('ended-early');
  if (exitedAt === undefined && until - from <= GRACE_MS) return notJudged('ends-too-soon');
  if (hidesRefusedAttempts(history.trial.plan)) return notJudged('refused-attempts-unseen');
  const hasOmittedAttempts = history
    .list('omitted')
    .some((gap) => gap.attempts > 0 && gap.until > from && gap.at < until);
  return hasOmittedAttempts ? notJudged('events-omitted') : RULE_HELD;
}

/** Whether a node's process has reported no connection between its latest start and `time`. */
export function isBeforeFirstConnection(
  starts: readonly EventOfKind<'started'>[],
  ups: readonly EventOfKind<'up'>[],
  time: Ms,
): boolean {
  const started = starts.findLast(({ at }) => at <= time);
  return started !== undefined && !ups.some(({ at }) => started.at <= at && at <= time);
}

function isKeptOpen(history: ConnectionHistory, up: EventOfKind<'up'>, until: Ms): boolean {
  const deadline = up.at + GRACE_MS;
  const endings = [...history.list('down', up.node), ...history.list('closed', up.node)];
  return (
    deadline < until && !endings.some(({ at, connection }) => connection === up.connection && at <= deadline)
  );
}

function judgeExit(history: ConnectionHistory, node: NodeId, { from, effect }: InjectedFault): RuleOutcome {
  if (history.trial.end.early?.kind === 'crash') return notJudged('ended-early');
  const exitedAt = findExit(history, node, from);
  const until = exitedAt ?? history.end;
  const grace = getGracePeriod(effect);
  const wasKilled = until - from >= grace;
  const idleFrom = findLastClosing(history, node, { from, until });
  const isIdleTooLong = idleFrom !== undefined && until - idleFrom > GRACE_MS;
  // A page is judged as a process if its trace lacks `page-closed` and `acted-after-close`.
  const isPage = history.list('page-closed', node).length > 0;
  if (isPage && !hasSocket(history, node, wasKilled ? from + grace - 1 : until))
    return judgePageEffects(history, node, { from, until });
  if (exitedAt === undefined || wasKilled) {
    if (awaitsOnlyCloseFrames(history, node, Math.min(until, from + grace - 1)))
      return notJudged('still-closing');
    if (!wasKilled && !isIdleTooLong && until - from < MAX_CLOSING_TIME_MS) return notJudged('still-closing');
    const sockets = history.listOpenSockets(node, until).length;
    const state = sockets > 0 ? `with ${pluralize(sockets, 'open socket')}` : 'without an open socket';
    const description = `${nameNode(node)} was still alive ${formatLength(until - from)} after close(), ${state}`;
    return history.reportDefect('alive-after-close', node, { from, until: from + GRACE_MS }, description);
  }
  if (!isIdleTooLong) return RULE_HELD;
  const description = `after close(), a timer kept ${nameNode(node)} alive for ${formatLength(until - idleFrom)} without a socket`;
  const violation = history.reportDefect('alive-after-close', node, { from, until }, description);
  return until - idleFrom <= MAX_HARMLESS_DELAY_MS ? { ...violation, canBePolicy: true } : violation;
}

/** Whether a node's only sockets are standard WebSockets that it has closed, for which Node.js keeps it alive. */
function awaitsOnlyCloseFrames(history: ConnectionHistory, node: NodeId, time: Ms): boolean {
  const listConnections = (kind: 'connect' | 'closed' | 'websocket-closing'): (number | undefined)[] =>
    history
      .list(kind, node)
      .filter(({ at }) => at <= time)
      .map(({ connection }) => connection);
  const closed = new Set(listConnections('closed'));
  const closing = new Set(listConnections('websocket-closing'));
  const remaining = listConnections('connect').filter((connection) => !closed.has(connection));
  return remaining.length > 0 && remaining.every((connection) => closing.has(connection));
}

/**
 * Judges a page by what it does after close(), because it does not exit, and may have timers for other jobs.
 * After its last socket has closed, it has `GRACE_MS` to tidy up. A send on a socket whose `close` event has
 * fired tidies nothing, and a browser logs an error for it.
 */
function judgePageEffects(history: ConnectionHistory, node: NodeId, { from, until }: TimeSpan): RuleOutcome {
  const closedAt = history.list('closed', node).findLast(({ at }) => at <= until)?.at ?? from;
  const restsFrom = Math.max(from, closedAt) + GRACE_MS;
  const action = history
    .list('acted-after-close', node)
    .find(({ at, effect }) => at <= until && (effect === 'send-on-closed' ? from <= at : restsFrom < at));
  if (!action) {
    const isOver = findExit(history, node, from) !== undefined;
    return isOver || until - restsFrom >= history.interval ? RULE_HELD : notJudged('still-closing');
  }
  const description = `${nameNode(node)} ${EFFECTS_AFTER_CLOSE[action.effect]} ${formatLength(action.at - from)} after close()`;
  return history.reportDefect('alive-after-close', node, { from, until: action.at }, description);
}

/** Whether a node has an open socket at a time, or its latest attempt is under way. */
function hasSocket(history: ConnectionHistory, node: NodeId, time: Ms): boolean {
  const closings = history.list('closed', node).filter(({ at }) => at <= time);
  const attempt = history.list('connect', node).findLast(({ at }) => at <= time);
  const isConnecting = attempt && !closings.some(({ connection }) => connection === attempt.connection);
  return isConnecting || history.listOpenSockets(node, time).some(({ closedAt }) => closedAt > time);
}

/**
 * Returns the time from which a node had no socket. Undefined if it still has one, or may have one: a live
 * relay takes a half-close for a close, and on a silent link that socket stays open.
 */
function findLastClosing(
  history: ConnectionHistory,
  node: NodeId,
  { from, until }: TimeSpan,
): Ms | undefined {
  const { trial, faults } = history;
  const canBeSilent = faults.some(
    ({ effect }) => targetsLinks(effect) && !effect.impairment.reset && effect.impairment.cut !== 'refuse',
  );
  if (canBeSilent && !isInVirtualTime(trial.plan.pattern)) return undefined;
  const closings = history.list('closed', node).filter(({ at }) => at <= until);
  const isAlive = findExit(history, node, from) === undefined;
  if (isAlive && hasSocket(history, node, until)) return undefined;
  return Math.max(from, closings.at(-1)?.at ?? from);
}
