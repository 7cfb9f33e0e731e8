/**
 * Accounts for the pauses of `flatline watch` in an explanation. A replay subtracts them from every gap. But
 * if no heartbeat was waiting after a pause, the peer was silent during it, and an observer that does not
 * pause would have seen the whole gap.
 */
import type { Ms } from '../../base/model/cluster.ts';
import type { Incident } from '../../base/result/incident.ts';
import { partitionPoint, sumBy } from '../../base/stats/arrays.ts';
import { findRecordingGaps, type MergedWatchTrace, toWallClockTime } from '../../trace/one-recording.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import type { ReceivedHeartbeats } from '../../trace/trace.ts';
import { BUFFER_DRAIN_FRACTION } from '../../trace/without-pauses.ts';
import type { ReplayablePeerHistory } from '../scoring/trial/stories.ts';
import type { EventToExplain } from './search.ts';

export interface SubtractedWatchPauses {
  /** The time that was subtracted from all gaps that the incident shows. */
  readonly total: Ms;
  /** How long the peer was silent in the explained gap. Only set if that is longer than the gap shown. */
  readonly wholeGap?: Ms;
}

type WatchPauses = NonNullable<ReplayablePeerHistory['watchPauses']>;

/** Returns the pauses of a watch on its machine's clock. */
export function listWatchPauses({ pauses, clock }: MergedWatchTrace): TimeSpan[] {
  return pauses.map(({ from, until }) => {
    const start = toWallClockTime(clock, from);
    return { from: start, until: start + until - from };
  });
}

/**
 * Finds the paused time in which a peer was silent. Each entry is dated with the middle of a pause in its gap.
 * @param heard The heartbeats of the peer as they were recorded.
 */
export function findSilencesInPauses(
  recording: MergedWatchTrace,
  { at, seq, incarnation }: ReceivedHeartbeats,
): WatchPauses['silences'] {
  const { interval } = recording.about;
  const unrecorded = findRecordingGaps(recording);
  const pausesByRow = Map.groupBy(recording.pauses, ({ from }) =>
    partitionPoint(at.length, (row) => at[row]! <= from),
  );
  return [...pausesByRow].flatMap(([next, pauses]) => {
    if (next === 0 || next === at.length || incarnation?.[next] !== incarnation?.[next - 1]) return [];
    const gap = { from: at[next - 1]!, until: at[next]! };
    if (sumOverlap(unrecorded, gap) > 0) return [];
    const last = pauses.at(-1)!;
    const observed = gap.until - gap.from;
    // A heartbeat that waited in the socket's buffer arrived earlier than it was read. Only the missing
    // sequence numbers then prove a silence.
    const hasWaited = gap.until < last.until + BUFFER_DRAIN_FRACTION * interval;
    const silence = hasWaited ? Math.min(observed, (seq[next]! - seq[next - 1]!) * interval) : observed;
    const length = silence - (observed - sumOverlap(pauses, gap));
    const middle = toWallClockTime(recording.clock, (last.from + Math.min(last.until, gap.until)) / 2);
    return length > 0 ? [{ at: middle, length }] : [];
  });
}

/** Returns how much longer the peer was silent than the gap of the event shows. */
export function sumSilenceDuringWatchPauses({ story, row }: EventToExplain): Ms {
  const { at, time, watchPauses } = story;
  if (!watchPauses || row + 1 >= at.length) return 0;
  const from = time(at[row]!);
  const until = time(at[row + 1]!);
  const inGap = watchPauses.silences.filter((silence) => silence.at > from && silence.at < until);
  return sumBy(inGap, ({ length }) => length);
}

/**
 * Returns what was subtracted from the gaps of an incident, or undefined if the watch did not pause then.
 * @param incident The incident of the event, in clock time.
 */
export function describeSubtractedPauses(
  event: EventToExplain,
  incident: Incident,
): SubtractedWatchPauses | undefined {
  const { story, row, from } = event;
  if (!story.watchPauses) return undefined;
  const shown = {
    from: incident.heartbeats[0]?.at ?? incident.at,
    until: story.time(story.at[row + 1] ?? from),
  };
  const total = sumOverlap(story.watchPauses.spans, shown);
  if (total === 0) return undefined;
  const subtracted = sumSilenceDuringWatchPauses(event);
  return subtracted > 0 ? { total, wholeGap: story.at[row + 1]! - story.at[row]! + subtracted } : { total };
}

function sumOverlap(spans: readonly TimeSpan[], { from, until }: TimeSpan): Ms {
  return sumBy(spans, (span) => Math.max(0, Math.min(span.until, until) - Math.max(span.from, from)));
}
