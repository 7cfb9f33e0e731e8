/** A watch without clock and sockets: a timeout of 4 s, for a heartbeat a second. */
import { DAY } from '../../base/util/units.ts';
import { earlierWatch } from '../../judge/watch/recall.ts';
import { WatchSession } from '../../judge/watch/session.ts';
import { settingsAround } from '../../judge/watch/settings.ts';
import type { WatchListener } from '../../judge/watch/watch.ts';

/** @param date when it begins, in ms since 1970; that is time 0 in an empty folder */
export async function watchSession(
  folder: string,
  date: number,
  listeners: readonly WatchListener[],
): Promise<WatchSession> {
  const settings = await settingsAround('fixed:timeout=4s', 1000);
  const earlier = earlierWatch(folder, date, DAY);
  return new WatchSession(
    { settings, interval: 1000, clock: 'own', origin: 0, folder, keep: DAY, most: 1e9, earlier, listeners },
    date - earlier.startedAt,
  );
}
