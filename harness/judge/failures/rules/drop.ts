/** Finds the call with which a program gave a connection up, and the timer that led to it. */
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model.ts';
import type { CallReference } from '../locate.ts';
import {
  type EventLogIndex,
  getConnection,
  getSite,
  type TimerHistory,
  type TimeWindow,
} from '../log-index.ts';
import type { RuleContext } from './rule.ts';

/** A timer this short only defers the work of the timer that has set it. */
const MAX_DEFERRAL_MS: Ms = 10;

export type ClosingCall = TrialEvent & { readonly node: NodeId };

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

/** Returns undefined unless a timer made the call. */
export function findTimedDrop(index: EventLogIndex, call: ClosingCall, peer: NodeId): TimedDrop | undefined {
  const direct = index.getTriggeringTimer(call);
  if (!direct) return undefined;
  const { set, parent } = direct;
  const isDeferral =
    parent && set.delay <= MAX_DEFERRAL_MS && set.overflowedDelay === undefined && !set.repeats;
  const timer = isDeferral && parent.line !== direct.line ? parent : direct;
  const position = timer.changes.findLastIndex(({ kind, at }) => kind === 'timer-fired' && at <= call.at);
  const fired = timer.changes[position];
  if (!fired) return undefined;
  const armed = timer.changes[position - 1] ?? timer.set;
  return { call, node: call.node, peer, connection: getConnection(call), timer, fired, armed };
}

export function referToCall({ index }: RuleContext, call: ClosingCall): CallReference {
  return { site: getSite(index.getWrite(call) ?? call), decidedAt: index.getTriggeringTimer(call)?.set.site };
}
