import { alignLeft, measureTerminalWidth } from './cells.ts';
import type { ScreenLine } from './line.ts';
import { formatPeerName } from './peer-name.ts';
import type { DisplayedEvent } from './snapshot.ts';
import { formatEventTime } from './words.ts';

/** Renders the most recent events, newest first. */
export function renderRecentEvents(
  events: readonly DisplayedEvent[],
  now: number,
  maxEvents: number,
): ScreenLine[] {
  const shown = maxEvents > 0 ? events.slice(-maxEvents).reverse() : [];
  const times = shown.map(({ time }) => formatEventTime(time, now));
  const width = Math.max(0, ...times.map(measureTerminalWidth));
  return shown.map((event, i) => ({
    text: `${alignLeft(times[i]!, width)} ${formatPeerName(event)} ${event.words}`,
  }));
}
