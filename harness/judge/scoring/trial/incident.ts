/**
 * Explains one gap in a peer's heartbeats: the timeout after each preceding heartbeat, what arrived next, and
 * the likely cause. Uses only the heartbeats that the observer received and the known pauses and partitions.
 */

import type { Detector } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type {
  HeartbeatObstacle,
  Incident,
  IncidentCause,
  IncidentHeartbeat,
} from '../../../base/result/incident.ts';
import { finiteOrNull } from '../../../base/result/values.ts';
import { lowerBound } from '../../../base/stats/arrays.ts';
import { forwardAnnouncements, withoutHorizons } from '../../../base/upcoming-heartbeats.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import { createReplayTotals, type IncarnationHeartbeats, Replay } from '../../../candidates/replay/replay.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { CountedFalsePositive } from './counted-false-positives.ts';

/**
 * The heartbeats that an observer received from one incarnation of a peer, with the pauses and partitions
 * during that time.
 */
export interface PeerIncarnationHistory extends IncarnationHeartbeats {
  /** The pauses and partitions that affected the link, in chronological order. */
  readonly met: readonly HeartbeatObstacle[];
  /** How the peer's incarnation ended. Absent if the observation ended first. */
  readonly ending?: 'restarted' | 'gone';
  /**
   * Set if the heartbeats in this history are placeholders rather than real arrivals. That is the case if no
   * heartbeat arrived, or if a protocol such as SWIM does not report what it received.
   */
  readonly isImplied?: true;
  /** Set for an observer, of which only the deadlines that passed are known. */
  readonly hasUnknownDeadlines?: true;
  /**
   * The pattern's own heartbeat interval, if it overrides the scenario's. Sequence numbers still count the
   * scenario's intervals.
   */
  readonly ownInterval?: Ms;
  /**
   * Converts a time in this history to clock time. The two differ if pauses of the observer were cut out of
   * the history.
   */
  time?(at: Ms): Ms;
}

/** The deadlines and suspicions that a detector produced for one incarnation of a peer. */
export interface ReplayedDeadlinesAndSuspicions {
  /** The deadline that the detector returned after each heartbeat. */
  readonly deadlines: Float64Array;
  /** The suspicions in chronological order. Adjacent suspicions are merged. */
  readonly suspicions: readonly TimeSpan[];
}

/**
 * Replays the heartbeats of one peer incarnation through a detector, and records every deadline and
 * suspicion.
 */
export function replayPeerIncarnation(
  life: IncarnationHeartbeats,
  detector: Detector,
): ReplayedDeadlinesAndSuspicions {
  const deadlines = new Float64Array(life.at.length);
  const suspicions: { from: Ms; until: Ms }[] = [];
  let next = 0;
  const recordingDetector: Detector = {
    ...forwardAnnouncements(detector, withoutHorizons),
    ...(detector.overtaken && { overtaken: detector.overtaken.bind(detector) }),
    ...(detector.stalled && { stalled: detector.stalled.bind(detector) }),
    heartbeat: (at, seq, sentAt) => {
      const deadline = detector.heartbeat(at, seq, sentAt);
      deadlines[next++] = deadline;
      return deadline;
    },
  };
  const tally = createReplayTotals(undefined, (from, until) => {
    const last = suspicions.at(-1);
    if (last?.until === from) last.until = until;
    else suspicions.push({ from, until });
  });
  new Replay(recordingDetector, life).replay(0, life.at.length, tally);
  return { deadlines, suspicions };
}

/** An incident shows at most this many heartbeats before the gap. */
const MAX_SHOWN_HEARTBEATS = 20;

interface GapToExplain {
  readonly kind: Incident['kind'];
  /** The index of the last heartbeat before the gap. */
  readonly row: number;
  /** The time at which the peer was suspected, if that differs from the deadline. */
  readonly suspected?: Ms | undefined;
}

/**
 * Describes the gap after one heartbeat, with its cause and the heartbeats that led up to it.
 * @param memory the number of heartbeats after which the detector forgets a gap
 */
export function buildIncident(
  life: PeerIncarnationHistory,
  { deadlines }: Pick<ReplayedDeadlinesAndSuspicions, 'deadlines'>,
  { kind, row, suspected }: GapToExplain,
  scenarioInterval: Ms,
  memory?: number,
): Incident {
  const { at, link, ownInterval: interval = scenarioInterval } = life;
  const first = Math.max(0, row - MAX_SHOWN_HEARTBEATS + 1);
  const heartbeats = Array.from({ length: row + 1 - first }, (_, i) =>
    describeHeartbeat(life, deadlines, first + i),
  );
  const { next: silence, deadline } = heartbeats.at(-1)!;
  const allowed = suspected === undefined ? deadline : roundToMicroseconds(suspected - at[row]!);
  return {
    kind,
    peer: link.from,
    observer: link.to,
    at: roundToMicroseconds(at[row]!),
    allowed,
    silence,
    interval,
    cause:
      (kind === 'slow detection' ? findLearnedGap(life, deadlines, row, memory) : undefined) ??
      findGapCause(life, row, allowed ?? Number.POSITIVE_INFINITY, interval),
    heartbeats,
    ...(life.hasUnknownDeadlines && { hasUnknownDeadlines: true }),
  };
}

/** Returns the index of the last heartbeat before a suspicion, or -1 if there is none. */
export function findHeartbeatIndexBeforeSuspicion(
  { at }: PeerIncarnationHistory,
  { deadlines }: Pick<ReplayedDeadlinesAndSuspicions, 'deadlines'>,
  suspected: Ms,
): number {
  let row = lowerBound(at, suspected) - 1;
  // A heartbeat can arrive at the very instant of the suspicion, as after a stall of the observer. If the
  // previous deadline had passed, that heartbeat ends the gap, and the earlier heartbeat is returned. If not,
  // the new heartbeat's own deadline caused the suspicion.
  if (row >= 0 && deadlines[row]! <= suspected) return row;
  while (at[row + 1] === suspected) row++;
  return row;
}

/** Builds the incident that explains a false positive found while scoring a run. */
export function buildFalsePositiveIncident(
  life: PeerIncarnationHistory,
  judged: Pick<ReplayedDeadlinesAndSuspicions, 'deadlines'>,
  { at, until, persisted, persistence }: CountedFalsePositive,
  interval: Ms,
): Incident {
  const row = life.isImplied ? -1 : findHeartbeatIndexBeforeSuspicion(life, judged, at);
  const incident =
    row < 0
      ? buildProtocolIncident(life, { from: at, until }, life.ownInterval ?? interval)
      : buildIncident(life, judged, { kind: 'false positive', row, suspected: at }, interval);
  if (!persistence) return incident;
  const heard = lowerBound(life.at, persistence.until) - lowerBound(life.at, persistence.from);
  return {
    ...incident,
    ...(persisted && { cause: { what: 'not trusted again' } }),
    persistence: {
      from: roundToMicroseconds(persistence.from),
      until: roundToMicroseconds(persistence.until),
      heartbeats: life.isImplied ? null : heard,
    },
  };
}

/**
 * If a protocol such as SWIM wrongly suspects a peer, a pause or partition up to this many heartbeat
 * intervals earlier is taken as the cause. The number is a judgement call.
 */
const CAUSE_LOOKBACK_INTERVALS = 5;

/**
 * Builds the incident for a suspicion by a protocol that makes its own decisions. The heartbeats that the
 * protocol received are unknown, so the incident lists none.
 */
function buildProtocolIncident(
  life: PeerIncarnationHistory,
  { from, until }: TimeSpan,
  interval: Ms,
): Incident {
  const since = from - CAUSE_LOOKBACK_INTERVALS * interval;
  const [longest] = findOverlappingDisruptions(life, since, from).sort(
    (a, b) => b.until - b.from - (a.until - a.from),
  );
  return {
    kind: 'false positive',
    peer: life.link.from,
    observer: life.link.to,
    at: roundToMicroseconds(from),
    allowed: null,
    silence: roundToMicroseconds(until - from),
    interval,
    cause: longest ?? { what: 'unknown' },
    heartbeats: [],
  };
}

function describeHeartbeat(
  life: PeerIncarnationHistory,
  deadlines: Float64Array,
  row: number,
): IncidentHeartbeat {
  const { at } = life;
  const from = at[row]!;
  const isLast = row + 1 === at.length;
  const until = isLast ? life.until : at[row + 1]!;
  const met = findOverlappingDisruptions(
    life,
    from,
    life.hasUnknownDeadlines ? until : Math.max(until, Math.min(deadlines[row]!, life.until)),
  ).map((disruption) => ({
    ...disruption,
    from: roundToMicroseconds(disruption.from - from),
    until: roundToMicroseconds(disruption.until - from),
  }));
  return {
    at: roundToMicroseconds(from),
    // A deadline in the past is reported as a timeout of 0.
    deadline: finiteOrNull(roundToMicroseconds(Math.max(0, deadlines[row]! - from))),
    next: isLast ? null : roundToMicroseconds(until - from),
    lost: isLast ? 0 : countLostAfter(life, row),
    ...(met.length > 0 && { met }),
  };
}

/** Returns the number of consecutive heartbeats after the one at `row` that never arrived. */
function countLostAfter(life: PeerIncarnationHistory, row: number): number {
  const { seq, sentAt, ownInterval } = life;
  const next = findOvertakenSuccessor(life, row) ?? { seq: seq[row + 1]!, sentAt: sentAt[row + 1]! };
  if (ownInterval === undefined) return next.seq - seq[row]! - 1;
  return Math.max(0, Math.round((next.sentAt - sentAt[row]!) / ownInterval) - 1);
}

/** Returns the oldest heartbeat that was sent in the gap after `row`, but arrived after the gap had ended. */
function findOvertakenSuccessor(
  { at, seq, sentAt, overtaken }: PeerIncarnationHistory,
  row: number,
): { seq: number; sentAt: Ms; at: Ms } | undefined {
  if (!overtaken || seq[row + 1] === seq[row]! + 1) return undefined;
  let oldest: number | undefined;
  for (const [index, candidate] of overtaken.seq.entries()) {
    const limit = oldest === undefined ? seq[row + 1]! : overtaken.seq[oldest]!;
    if (candidate > seq[row]! && candidate < limit) oldest = index;
  }
  if (oldest === undefined) return undefined;
  const before = overtaken.before[oldest]!;
  return {
    seq: overtaken.seq[oldest]!,
    sentAt: sentAt[before]! - overtaken.sentEarlier[oldest]!,
    at: at[before]! - overtaken.arrivedEarlier[oldest]!,
  };
}

function findOverlappingDisruptions(
  { met }: PeerIncarnationHistory,
  from: Ms,
  until: Ms,
): HeartbeatObstacle[] {
  return met.filter((disruption) => disruption.from < until && disruption.until > from);
}

/**
 * A gap of up to this many heartbeat intervals is normal, and is not attributed to a pause or partition. The
 * limit is a judgement call.
 */
const MAX_NORMAL_GAP_INTERVALS = 1.5;

function findGapCause(life: PeerIncarnationHistory, row: number, allowed: Ms, interval: Ms): IncidentCause {
  const { at, sentAt, ending, until } = life;
  const from = at[row]!;
  const next = at[row + 1];
  const length = (next ?? until) - from;
  // A pause or partition explains the gap only if it covers at least half of the time beyond one interval.
  const minOverlap = Math.max(0, (length - interval) / 2);
  const overlap = (disruption: HeartbeatObstacle): Ms =>
    Math.min(disruption.until, from + length) - Math.max(disruption.from, from);
  const [longest] = findOverlappingDisruptions(life, from, from + length).sort(
    (a, b) => overlap(b) - overlap(a),
  );
  if (
    longest &&
    next !== undefined &&
    overlap(longest) >= minOverlap &&
    length > MAX_NORMAL_GAP_INTERVALS * interval
  ) {
    const alsoLost = countLostOutsideObstacles(life, row, interval);
    return alsoLost > 0 ? { ...longest, alsoLost } : longest;
  }
  if (next === undefined) return { what: ending ?? 'gone' };
  const count = countLostAfter(life, row);
  const by = roundToMicroseconds(length - interval);
  if (count > 0) return wasSenderPaused(life, row) ? { what: 'sent late', by } : { what: 'lost', count };
  if (allowed < interval) return { what: 'not due' };
  const overtaken = findOvertakenSuccessor(life, row);
  if (overtaken) return { what: 'carried late', by: roundToMicroseconds(overtaken.at - from - interval) };
  const sent = sentAt[row + 1]! - sentAt[row]!;
  // If the trace has no send times, `sentAt` equals the arrival time, so a late sender cannot be told from a
  // slow network.
  if (sentAt[row] === from && sentAt[row + 1] === next) return { what: 'late', by };
  return { what: sent - interval > by / 2 ? 'sent late' : 'carried late', by };
}

/**
 * The limits from which a heartbeat counts as sent late by a paused sender. The delay must exceed the
 * fraction `part` of a heartbeat interval, and `usual` times the largest recent deviation from the schedule.
 * Both values are judgement calls.
 */
const LATE_SEND_LIMITS = { part: 0.05, usual: 3 };

/**
 * Returns whether missing sequence numbers were skipped by a paused sender rather than lost. The sign of a
 * pause is that the next heartbeat was sent off schedule.
 */
function wasSenderPaused(
  { at, seq, sentAt, time, ownInterval }: PeerIncarnationHistory,
  row: number,
): boolean {
  const first = Math.max(0, row - MAX_SHOWN_HEARTBEATS);
  if (first === row || ownInterval !== undefined) return false;
  // If the trace has no send times, `sentAt` equals the arrival time and says nothing about the sender's
  // schedule.
  if (sentAt[row] === at[row] && sentAt[row + 1] === at[row + 1]) return false;
  const from = at[row]!;
  const next = at[row + 1]!;
  if (time && time(next) - time(from) > next - from + 1) return false;
  const interval = (sentAt[row]! - sentAt[first]!) / (seq[row]! - seq[first]!);
  const late = (i: number): Ms => sentAt[i + 1]! - sentAt[i]! - interval * (seq[i + 1]! - seq[i]!);
  let usual = 0;
  for (let i = first; i < row; i++) usual = Math.max(usual, Math.abs(late(i)));
  return late(row) > Math.max(LATE_SEND_LIMITS.part * interval, LATE_SEND_LIMITS.usual * usual);
}

/**
 * Explains a slow detection by the longest gap that is still in the detector's window, because such a gap
 * raises an adaptive timeout. Returns undefined if the timeout was no shorter before that gap.
 */
function findLearnedGap(
  { at }: PeerIncarnationHistory,
  deadlines: Float64Array,
  row: number,
  memory = Number.POSITIVE_INFINITY,
): IncidentCause | undefined {
  let longest = 0;
  let length = 0;
  for (let i = Math.max(0, row - memory); i < row; i++) {
    const gap = at[i + 1]! - at[i]!;
    if (gap > length) {
      longest = i;
      length = gap;
    }
  }
  const before = deadlines[longest]! - at[longest]!;
  if (length === 0 || before >= deadlines[row]! - at[row]!) return undefined;
  return {
    what: 'learned',
    at: roundToMicroseconds(at[longest]!),
    length: roundToMicroseconds(length),
    before: roundToMicroseconds(Math.max(0, before)),
    ...(Number.isFinite(memory) && { memory }),
  };
}

/** Counts the missing heartbeats after `row` that were due while the sender ran and the link was intact. */
function countLostOutsideObstacles(life: PeerIncarnationHistory, row: number, interval: Ms): number {
  const sentAt = life.sentAt[row]!;
  const delay = life.at[row]! - sentAt;
  const obstacles = findOverlappingDisruptions(life, sentAt, life.at[row + 1]!).filter(
    ({ what }) => what !== 'observer paused',
  );
  const missing = countLostAfter(life, row);
  let count = 0;
  for (let i = 1; i <= missing; i++) {
    const due = sentAt + i * interval;
    // A partition also drops a heartbeat that is on its way.
    const isExplained = obstacles.some(
      ({ what, from, until }) => from <= due + (what === 'link cut' ? delay : 0) && due <= until,
    );
    if (!isExplained) count++;
  }
  return count;
}
