/** Reads the steps of an exchange from an event log. */
import type { EventLog, EventOfKind, TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { requireConnectionSystem } from '../../../base/subject.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { Exchange } from '../../scenario/chaos/aims.ts';

// The following numbers are judgement calls.
/** An exchange with more steps keeps its first and its last ones. */
const MAX_STEPS = 16;
const MAX_MESSAGES = 4;
/** The first requests on a new connection follow its `up()` within this time. */
export const AFTERMATH_MS: Ms = 6;
/** Events that are closer, such as those of one callback, are one step. */
const MIN_STEP_MS: Ms = 0.02;
/** One heartbeat exchange lies within this share of an interval. */
const INTERVAL_SHARE = 0.95;

const STEP_KINDS: ReadonlySet<TrialEvent['kind']> = new Set([
  'connect',
  'open',
  'sent',
  'delivered',
  'closed',
  'up',
  'down',
]);

/** Times count from the end of the warm-up. */
export interface ExchangeSteps {
  /** The middle of each pause between two events. */
  readonly pauses: readonly Ms[];
  readonly longestPause: Ms | undefined;
  /** The moments just before the first messages. */
  readonly messages: readonly Ms[];
}

export const NO_STEPS: ExchangeSteps = { pauses: [], longestPause: undefined, messages: [] };

/** A reconnect lasts from the loss of the connection until both ends have reported the next one. */
export function listExchange(
  { client, from, reconnects }: Exchange,
  log: EventLog,
  plan: TrialPlan,
): TrialEvent[] {
  const start = log.warmup + from;
  const events = log.events.filter(
    (event) =>
      event.at >= start &&
      STEP_KINDS.has(event.kind) &&
      'node' in event &&
      (event.node === client || ('peer' in event && event.peer === client)),
  );
  if (!reconnects) {
    const first = events.find(({ kind }) => kind === 'sent')?.at ?? start;
    const { interval } = requireConnectionSystem(plan.pattern).heartbeat;
    return events.filter(({ at }) => at >= first && at < first + INTERVAL_SHARE * interval);
  }
  const ofClient = events.filter((event) => 'node' in event && event.node === client);
  const loss = ofClient.find(({ kind }) => kind === 'down' || kind === 'connect' || kind === 'closed');
  const up = ofClient.find(({ kind, at }) => kind === 'up' && at > (loss?.at ?? start));
  return events.filter(({ at }) => at >= (loss?.at ?? Infinity) && at <= (up?.at ?? Infinity) + AFTERMATH_MS);
}

/** Repeats of a message add no steps. */
export function findSteps(events: readonly TrialEvent[], log: EventLog): ExchangeSteps {
  const repeats = findRepeatedMessages(events, log);
  const toFaultTime = (time: Ms): Ms => roundToMicroseconds(time - log.warmup);
  const steps: { at: Ms; pause: Ms }[] = [];
  let followsNewEvent = false;
  for (const [i, event] of events.entries()) {
    followsNewEvent ||= !repeats.has(event);
    const next = events[i + 1]?.at ?? event.at + 2;
    const pause = next - event.at;
    if (pause < MIN_STEP_MS) continue;
    if (followsNewEvent) steps.push({ at: toFaultTime((event.at + next) / 2), pause });
    followsNewEvent = false;
  }
  const messages = events.filter((event) => event.kind === 'sent' && !repeats.has(event));
  return {
    pauses: steps.toSpliced(MAX_STEPS / 4, Math.max(0, steps.length - MAX_STEPS)).map(({ at }) => at),
    longestPause: steps.toSorted((a, b) => b.pause - a.pause)[0]?.at,
    messages: [...new Set(messages.map(({ at }) => toFaultTime(at - MIN_STEP_MS)))].slice(0, MAX_MESSAGES),
  };
}

/**
 * Returns the sending and the delivery of each message whose kind came before on its connection. What a timer
 * sends is of the kind of its call site. Other messages also differ by their size and by what they answer,
 * because one line may write a whole handshake.
 */
function findRepeatedMessages(events: readonly TrialEvent[], log: EventLog): Set<TrialEvent> {
  const writes = new Map<string, EventOfKind<'write'>>();
  for (const event of log.events) if (event.kind === 'write') writes.set(`${event.node} ${event.at}`, event);

  const repeats = new Set<TrialEvent>();
  const seenKinds = new Set<string>();
  const messages = new Map<string, { origin: string; isRepeat: boolean }>();
  const lastReceived = new Map<NodeId, string | undefined>();
  for (const event of events) {
    if (event.kind === 'delivered') {
      const message = messages.get(`${event.peer} ${event.connection} ${event.message}`);
      lastReceived.set(event.node, message?.origin);
      if (message?.isRepeat) repeats.add(event);
    } else if (event.kind === 'sent') {
      const { node, connection, label, bytes } = event;
      const write = writes.get(`${node} ${event.at}`);
      const isTimed = write?.trigger?.kind === 'timer';
      const origin = [node, connection, label, write?.site, isTimed ? 'timed' : bytes].join();
      const kind = isTimed ? origin : `${origin} after ${lastReceived.get(node)}`;
      const isRepeat = seenKinds.has(kind);
      seenKinds.add(kind);
      messages.set(`${node} ${connection} ${event.message}`, { origin, isRepeat });
      if (isRepeat) repeats.add(event);
    }
  }
  return repeats;
}
