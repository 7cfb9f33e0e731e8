/** Turns what was measured for each watcher into one result for the system. */
import type {
  ConnectionEndName,
  MeasuredHeartbeat,
  MeasuredWatcher,
} from '../../../../base/model/connection.ts';
import { findMax, findMin } from '../../../../base/stats/arrays.ts';
import { type LinkActivity, roundMeasuredTime } from './link-activity.ts';

/** The watcher with the shortest timeout comes first, because no scenario may delay a message for longer. */
export function combineWatchers(watchers: readonly MeasuredWatcher[]): MeasuredHeartbeat {
  const [first, other] = watchers.toSorted((a, b) => a.timeout - b.timeout || a.interval - b.interval);
  const { watcher, sender, interval, timeout } = first!;
  const heartbeat = { kind: 'gives-up', sender, interval, timeout } as const;
  if (!other) return watcher === sender ? heartbeat : { ...heartbeat, watcher };
  const areAlike = other.sender === sender && other.interval === interval && other.timeout === timeout;
  return areAlike ? heartbeat : { ...heartbeat, watcher, other };
}

/** Chooses times that spare every watcher in every trial: a short timeout, and a long time to detect. */
export function describeAmbiguity(
  links: readonly LinkActivity[],
  watchers: readonly ConnectionEndName[],
): MeasuredHeartbeat {
  const silences = links.flatMap(({ ends }) =>
    watchers.flatMap((watcher) => ends[watcher].givingUp ?? []).map(({ at, heardAt }) => at - heardAt),
  );
  const silence = roundMeasuredTime(findMax(silences));
  return { kind: 'ambiguous', silence, timeout: roundMeasuredTime(findMin(silences) / 2) };
}
