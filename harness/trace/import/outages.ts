/** Outages that are no silence between two heartbeats: at the start or end of a log, or from start to end. */
import type { Ms, NodeId } from '../../base/model.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { someOf } from '../../base/util/text.ts';
import type { ImportJob } from './define.ts';
import type { Rows } from './rows.ts';

export interface OpenOutage {
  readonly peer: NodeId;
  readonly when: 'start' | 'end' | 'always';
  /** The part that the log shows. */
  readonly length: Ms;
}

/** Senders start and stop at different moments of an interval. */
const MIN_ABSENT_INTERVALS = 3;

/** The longest first. */
export function openOutages({ peers }: Rows): OpenOutage[] {
  const outages = peers.flatMap(
    ({ link, heard, firstLost, lastLost, firstHeardSent, lastHeardSent }): OpenOutage[] => {
      const peer = link.from;
      if (heard === 0)
        return lastLost >= firstLost ? [{ peer, when: 'always', length: (lastLost - firstLost) / 1000 }] : [];
      const ends: OpenOutage[] = [
        { peer, when: 'start', length: (firstHeardSent - firstLost) / 1000 },
        { peer, when: 'end', length: (lastLost - lastHeardSent) / 1000 },
      ];
      return ends.filter(({ length }) => length > 0);
    },
  );
  return outages.sort((a, b) => b.length - a.length);
}

/**
 * A sender without rows at the start or the end was either down or not monitored.
 * @param end of the log in microseconds, if that is later than its last attempt
 */
export function warnAboutAbsentSenders(
  { rows, warn }: ImportJob,
  interval: Ms,
  end = Number.NEGATIVE_INFINITY,
): void {
  const first = rows.peers.reduce((min, { firstSent }) => Math.min(min, firstSent), Number.POSITIVE_INFINITY);
  const last = rows.peers.reduce((max, { lastSent }) => Math.max(max, lastSent), end);
  const absences = rows.peers.flatMap(({ link, firstSent, lastSent }) => {
    const lengths = { first: (firstSent - first) / 1000, last: (last - lastSent) / 1000 };
    return Object.entries(lengths)
      .filter(([, length]) => length > MIN_ABSENT_INTERVALS * interval)
      .map(([part, length]) => `${link.from} in the ${part} ${formatDuration(length)}`);
  });
  if (absences.length > 0)
    warn(
      `no heartbeats from ${someOf(absences)}; the trace excludes this time, although it may have been an outage`,
    );
}
