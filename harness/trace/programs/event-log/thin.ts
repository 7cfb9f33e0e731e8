/**
 * Bounds an event log. It keeps the events near landmarks, such as faults and drops, and omits the others.
 */
import type { OmittedEvents, TrialEvent } from '../../../base/event-log.ts';

const LANDMARK_KINDS: ReadonlySet<TrialEvent['kind']> = new Set([
  'fault-began',
  'fault-ended',
  'started',
  'exited',
  'up',
  'down',
  'goaway-called',
  'end-called',
  'destroy-called',
  'suspects',
  'trusts',
  'leads',
  'steps-down',
  'uncaught-error',
]);
/** How many events stay on each side of a landmark. The first margin with which the log fits is taken. */
const MARGINS = [2000, 500, 120, 30];
/** Limits the timers that stay among omitted events, because a program may leak them. */
const MAX_TIMER_CHANGES = 40;
/** The same for sockets. */
const MAX_SOCKET_CHANGES = 200;

/**
 * Returns at most about `limit` events. The first and the last events count as landmarks. If the landmarks
 * alone are too many, the first and the last ones stay.
 * @param events in the order of their times
 */
export function thinEvents(events: readonly TrialEvent[], limit: number): readonly TrialEvent[] {
  if (events.length <= limit) return events;
  const distances = measureDistancesToLandmarks(events);
  const margin = MARGINS.find((tried) => distances.filter((distance) => distance <= tried).length <= limit);
  const isKept = (index: number): boolean =>
    margin === undefined
      ? index < limit / 2 || index >= events.length - limit / 2
      : distances[index]! <= margin;

  const thinned: TrialEvent[] = [];
  let omittedFrom = 0;
  for (const [index, event] of events.entries()) {
    if (!isKept(index)) continue;
    if (index > omittedFrom) thinned.push(...omitEvents(events.slice(omittedFrom, index)));
    thinned.push(event);
    omittedFrom = index + 1;
  }
  return thinned;
}

function measureDistancesToLandmarks(events: readonly TrialEvent[]): number[] {
  const distances = events.map(({ kind }, index) =>
    LANDMARK_KINDS.has(kind) || index === 0 || index === events.length - 1 ? 0 : events.length,
  );
  for (let i = 1; i < events.length; i++) distances[i] = Math.min(distances[i]!, distances[i - 1]! + 1);
  for (let i = events.length - 2; i >= 0; i--) distances[i] = Math.min(distances[i]!, distances[i + 1]! + 1);
  return distances;
}

/** Replaces events with a marker, followed by those without which a timer or a socket would be wrong. */
function omitEvents(events: readonly TrialEvent[]): TrialEvent[] {
  const ofSockets = listLastingSocketChanges(events);
  const hasTooMany = ofSockets.length > MAX_SOCKET_CHANGES;
  const lacksSockets = hasTooMany || events.some((event) => event.kind === 'omitted' && event.lacksSockets);
  const lasting = new Set([...listLastingTimerChanges(events), ...(hasTooMany ? [] : ofSockets)]);
  const kept = events.filter((event) => lasting.has(event));
  const marker = {
    kind: 'omitted' as const,
    events: 0,
    messages: 0,
    attempts: 0,
    until: events[0]!.at,
    ...(lacksSockets && { lacksSockets }),
  };
  for (const event of events) {
    const { events: count, messages, attempts, until } = countEvent(event);
    marker.until = Math.max(marker.until, until);
    if (lasting.has(event)) continue;
    marker.events += count;
    marker.messages += messages;
    marker.attempts += attempts;
  }
  return [{ at: events[0]!.at, ...marker }, ...kept];
}

function countEvent(event: TrialEvent): Omit<OmittedEvents, 'kind'> {
  if (event.kind === 'omitted') return event;
  const { kind, at } = event;
  return { events: 1, messages: Number(kind === 'sent'), attempts: Number(kind === 'connect'), until: at };
}

/**
 * Keeps the creation, the last change and the last `ref()` or `unref()` of each timer, unless the timer both
 * began and ended in `events`.
 */
function listLastingTimerChanges(events: readonly TrialEvent[]): TrialEvent[] {
  const created = new Map<string, TrialEvent & { repeats: boolean }>();
  const lastChanges = new Map<string, TrialEvent>();
  const refChanges = new Map<string, TrialEvent>();
  for (const event of events) {
    if (!('timer' in event)) continue;
    const key = `${event.node} ${event.timer}`;
    const creation = created.get(key);
    const hasEnded = event.kind === 'timer-cleared' || (event.kind === 'timer-fired' && !creation?.repeats);
    if (event.kind === 'timer-set') created.set(key, event);
    else if (event.kind === 'timer-ref-changed') refChanges.set(key, event);
    else if (creation && hasEnded)
      for (const changes of [created, lastChanges, refChanges]) changes.delete(key);
    else lastChanges.set(key, event);
  }
  const lasting = new Set([...created.values(), ...lastChanges.values(), ...refChanges.values()]);
  const kept = events.filter((event) => lasting.has(event));
  return kept.toSpliced(MAX_TIMER_CHANGES / 2, Math.max(0, kept.length - MAX_TIMER_CHANGES));
}

/** Keeps the beginning and the end of each socket, unless it both began and ended in `events`. */
function listLastingSocketChanges(events: readonly TrialEvent[]): TrialEvent[] {
  const changesBySocket = new Map<string, TrialEvent[]>();
  for (const event of events) {
    if (event.kind !== 'connect' && event.kind !== 'open' && event.kind !== 'closed') continue;
    const key = `${event.node} ${event.connection}`;
    const earlier = changesBySocket.get(key) ?? [];
    const beginning = event.node === 'server' ? 'open' : 'connect';
    if (event.kind === 'closed' && earlier[0]?.kind === beginning) changesBySocket.delete(key);
    else changesBySocket.set(key, [...earlier, event]);
  }
  return [...changesBySocket.values()].flat();
}
