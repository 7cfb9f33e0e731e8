/** Finds out whether a client tries its server with a short connection, before it opens the one that lasts. */
import type { EventLog, EventOfKind, TrialEvent } from '../../../../base/event-log.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { CalibrationPhases } from './trials.ts';

// The following numbers are judgement calls.
/** A probe asks one question. A client that closes later has probably waited in vain for something. */
export const MAX_PROBE_LIFE_MS: Ms = 2000;
/** The connection after a probe must last this long, and until the trial ends. */
const MIN_LASTING_TIME_MS: Ms = 10_000;

export const PROBE_PHASES: CalibrationPhases = [{ name: 'healthy', for: '20s' }];

/**
 * Returns how long the first connection lasted, if the client itself closed it within `maxLife`, and then kept
 * the next.
 * @param log of a trial with `PROBE_PHASES`
 */
export function measureProbe({ nodes, events }: EventLog, maxLife: Ms): Ms | undefined {
  const client = nodes.find((node) => node !== 'server')!;
  const ofLink = events.filter((event) => 'peer' in event && [event.node, event.peer].includes(client));
  const ups = ofLink.filter((event): event is EventOfKind<'up'> => event.kind === 'up');
  const downs = ofLink.filter((event): event is EventOfKind<'down'> => event.kind === 'down');
  const connection = ups[0]?.connection;
  if (connection === undefined || downs.length === 0) return undefined;
  if (downs.some((down) => down.connection !== connection)) return undefined;

  const next = ups.find((up) => up.connection !== connection && up.node === client);
  const closing = ofLink.find((event) => beginsToClose(event, connection));
  const life = downs.at(-1)!.at - ups[0]!.at;
  const isOwnClose = closing !== undefined && 'node' in closing && closing.node === client;
  const lasts = next !== undefined && events.at(-1)!.at - next.at >= MIN_LASTING_TIME_MS;
  return isOwnClose && lasts && life <= maxLife ? Math.ceil(life) : undefined;
}

function beginsToClose(event: TrialEvent, connection: number): boolean {
  if (!('connection' in event) || event.connection !== connection) return false;
  if (event.kind === 'sent') return event.label === 'close frame';
  return event.kind === 'fin-sent' || event.kind === 'rst-sent';
}
