/** Finds outages at the edges of a log, which do not show up as a gap between two received heartbeats. */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { formatTruncatedList } from '../../base/util/text.ts';
import type { ImportJob } from './define.ts';
import type { HeartbeatRowCollector } from './rows.ts';

/** An outage that includes the start of the log, its end or both, so that its full length is unknown. */
export interface OpenEndedOutage {
  readonly peer: NodeId;
  /**
   * The edge of the log that the outage touches: `always` for both, and `break` for the start or the end of a
   * break in the recording.
   */
  readonly when: 'start' | 'end' | 'always' | 'break';
  /** The length of the part of the outage that the log covers. */
  readonly length: Ms;
}

/**
 * The import warns if a sender has no rows for more than this many intervals at the start or end of the log.
 * A judgement call: shorter absences are normal, because senders do not start and stop at the same moment.
 */
const MIN_ABSENT_INTERVALS = 3;

/** Returns the outages at the start or end of the log, longest first. */
export function findOpenEndedOutages({ peers }: HeartbeatRowCollector): OpenEndedOutage[] {
  const outages = peers.flatMap((stats): OpenEndedOutage[] => {
    const { heard, firstLost, lastLost, firstHeardSent, lastHeardSent, startsAtBreak, endsAtBreak } = stats;
    const peer = stats.link.from;
    if (heard === 0) {
      const when = startsAtBreak || endsAtBreak ? 'break' : 'always';
      return lastLost >= firstLost ? [{ peer, when, length: (lastLost - firstLost) / 1000 }] : [];
    }
    const ends: OpenEndedOutage[] = [
      { peer, when: startsAtBreak ? 'break' : 'start', length: (firstHeardSent - firstLost) / 1000 },
      { peer, when: endsAtBreak ? 'break' : 'end', length: (lastLost - lastHeardSent) / 1000 },
    ];
    return ends.filter(({ length }) => length > 0);
  });
  return outages.sort((a, b) => b.length - a.length);
}

/**
 * Warns about senders that have no rows at the start or end of the log. Such a sender was either down or not
 * monitored.
 * @param end The end of the log in microseconds, if that is later than its last heartbeat or failed probe.
 */
export function warnAboutAbsentSenders(
  { rows, warn }: ImportJob,
  interval: Ms,
  end = Number.NEGATIVE_INFINITY,
): void {
  const first = rows.peers.reduce((min, { firstSent }) => Math.min(min, firstSent), Number.POSITIVE_INFINITY);
  const last = rows.peers.reduce((max, { lastSent }) => Math.max(max, lastSent), end);
  const absences = rows.peers.flatMap(({ link, firstSent, lastSent, startsAtBreak, endsAtBreak }) => {
    const lengths = {
      first: startsAtBreak ? 0 : (firstSent - first) / 1000,
      last: endsAtBreak ? 0 : (last - lastSent) / 1000,
    };
    return Object.entries(lengths)
      .filter(([, length]) => length > MIN_ABSENT_INTERVALS * interval)
      .map(([part, length]) => `${link.from} in the ${part} ${formatDuration(length)}`);
  });
  if (absences.length > 0)
    warn(
      `no heartbeats from ${formatTruncatedList(absences)}; the trace excludes this time, although it may have been an outage`,
    );
}
