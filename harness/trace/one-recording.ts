/**
 * Merges the trace files of `flatline watch` into one timeline, across midnight, restarts, a full disk and
 * clock changes. In this file, a gap is a period in which nothing was recorded. All code that scores or
 * describes those traces starts here, and so does a restarted `flatline watch`.
 */
import { linkName, type Ms } from '../base/model/cluster.ts';
import { findLastStartedSpanIndex, lowerBound, sumBy } from '../base/stats/arrays.ts';
import { DAY, roundToMicroseconds } from '../base/util/units.ts';
import { allocateHeartbeatColumns, SingleEntryCache } from './store.ts';
import { mergeSpans, subtractSpans, TIME_EPSILON_MS, type TimeSpan } from './timeline.ts';
import type {
  ClockOffset,
  ForgottenPeerEvent,
  LostHeartbeats,
  Observation,
  ReceivedHeartbeats,
  Trace,
  Trial,
  WatchActivityLog,
} from './trace.ts';

/**
 * The traces of `flatline watch` as a single trial. Time keeps running while nothing is recorded, and never
 * goes backwards. Each peer has one observation. A peer that was dropped as gone and then returns gets
 * another.
 */
export interface MergedWatchTrace extends Trace {
  readonly trials: readonly [Trial];
  /** The periods in which `flatline watch` was recording, in order. */
  readonly listened: readonly TimeSpan[];
  /**
   * The periods in which the `flatline watch` process was paused. Time in which nothing was recorded is left
   * out.
   */
  readonly pauses: readonly TimeSpan[];
  /** The offsets from trace time to the machine's wall clock. Apply them with `toWallClockTime`. */
  readonly clock: readonly ClockOffset[];
  readonly end: Ms;
}

/** Converts a trace time to the time that a clock with these offsets showed. */
export function toWallClockTime(shifts: readonly ClockOffset[], at: Ms): Ms {
  return at + (shifts[findLastStartedSpanIndex(shifts, at)]?.by ?? 0);
}

/** Returns the periods in which nothing was recorded, in order. */
export function findRecordingGaps({ listened }: Pick<MergedWatchTrace, 'listened'>): TimeSpan[] {
  return listened.slice(1).map(({ from }, i) => ({ from: listened[i]!.until, until: from }));
}

/**
 * Returns when `flatline watch` was recording or paused during a trial, and which peers it stopped tracking.
 * If a trace does not store this, it is reconstructed, on the assumption that the watch
 * dropped a peer after a day of silence.
 */
export function getWatchLog({ watch, observations }: Trial, from: Ms = 0): WatchActivityLog {
  if (watch) return watch;
  const until = observations.reduce((last, observation) => Math.max(last, observation.until), from);
  return {
    listened: [{ from, until }],
    pauses: [],
    gone: [from, until].map((at) => ({ at, silentFor: DAY })),
  };
}

export function shiftSpan({ from, until }: TimeSpan, offset: Ms): TimeSpan {
  return { from: roundToMicroseconds(from + offset), until: roundToMicroseconds(until + offset) };
}

/**
 * Times within this tolerance count as equal, because start dates are less precise than times within a trace.
 */
const DATE_TOLERANCE_MS: Ms = 0.5;
/**
 * The time that is inserted between two trace files if the system clock was set back, because the true time
 * between them is unknown.
 */
const MIN_GAP_MS: Ms = 1;

/** An observation from one trace file. `later` is the offset to add to its times. */
interface ShiftedObservation {
  readonly observation: Observation;
  readonly later: Ms;
  /** When the trace file begins, on the merged timeline. */
  readonly from: Ms;
}

/** Merges the trials of a watch into one. Only one peer's heartbeats are unpacked in memory at a time. */
export function mergeWatchTrace(trace: Trace): MergedWatchTrace {
  const { about } = trace;
  const listened: { from: Ms; until: Ms }[] = [];
  const clock: ClockOffset[] = [];
  const placed = trace.trials.map((trial) => {
    const log = getWatchLog(trial);
    const end = listened.at(-1)?.until;
    const dated = trial.startedAt === undefined ? undefined : trial.startedAt - about.startedAt!;
    let later = (dated ?? 0) - (clock.at(-1)?.by ?? 0);
    if (end !== undefined && later + log.listened[0]!.from < end - DATE_TOLERANCE_MS) {
      later = end + MIN_GAP_MS - log.listened[0]!.from;
      if (dated !== undefined) clock.push({ from: end + MIN_GAP_MS, by: dated - later });
    }
    for (const span of log.listened.map((period) => shiftSpan(period, later))) {
      const last = listened.at(-1);
      if (last && span.from <= last.until + DATE_TOLERANCE_MS) last.until = Math.max(last.until, span.until);
      else listened.push(span);
    }
    // A trace file repeats the last heartbeats of the previous file, with different dates if the clock was
    // set. `from` marks where the new data begins.
    const from =
      end === undefined ? Number.NEGATIVE_INFINITY : log.listened[0]!.from + later - DATE_TOLERANCE_MS;
    return { trial, log, later, from };
  });
  const gaps = findRecordingGaps({ listened });
  const stalls = placed.flatMap(({ trial, log, later, from }) =>
    mergeSpans([...log.pauses, ...trial.observations.flatMap((observation) => observation.stalls)])
      .map((stall) => shiftSpan(stall, later))
      .filter(({ until }) => until > from + 2 * DATE_TOLERANCE_MS),
  );
  const pauses = subtractSpans(mergeSpans(stalls), gaps);
  const gone = placed
    .flatMap(({ log, later }) =>
      log.gone.map((departure) => ({ ...departure, at: roundToMicroseconds(departure.at + later) })),
    )
    .sort((a, b) => a.at - b.at);
  const goneByPeer = Map.groupBy(gone, (departure) => ('peer' in departure ? departure.peer : undefined));
  const byPeer = Map.groupBy(
    placed.flatMap(({ trial, later, from }) =>
      trial.observations.map((observation) => ({ observation, later, from })),
    ),
    ({ observation }) => linkName(observation.link),
  );
  const end = listened.at(-1)?.until ?? 0;
  const store = new SingleEntryCache();
  const observations = [...byPeer.values()].flatMap((pieces) => {
    const heard = store.lazy(() => joinHeartbeats(pieces, gaps));
    const { link } = pieces[0]!.observation;
    const departures = [link.from, undefined].flatMap((peer) => goneByPeer.get(peer) ?? []);
    const periods = splitIntoTrackedPeriods(heard().at, departures, end);
    return periods.map(
      ({ rows, from, until }, i): Observation => ({
        link,
        life: 0,
        from,
        until,
        stalls: pauses,
        opinions: [],
        get heard() {
          return sliceRows(heard(), rows);
        },
        get lost() {
          return collectLost(pieces, i === 0 ? Number.NEGATIVE_INFINITY : from, periods[i + 1]?.from);
        },
      }),
    );
  });
  const marks = placed.flatMap(({ trial, later }) =>
    trial.marks.map(({ at, text }) => ({ at: at + later, text })),
  );
  return { ...trace, trials: [{ observations, truth: [], marks }], listened, pauses, clock, end };
}

/** Concatenates the heartbeats of one peer without repeats, and renumbers its incarnations from 0. */
function joinHeartbeats(
  pieces: readonly ShiftedObservation[],
  gaps: readonly TimeSpan[],
): ReceivedHeartbeats {
  if (pieces.length === 1 && pieces[0]!.later === 0 && gaps.length === 0) return pieces[0]!.observation.heard;
  const size = sumBy(pieces, ({ observation }) => observation.rows?.heard ?? observation.heard.at.length);
  const { at, seq, sentAt } = allocateHeartbeatColumns(size);
  const lives = new Uint32Array(size);
  let count = 0;
  let life = 0;
  let gap = 0;
  /** The latest incarnation as stored in the file, and the highest sequence number seen in it. */
  let storedIncarnation = 0;
  let highest = -1;
  for (const { observation, later, from } of pieces) {
    const { heard } = observation;
    let isFirst = count > 0;
    for (let row = 0; row < heard.at.length; row++) {
      const time = roundToMicroseconds(heard.at[row]! + later);
      const sequenceNumber = heard.seq[row]!;
      const incarnation = heard.incarnation?.[row] ?? 0;
      // Skip the first heartbeat of a trace if it repeats the last heartbeat of the previous trace.
      if (isFirst && incarnation === storedIncarnation && sequenceNumber === seq[count - 1]) {
        isFirst = false;
        continue;
      }
      while (gap < gaps.length && gaps[gap]!.until <= time) gap++;
      if (
        (gap < gaps.length && gaps[gap]!.from < time) ||
        time < (count > 0 ? Math.max(from, at[count - 1]!) : from)
      )
        continue;
      // If `flatline watch` restarted without remembering the peer, it numbers the peer's incarnations from 0
      // again. At the start of a file, a sequence number that does not increase therefore also means a
      // restart.
      const isRestart = isFirst
        ? incarnation > storedIncarnation || sequenceNumber <= highest
        : incarnation !== storedIncarnation;
      if (isRestart && count > 0) {
        life = life + 1;
        highest = -1;
      }
      storedIncarnation = incarnation;
      highest = Math.max(highest, sequenceNumber);
      isFirst = false;
      at[count] = time;
      seq[count] = sequenceNumber;
      sentAt[count] = roundToMicroseconds(heard.sentAt[row]! + later);
      lives[count++] = life;
    }
  }
  return sliceRows({ at, seq, sentAt, ...(life > 0 && { incarnation: lives }) }, [0, count]);
}

function sliceRows(
  { at, seq, sentAt, incarnation }: ReceivedHeartbeats,
  rows: readonly [number, number],
): ReceivedHeartbeats {
  return {
    at: at.subarray(...rows),
    seq: seq.subarray(...rows),
    sentAt: sentAt.subarray(...rows),
    ...(incarnation && { incarnation: incarnation.subarray(...rows) }),
  };
}

/**
 * Splits a peer's arrivals into the periods in which `flatline watch` tracked the peer. Each period lasts
 * from a first heartbeat until the peer was dropped as gone, or until `end`.
 */
function splitIntoTrackedPeriods(at: Float64Array, gone: readonly ForgottenPeerEvent[], end: Ms) {
  const ends = new Map<number, Ms>();
  for (const departure of gone) {
    const rows = lowerBound(at, departure.at + TIME_EPSILON_MS);
    const isGone = rows > 0 && ('peer' in departure || departure.at - at[rows - 1]! >= departure.silentFor);
    if (isGone) ends.set(rows, Math.min(departure.at, ends.get(rows) ?? end));
  }
  if (at.length > 0 && !ends.has(at.length)) ends.set(at.length, end);
  const sortedEnds = [...ends].sort(([a], [b]) => a - b);
  return sortedEnds.map(([last, until], i) => {
    const first = sortedEnds[i - 1]?.[0] ?? 0;
    return { rows: [first, last] as const, from: at[first]!, until: Math.max(at[last - 1]!, until) };
  });
}

function collectLost(
  pieces: readonly ShiftedObservation[],
  from: Ms,
  until = Number.POSITIVE_INFINITY,
): LostHeartbeats {
  const seq: number[] = [];
  const sentAt: Ms[] = [];
  for (const { observation, later } of pieces) {
    const { lost } = observation;
    for (let row = 0; row < lost.seq.length; row++) {
      const time = roundToMicroseconds(lost.sentAt[row]! + later);
      if (time < from || time >= until) continue;
      seq.push(lost.seq[row]!);
      sentAt.push(time);
    }
  }
  return { seq: Uint32Array.from(seq), sentAt: Float64Array.from(sentAt) };
}
