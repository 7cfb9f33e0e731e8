/** Finds the call with which a program gave a connection up, and the timer that led to it. */
import type { EventOfKind, TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { CallReference } from '../locate.ts';
import {
  type EventLogIndex,
  getConnection,
  getSite,
  isCausedByInput,
  isPeriodic,
  type TimerHistory,
  type TimeWindow,
} from '../log-index.ts';
import type { RuleContext } from './rule.ts';

/** A timer this short may only defer the work of the timer that has set it. */
export const MAX_DEFERRAL_MS: Ms = 10;
/** The same holds for a timer with at most this share of the other's delay. A judgement call. */
const MAX_DEFERRAL_SHARE = 0.25;

export type ClosingCall = TrialEvent & { readonly node: NodeId };

/** A connection that `node` has reported as down. */
export interface LostConnection {
  readonly node: NodeId;
  readonly peer: NodeId;
  readonly connection: number | undefined;
  readonly at: Ms;
}

/** A connection that a timer has closed. */
export interface TimedDrop {
  readonly call: ClosingCall;
  readonly node: NodeId;
  readonly peer: NodeId;
  readonly connection: number | undefined;
  readonly timer: TimerHistory;
  readonly fired: TrialEvent;
  /** The event that started the delay which ended with `fired`. */
  readonly armed: TrialEvent;
}

/** Lists the calls and frames with which nodes began to close connections, in the order of time. */
export function listClosingCalls(
  index: EventLogIndex,
  node: NodeId | undefined,
  window: TimeWindow,
): ClosingCall[] {
  return [
    ...index.list('goaway-called', node, window),
    ...index.list('sent', node, window).filter(({ label }) => label === 'close frame' || label === 'GOAWAY'),
    ...index.list('end-called', node, window),
    ...index.list('destroy-called', node, window),
    ...index.list('down', node, window),
  ].sort((a, b) => a.at - b.at);
}

/** Lists what a timer's callback did at one moment. */
export function listActions(
  index: EventLogIndex,
  timer: TimerHistory,
  kind: 'sent' | 'connect',
  at: Ms,
): TrialEvent[] {
  const moment = { after: at - index.sameMoment, until: at + index.sameMoment };
  return index
    .list(kind, timer.set.node, moment)
    .filter((event) => index.getTriggeringTimer(event) === timer);
}

/**
 * Returns the timer that decided to close: the one that closed, or the one whose work it only deferred.
 * Returns undefined if a message and a short wait could be a ping and its deadline, or a farewell.
 */
function findDecidingTimer(index: EventLogIndex, direct: TimerHistory): TimerHistory | undefined {
  const { set, line, parent } = direct;
  if (!parent || parent.line === line || set.repeats || set.overflowedDelay !== undefined) return direct;
  const isShort = set.delay <= Math.max(MAX_DEFERRAL_MS, MAX_DEFERRAL_SHARE * parent.set.delay);
  if (!isShort || listActions(index, parent, 'connect', set.at).length > 0) return direct;
  if (set.delay <= 1) return parent;
  const waitsForInput = index
    .listTimers(set.node)
    .some((other) => other.line === line && other.changes.some((change) => isCausedByInput(change)));
  const messages = listActions(index, parent, 'sent', set.at);
  if (messages.length === 0) return waitsForInput && set.delay > MAX_DEFERRAL_MS ? direct : parent;
  return waitsForInput || isPeriodic(parent) ? direct : undefined;
}

/** Returns undefined unless a known timer made the call. */
export function findTimedDrop(index: EventLogIndex, call: ClosingCall, peer: NodeId): TimedDrop | undefined {
  const direct = index.getTriggeringTimer(call);
  const timer = direct && findDecidingTimer(index, direct);
  if (!timer) return undefined;
  const position = timer.changes.findLastIndex(({ kind, at }) => kind === 'timer-fired' && at <= call.at);
  const fired = timer.changes[position];
  if (!fired) return undefined;
  const armed = timer.changes[position - 1] ?? timer.set;
  return { call, node: call.node, peer, connection: getConnection(call), timer, fired, armed };
}

export function referToCall({ index }: RuleContext, call: ClosingCall): CallReference {
  return { site: getSite(index.getWrite(call) ?? call), decidedAt: index.getTriggeringTimer(call)?.set.site };
}

/** Refers to the line that began an attempt to connect. It has no site if the log does not show that call. */
export function referToAttempt(
  { index }: RuleContext,
  attempt: EventOfKind<'connect' | 'open'>,
): CallReference {
  const calls = index.list('connect-called', attempt.node, {
    after: -Infinity,
    until: attempt.at + index.sameMoment,
  });
  return { site: calls.at(-1)?.site, skipsTransport: true };
}

export function findClosingCall(
  { index }: RuleContext,
  node: NodeId,
  connection: number | undefined,
): ClosingCall | undefined {
  return listClosingCalls(index, node, { after: -Infinity, until: Infinity }).find(
    (call) => call.kind !== 'down' && 'connection' in call && call.connection === connection,
  );
}

/** Refers to the line that opened a client's socket. Returns undefined if that is not known. */
export function referToOpening(
  context: RuleContext,
  node: NodeId,
  connection: number | undefined,
): CallReference | undefined {
  const attempt = context.index.list('connect', node).find((event) => event.connection === connection);
  const opening = attempt && referToAttempt(context, attempt);
  return opening?.site === undefined ? undefined : opening;
}
