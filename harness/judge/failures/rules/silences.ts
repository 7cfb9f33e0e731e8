/** Finds the times in which a connection carried no data. */
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { type EventLogIndex, getConnection } from '../log-index.ts';

/** The time between two events of a connection. */
export interface ConnectionSilence {
  readonly began: TrialEvent;
  readonly ended: TrialEvent;
  readonly length: Ms;
}

/** Lists the silences between the messages of both ends, from the handshake until the event `last`. */
export function listSilences(
  index: EventLogIndex,
  connection: number | undefined,
  last: TrialEvent | undefined,
): ConnectionSilence[] {
  if (!last) return [];
  const earlier = [...index.list('open'), ...index.list('sent')].filter(
    (event) => event.connection === connection && event.at <= last.at && event !== last,
  );
  return pairEvents([...sortByTime(earlier), last]);
}

/** Lists the silences that connections have outlived, as the server saw them. */
export function listServerSilences(index: EventLogIndex): ConnectionSilence[] {
  const closedAt = new Map<number | undefined, Ms>();
  for (const close of listCloses(index).toReversed()) closedAt.set(getConnection(close), close.at);
  const activity = listServerActivity(index).filter(
    (event) => event.at < (closedAt.get(getConnection(event)) ?? Infinity),
  );
  return [...Map.groupBy(activity, getConnection).values()].flatMap(pairEvents);
}

/** Returns the silence that ended when the server closed a connection, or undefined if it did not close first. */
export function findServerClose(
  index: EventLogIndex,
  connection: number | undefined,
): ConnectionSilence | undefined {
  const close = listCloses(index).find((event) => getConnection(event) === connection);
  if (!close || !('node' in close) || close.node !== 'server') return undefined;
  const last = listServerActivity(index).findLast(
    (event) => getConnection(event) === connection && event.at <= close.at,
  );
  return last && { began: last, ended: close, length: close.at - last.at };
}

function listServerActivity(index: EventLogIndex): TrialEvent[] {
  return sortByTime([
    ...index.list('open', 'server'),
    ...index.list('delivered', 'server'),
    ...index.list('sent', 'server').filter((sent) => !isFarewell(sent)),
  ]);
}

/** Lists what both ends sent to close connections. */
function listCloses(index: EventLogIndex): TrialEvent[] {
  return sortByTime([
    ...index.list('sent').filter(isFarewell),
    ...index.list('fin-sent'),
    ...index.list('rst-sent'),
  ]);
}

function isFarewell(event: TrialEvent): boolean {
  return event.kind === 'sent' && (event.label === 'close frame' || event.label === 'GOAWAY');
}

function pairEvents(events: readonly TrialEvent[]): ConnectionSilence[] {
  return events.slice(1).map((ended, i) => ({ began: events[i]!, ended, length: ended.at - events[i]!.at }));
}

function sortByTime(events: readonly TrialEvent[]): TrialEvent[] {
  return events.toSorted((a, b) => a.at - b.at);
}
