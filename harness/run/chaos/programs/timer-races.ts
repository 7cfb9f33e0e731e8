/**
 * Finds the moments just before and just after each kind of timer fires. A deadline fires only if its answer is
 * late, so further trials hold the packets of the link back, and show when that is.
 */
import type { EventLog, TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { ChaosFault } from '../../../base/model/trial-plan.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import { buildLinkFault, type Exchange, getAimWindow } from '../../scenario/chaos/aims.ts';
import { listAwaitedAnswers, listTimerFirings, type TimerFiring } from './timer-firings.ts';

/** Longer than a round trip, so that a FIN or the answer to a released ping still arrives first. */
const LEAD_MS: Ms = 3;
/** No packet arrives in so short a time. */
const INSTANT_MS: Ms = 0.01;
/** The deadline of a heartbeat fires within this many promises. A judgement call. */
const DEADLINE_PROMISES = 3;
// Each race and each late answer takes trials of its own. These limits per exchange are judgement calls.
export const MAX_RACED_TIMERS = 30;
const MAX_LATE_ANSWERS = 10;

/** Times count from the end of the warm-up. */
export interface TimerRace {
  readonly at: Ms;
  /** The fault that keeps an answer late until just after `at`. Empty if the timer fires anyway. */
  readonly delaying: readonly ChaosFault[];
}

export interface RacedExchange {
  readonly exchange: Exchange;
  readonly promise: Ms;
  readonly log: EventLog;
  /** The events of the exchange. */
  readonly events: readonly TrialEvent[];
  /** The moments that the search has tried already. */
  readonly steps: readonly Ms[];
  /** Logs the exchange with one more fault, until that ends. */
  logWith(hold: ChaosFault): Promise<EventLog | undefined>;
  /** Called if the exchange has more timers than are raced. */
  onLimit(): void;
}

export async function* generateTimerRaces(raced: RacedExchange): AsyncGenerator<TimerRace> {
  const { exchange, promise, log, events, steps } = raced;
  const { client, rival, reconnects, racesDeadlines } = exchange;
  if (rival === 'none' || events.length === 0) return;
  const span = { from: events[0]!.at, until: events.at(-1)!.at };
  const window = getAimWindow(promise);
  const racedKinds = new Set<string>();
  const limit = <Item>(items: readonly Item[], count: number): Item[] => {
    if (items.length > count) raced.onLimit();
    return items.slice(0, count);
  };
  const listNewMoments = (firings: readonly TimerFiring[], source: EventLog, tried: readonly Ms[]): Ms[] => {
    const unraced = firings.filter((firing) => !racedKinds.has(firing.kind) && canRace(firing, exchange));
    const firsts = [...Map.groupBy(unraced, ({ kind }) => kind).values()].map(([first]) => first!);
    const chosen = limit(firsts, MAX_RACED_TIMERS - racedKinds.size);
    for (const { kind } of chosen) racedKinds.add(kind);
    const moments = chosen.flatMap((firing) => listMoments(firing, exchange, source, tried));
    return [...new Set(moments)].filter((at) => at < window);
  };

  const punctual = listNewMoments(listPunctualFirings(exchange, log, span), log, steps);
  if (rival !== 'answer') for (const at of punctual) yield { at, delaying: [] };
  if (!racesDeadlines) return;

  for (const sentAt of reconnects ? limit(listAwaitedAnswers(log, span), MAX_LATE_ANSWERS) : [span.from]) {
    const from = roundToMicroseconds(sentAt - INSTANT_MS - log.warmup);
    const until = reconnects ? window : from + DEADLINE_PROMISES * promise;
    const lateLog = await raced.logWith(buildHold(client, from, until));
    if (!lateLog) continue;
    for (const at of listNewMoments(listWaitingFirings(lateLog, sentAt), lateLog, []))
      yield { at, delaying: [buildHold(client, from, at + INSTANT_MS)] };
  }
}

/** A shorter timer lies between two steps, and the application meets only the timers of its own process. */
function canRace({ node, delay }: TimerFiring, { client, rival }: Exchange): boolean {
  return delay > LEAD_MS && (node === client || (node === 'server' && rival !== 'application'));
}

/**
 * A timer that fires once after a reconnect belongs to it, such as one that resets the backoff. One that keeps
 * firing belongs to the heartbeat.
 */
function listPunctualFirings(exchange: Exchange, log: EventLog, span: TimeSpan): TimerFiring[] {
  const from = exchange.reconnects ? span.from : log.warmup + exchange.from;
  const firings = listTimerFirings(log).filter(({ at }) => at - LEAD_MS > from);
  if (!exchange.reconnects) return firings;
  const byKind = Map.groupBy(firings, ({ kind }) => kind);
  return firings.filter(
    ({ at, kind }) => at <= span.until || (exchange.racesDeadlines && byKind.get(kind)!.length === 1),
  );
}

/** Returns the firings of each node until it gives up. What follows is a reconnect, which has its own trials. */
function listWaitingFirings(log: EventLog, since: Ms): TimerFiring[] {
  const gaveUpAt = new Map<NodeId, Ms>();
  for (const event of log.events) {
    const givesUp = event.kind === 'down' || event.kind === 'destroy-called' || event.kind === 'end-called';
    if (givesUp && event.at - LEAD_MS > since && !gaveUpAt.has(event.node))
      gaveUpAt.set(event.node, event.at);
  }
  return listTimerFirings(log).filter(
    ({ node, at }) => at - LEAD_MS > since && at <= (gaveUpAt.get(node) ?? Infinity),
  );
}

/** Leaves out a side of the firing that has a step as close, or no socket on which the rival could come. */
function listMoments(
  { node, at }: TimerFiring,
  { rival }: Exchange,
  log: EventLog,
  steps: readonly Ms[],
): Ms[] {
  const firedAt = at - log.warmup;
  const hasStepFrom = (from: Ms): boolean => steps.some((step) => from < step && step < from + LEAD_MS);
  const before = hasStepFrom(firedAt - LEAD_MS) ? [] : [firedAt - LEAD_MS];
  const after = hasStepFrom(firedAt) ? [] : [firedAt + INSTANT_MS];
  return [...before, ...after]
    .filter((moment) => rival === 'application' || hasSocket(log, node, log.warmup + moment))
    .map(roundToMicroseconds);
}

function hasSocket({ events }: EventLog, node: NodeId, time: Ms): boolean {
  const sockets = new Set<number | undefined>();
  for (const event of events) {
    if (event.at > time) break;
    if (!('node' in event) || event.node !== node) continue;
    // A datagram needs no connection.
    if (event.kind === 'sent' && event.connection === undefined) return true;
    if (event.kind === 'connect' || event.kind === 'open') sockets.add(event.connection);
    else if (event.kind === 'closed') sockets.delete(event.connection);
  }
  return sockets.size > 0;
}

function buildHold(client: NodeId, from: Ms, until: Ms): ChaosFault {
  return { ...buildLinkFault(client, 'partition', from, roundToMicroseconds(until - from)), kind: 'hold' };
}
