/** Counts a client's attempts after each loss, and finds where it gave up as its `attemptLimit` declares. */
import { excusesDisconnection, getCalledNode, getSendingNode, targetsLinks } from '../../../base/effects.ts';
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../base/model/fault.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { asksForConnection } from './calls.ts';

/** An attempt that begins this soon after a fault may still meet it, as in a live run. A judgement call. */
const MAX_HEALING_TIME_MS: Ms = 100;
/** The loss before a give-up can be a false positive, whose opinion is recorded within this time. */
const SCORED_LOSS_MS: Ms = 2;

interface GiveUp extends TimeSpan {
  /** When the attempt began that used up the limit. With a limit of 0, the time of the loss. */
  readonly lastAttemptAt: Ms;
}

/** A time in which a client ran, was not closed, and had no connection. */
export interface Absence extends TimeSpan {
  readonly begins: 'start' | 'loss';
  readonly ends: 'connected' | 'down';
  /** The life of each socket that the client began. It lasts until Infinity if the socket never closed. */
  readonly sockets: readonly TimeSpan[];
  /** The moments at which other requests of an offline page failed. Each may have begun an attempt. */
  readonly offlineRequests: readonly TimeSpan[];
  /** How many further sockets are among the omitted events. */
  readonly omittedSockets: number;
}

export function listAbsences({ product, end }: RecordedTrial, client: NodeId): Absence[] {
  const events = (product?.events ?? []).filter((event) => !('node' in event) || event.node === client);
  const closeTimes = new Map(
    events.flatMap((event) => (event.kind === 'closed' ? [[event.connection, event.at] as const] : [])),
  );
  const absences: Absence[] = [];
  const open = new Set<number>();
  let current: { begins: Absence['begins']; position: number } | undefined;
  let isClosed = false;
  const finish = (position: number, ends: Absence['ends']): void => {
    if (!current) return;
    const own = events.slice(current.position, position);
    absences.push({
      from: own[0]!.at,
      until: events[position]?.at ?? end.end,
      begins: current.begins,
      ends,
      sockets: own.flatMap((event) => findSocketLife(event, closeTimes) ?? []),
      offlineRequests: own
        .filter((event) => event.kind === 'failed-offline' && event.subject === 'request')
        .map(({ at }) => ({ from: at, until: at })),
      omittedSockets: sumBy(own, (event) => (event.kind === 'omitted' ? event.attempts : 0)),
    });
    current = undefined;
  };
  for (const [position, event] of events.entries()) {
    if (event.kind === 'started') {
      isClosed = false;
      current = { begins: 'start', position };
    } else if (event.kind === 'up') {
      open.add(event.report);
      finish(position, 'connected');
    } else if (event.kind === 'down') {
      const wasLast = open.delete(event.report) && open.size === 0;
      if (wasLast && !isClosed) current = { begins: 'loss', position };
    } else if (event.kind === 'exited' || event.kind === 'close-called') {
      isClosed = true;
      open.clear();
      finish(position, 'down');
    }
  }
  finish(events.length, 'down');
  return absences;
}

function findSocketLife(event: TrialEvent, closeTimes: ReadonlyMap<unknown, Ms>): TimeSpan | undefined {
  if (event.kind === 'failed-offline' && event.subject === 'connection')
    return { from: event.at, until: event.at };
  if (event.kind !== 'connect') return undefined;
  return { from: event.at, until: closeTimes.get(event.connection) ?? Infinity };
}

/**
 * Returns the spans in which a client need not be connected, because faults have used up its declared attempts.
 * Each lasts from the loss until the application asks for a connection, or else for good.
 */
export function listDeclaredGiveUps(trial: RecordedTrial, client: NodeId): TimeSpan[] {
  return listGiveUps(trial, client).map(({ from, until }) => ({ from, until }));
}

/** Returns the part of each declared give-up from its last attempt on, in which no opinion is scored. */
export function listSpansWithoutAttemptsLeft(trial: RecordedTrial, client: NodeId): TimeSpan[] {
  return listGiveUps(trial, client)
    .map(({ from, lastAttemptAt, until }) => ({
      from: Math.max(from + SCORED_LOSS_MS, lastAttemptAt),
      until,
    }))
    .filter(({ from, until }) => from < until);
}

function listGiveUps(trial: RecordedTrial, client: NodeId): GiveUp[] {
  const { pattern } = trial.plan;
  const attemptLimit = pattern?.kind === 'connection' ? pattern.attemptLimit : undefined;
  if (attemptLimit === undefined) return [];
  const events = (trial.product?.events ?? []).filter((event) => 'node' in event && event.node === client);
  const requests = events.filter((event) => asksForConnection(trial.plan, event)).map(({ at }) => at);
  return listAbsences(trial, client).flatMap((absence) => {
    const { from, until, ends } = absence;
    const ownRequests = requests.filter((at) => from <= at && at <= until);
    const pauseEnds = ends === 'down' ? [...ownRequests, until] : ownRequests;
    // Each request must have led to an attempt, whose failure alone excuses the time after it.
    const excusedEnds = pauseEnds.filter((pauseEnd, i) =>
      hasUsedUpAttempts(trial, absence, { from: ownRequests[i - 1] ?? from, until: pauseEnd }, attemptLimit),
    );
    if (excusedEnds.length === 0) return [];
    const lastAttempt = listAttemptsBefore(absence, excusedEnds[0]!).at(-1);
    return { from, until: excusedEnds.at(-1)!, lastAttemptAt: lastAttempt?.from ?? from };
  });
}

/**
 * Every socket and request counts as an attempt here, which favours the client. The last must have met a fault: one that
 * fails on a healthy link shows a bug, which no limit excuses.
 * @param span from the loss or the latest request, until the time in question
 */
function hasUsedUpAttempts(trial: RecordedTrial, absence: Absence, span: TimeSpan, limit: number): boolean {
  const sockets = listAttemptsBefore(absence, span.until);
  if (sockets.length + absence.omittedSockets < limit) return false;
  const faults = listObstructions(trial);
  const last = sockets.at(-1);
  if (!last)
    return (
      absence.begins === 'loss' && span.from === absence.from && faults.some(({ from }) => from <= span.from)
    );
  const hasMetFault = faults.some(
    ({ from, until }) => from <= last.until && last.from <= until + MAX_HEALING_TIME_MS,
  );
  return hasMetFault && span.from <= last.from && last.until <= span.until;
}

function listAttemptsBefore({ sockets, offlineRequests }: Absence, time: Ms): TimeSpan[] {
  return [...sockets, ...offlineRequests].filter(({ from }) => from < time).sort((a, b) => a.from - b.from);
}

/** Returns the spans of the faults that can end a connection or an attempt. */
function listObstructions({ plan, faultRecords }: RecordedTrial): TimeSpan[] {
  return faultRecords.flatMap(({ faultEvent, began, ended }) => {
    const event = plan.faultEvents[faultEvent]!;
    const { effect } = event;
    // A reset spares later connections.
    if (targetsLinks(effect) && effect.impairment.reset) return { from: began[0], until: began[1] };
    const isOfApplication = (getCalledNode(effect) ?? getSendingNode(effect)) !== undefined;
    const obstructs = excusesDisconnection(effect) || isPassingDelay(event, plan.end);
    return obstructs && !isOfApplication ? { from: began[0], until: ended[1] } : [];
  });
}

/** A client must be able to connect on a link that is slow for good, as in `slow-handshake`. */
function isPassingDelay({ effect, until }: FaultEvent, trialEnd: Ms): boolean {
  if (!targetsLinks(effect) || until >= trialEnd) return false;
  const { delay = 0, whileUp } = effect.impairment;
  return delay > 0 && !whileUp;
}
