/**
 * Creates a watch session without a real clock or sockets, with a 4 s timeout and a 1 s heartbeat interval.
 */
import { DAY } from '../../base/util/units.ts';
import { loadDetectorSpecNeighbours } from '../../judge/tuning/neighbours.ts';
import { loadPreviousWatch } from '../../operations/watch/judge/recall.ts';
import { WatchSession } from '../../operations/watch/judge/session.ts';
import type { WatchListener } from '../../operations/watch/judge/watch.ts';

/**
 * Starts a session in `folder`.
 * @param date the start time in ms since 1970, which becomes time 0 if the directory is empty
 */
export async function createTestWatchSession(
  folder: string,
  date: number,
  listeners: readonly WatchListener[],
): Promise<WatchSession> {
  const settings = await loadDetectorSpecNeighbours('fixed:timeout=4s', 1000);
  const earlier = loadPreviousWatch(folder, date, DAY);
  return new WatchSession(
    { settings, interval: 1000, clock: 'own', origin: 0, folder, keep: DAY, most: 1e9, earlier, listeners },
    date - earlier.startedAt,
  );
}
