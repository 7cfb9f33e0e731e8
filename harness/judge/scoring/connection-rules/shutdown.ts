/** After the application's own close(), a program stops connecting and can exit. */
import { getClosedNode, getGracePeriod, targetsLinks } from '../../../base/effects.ts';
import type { Ms, NodeId } from '../../../base/model.ts';
import { isInVirtualTime } from '../../../base/subject.ts';
import { pluralize } from '../../../base/util/text.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { ChaosOutcome } from '../checks/chaos-pairs.ts';
import { formatLength, nameNode } from '../trial-wording.ts';
import { type ConnectionHistory, type InjectedFault, RULE_HELD } from './history.ts';

// The following numbers are judgement calls.
/** A program may say goodbye over a new connection, and wait for a short timer. */
const GRACE_MS: Ms = 1000;
/** Long enough for a library's own time limit for closing. */
const MAX_CLOSING_TIME_MS: Ms = 120_000;

type CloseJudge = (
  history: ConnectionHistory,
  node: NodeId,
  fault: InjectedFault,
) => ChaosOutcome | undefined;

export function judgeAttemptsAfterClose(
  history: ConnectionHistory,
  nodes: readonly NodeId[],
): ChaosOutcome | undefined {
  return judgeEachClose(history, nodes, judgeAttempts);
}

export function judgeShutdown(
  history: ConnectionHistory,
  nodes: readonly NodeId[],
): ChaosOutcome | undefined {
  return judgeEachClose(history, nodes, judgeExit);
}

function judgeEachClose(
  history: ConnectionHistory,
  nodes: readonly NodeId[],
  judge: CloseJudge,
): ChaosOutcome | undefined {
  const outcomes = history.faults.flatMap((fault) => {
    const node = getClosedNode(fault.effect);
    return (node !== undefined && nodes.includes(node) ? judge(history, node, fault) : undefined) ?? [];
  });
  return outcomes.find(({ violation }) => violation !== undefined) ?? outcomes[0];
}

function findExit(history: ConnectionHistory, node: NodeId, from: Ms): Ms | undefined {
  return history.list('exited', node).find(({ at }) => at >= from)?.at;
}

function judgeAttempts(
  history: ConnectionHistory,
  node: NodeId,
  { from }: InjectedFault,
): ChaosOutcome | undefined {
  if (node === 'server') return undefined;
  const until = findExit(history, node, from) ?? history.end;
  const isAfter = (time: Ms, grace: Ms): boolean => time > from + grace && time <= until;
  // A connection that is reported as up says no goodbye, however soon it was begun.
  const up = history.list('up', node).find(({ at }) => isAfter(at, 0));
  const attempt = history
    .list('connect', node)
    .find(({ at, connection }) => isAfter(at, connection === up?.connection ? 0 : GRACE_MS));
  if (!attempt) return history.trial.end.early?.kind === 'crash' ? undefined : RULE_HELD;
  const description = `${nameNode(node)} tried to connect ${formatLength(attempt.at - from)} after close()`;
  return history.reportDefect('attempt-after-close', node, { from, until: attempt.at }, description);
}

function judgeExit(
  history: ConnectionHistory,
  node: NodeId,
  { from, effect }: InjectedFault,
): ChaosOutcome | undefined {
  if (history.trial.end.early?.kind === 'crash') return undefined;
  const exitedAt = findExit(history, node, from);
  const until = exitedAt ?? history.end;
  const grace = getGracePeriod(effect);
  const wasKilled = until - from >= grace;
  const idleFrom = findLastClosing(history, node, { from, until });
  const isIdleTooLong = idleFrom !== undefined && until - idleFrom > GRACE_MS;
  if (exitedAt === undefined || wasKilled) {
    if (!wasKilled && !isIdleTooLong && until - from < MAX_CLOSING_TIME_MS) return undefined;
    const sockets = history.listOpenSockets(node, until).length;
    const state = sockets > 0 ? `with ${pluralize(sockets, 'open socket')}` : 'without an open socket';
    const description = `${nameNode(node)} was still alive ${formatLength(until - from)} after close(), ${state}`;
    return history.reportDefect('alive-after-close', node, { from, until: from + GRACE_MS }, description);
  }
  if (!isIdleTooLong) return RULE_HELD;
  const description = `after close(), a timer kept ${nameNode(node)} alive for ${formatLength(until - idleFrom)} without a socket`;
  return history.reportDefect('alive-after-close', node, { from, until }, description);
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
  const attempt = history.list('connect', node).at(-1);
  const isConnecting = attempt && !closings.some(({ connection }) => connection === attempt.connection);
  if (isAlive && (isConnecting || history.listOpenSockets(node, until).length > 0)) return undefined;
  return Math.max(from, closings.at(-1)?.at ?? from);
}
