/** Says what a client owes after the calls of its application. */
import { getCalledNode, getSendingNode, targetsLinks } from '../../../base/effects.ts';
import type { EventOfKind, TrialEvent } from '../../../base/event-log.ts';
import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../base/model/fault.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { getPromise, requireConnectionSystem } from '../../../base/subject.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

/** A client may learn of a failed attempt this long after its kernel. A judgement call. */
const MAX_REACTION_MS: Ms = 100;

/**
 * - `connection`: the client must end connected, as in a trial without calls.
 * - `nothing`: it was closed, has refused while it was not connected, or was asked while it could not connect.
 * - `not-asked`: it waits to be asked for a connection, and only its actions were called.
 * - `unknown`: the planned calls were not made, or are among the omitted events.
 */
export type DutyAfterCalls = 'connection' | 'nothing' | 'not-asked' | 'unknown';

export function findDutyAfterCalls(trial: RecordedTrial): DutyAfterCalls {
  const { scenario, faultEvents } = trial.plan;
  // No event of a page has to revive a client that has given up.
  const hasRefusal = faultEvents.some(
    ({ effect }) => targetsLinks(effect) && effect.impairment.cut === 'refuse',
  );
  if (scenario.chaos?.aim === 'event' && hasRefusal) return 'nothing';
  if (faultEvents.every(({ effect }) => getCalledNode(effect) === undefined)) return 'connection';
  const events = trial.product?.events ?? [];
  if (wasClosedByCall(trial)) return 'nothing';
  if (!events.some(({ kind }) => kind === 'called')) return 'unknown';
  const position = events.findLastIndex((event) => asksForConnection(trial.plan, event));
  const call = events[position];
  if (call?.kind !== 'called') return findDutyAfterActions(trial.plan);
  const wasRefused = events.slice(position).some((event) => event.kind === 'call-refused');
  const isExcused = wasRefused && !isConnectedAfter(events.slice(0, position), call.node);
  return isExcused || cameTooEarly(trial, events, call) ? 'nothing' : 'connection';
}

export function asksForConnection({ pattern }: TrialPlan, event: TrialEvent): event is EventOfKind<'called'> {
  return event.kind === 'called' && !requireConnectionSystem(pattern).actions?.names.includes(event.name);
}

/** An action need not connect, but must not keep a client from coming back by itself. */
function findDutyAfterActions({ pattern, faultEvents }: TrialPlan): DutyAfterCalls {
  const { reconnects } = requireConnectionSystem(pattern).actions!;
  const isSurvived = ({ effect }: FaultEvent): boolean => {
    if (reconnects === 'after-outage' || (getCalledNode(effect) ?? getSendingNode(effect)) !== undefined)
      return true;
    return reconnects === 'after-reset' && targetsLinks(effect) && effect.impairment.reset === true;
  };
  return faultEvents.every(isSurvived) ? 'connection' : 'not-asked';
}

function isConnectedAfter(events: readonly TrialEvent[], client: NodeId): boolean {
  const lastReport = events.findLast(
    (event) =>
      (event.kind === 'up' || event.kind === 'down' || event.kind === 'exited') && event.node === client,
  );
  return lastReport?.kind === 'up';
}

export function wasClosedByCall({ product }: RecordedTrial): boolean {
  return (product?.events ?? []).some(({ kind }) => kind === 'close-called');
}

/** Whether a connection ended within one promise after a call. `reconnect()` drops it on purpose. */
export function followsCall({ plan, product }: RecordedTrial, link: Link, lostAt: Ms): boolean {
  return (product?.events ?? []).some(
    (event) =>
      asksForConnection(plan, event) &&
      (event.node === link.from || event.node === link.to) &&
      event.at <= lostAt &&
      lostAt <= event.at + getPromise(requireConnectionSystem(plan.pattern)),
  );
}

/**
 * A client with a limit on attempts may rightly ignore a call during its last attempt, or spend the call on a
 * link that is still broken.
 */
function cameTooEarly(
  { plan, faultRecords }: RecordedTrial,
  events: readonly TrialEvent[],
  call: EventOfKind<'called'>,
): boolean {
  const outageEnds = faultRecords.flatMap(({ faultEvent, ended }) => {
    const { effect } = plan.faultEvents[faultEvent]!;
    return targetsLinks(effect) && effect.impairment.cut !== undefined ? ended[1] : [];
  });
  const healedAt = Math.max(-Infinity, ...outageEnds);
  if (call.at < healedAt) return true;
  const ofClient = events.filter((event) => 'node' in event && event.node === call.node);
  const attempt = ofClient.findLast((event): event is EventOfKind<'connect'> => event.kind === 'connect');
  if (!attempt || attempt.at > healedAt) return false;
  const ofAttempt = ofClient.filter(
    (event) => 'connection' in event && event.connection === attempt.connection,
  );
  if (ofAttempt.some(({ kind }) => kind === 'up')) return false;
  return ofAttempt.some(({ kind, at }) => kind === 'closed' && at > call.at - MAX_REACTION_MS);
}
