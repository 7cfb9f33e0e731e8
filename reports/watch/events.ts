import { left, widthOf } from './cells.ts';
import type { Line } from './line.ts';
import { peerName } from './peer-name.ts';
import type { ShownEvent } from './snapshot.ts';
import { clock } from './words.ts';

/** Renders the most recent events, newest first. */
export function listEvents(events: readonly ShownEvent[], now: number, maxEvents: number): Line[] {
  const shown = maxEvents > 0 ? events.slice(-maxEvents).reverse() : [];
  const times = shown.map(({ time }) => clock(time, now));
  const width = Math.max(0, ...times.map(widthOf));
  return shown.map((event, i) => ({ text: `${left(times[i]!, width)} ${peerName(event)} ${event.words}` }));
}
