/**
 * The traces of a watch as one recording with gaps: across midnight, restarts, a full disk and a clock that was set. Whatever judges or
 * describes them starts here, also the next watch.
 */
import { linkName, type Ms } from '../base/model.ts';
import { lastStartedIndex, lowerBound, sumBy } from '../base/stats/arrays.ts';
import { DAY, wholeMicroseconds } from '../base/util/units.ts';
import { emptyColumns, OneAtATime } from './store.ts';
import { BLINK, difference, type Span, union } from './timeline.ts';
import type { Gone, Heard, Lost, Observation, Shift, Trace, Trial, WatchLog } from './trace.ts';

/** Its time goes on in gaps, and never back. A peer has one observation, and another one after the watch has forgotten it. */
export interface OneRecording extends Trace {
  readonly trials: readonly [Trial];
  /** When the watch recorded, in order. Between two of them is a gap. */
  readonly listened: readonly Span[];
  /** When it did not run, outside of gaps. */
  readonly pauses: readonly Span[];
  /** What the clock of the machine showed: see `clockTime`. */
  readonly clock: readonly Shift[];
  readonly end: Ms;
}

/** What a clock showed at a time. */
export function clockTime(shifts: readonly Shift[], at: Ms): Ms {
  return at + (shifts[lastStartedIndex(shifts, at)]?.by ?? 0);
}

/** When nothing was recorded, in order. */
export function gapsIn({ listened }: Pick<OneRecording, 'listened'>): Span[] {
  return listened.slice(1).map(({ from }, i) => ({ from: listened[i]!.until, until: from }));
}

/** Of a trial. Earlier versions of the watch kept no log, and forgot a peer after a day unless they were told otherwise. */
export function watchLogOf({ watch, observations }: Trial, from: Ms = 0): WatchLog {
  if (watch) return watch;
  const until = observations.reduce((last, one) => Math.max(last, one.until), from);
  return {
    listened: [{ from, until }],
    pauses: [],
    gone: [from, until].map((at) => ({ at, silentFor: DAY })),
  };
}

export function movedSpan({ from, until }: Span, by: Ms): Span {
  return { from: wholeMicroseconds(from + by), until: wholeMicroseconds(until + by) };
}

/** Dates are less exact than times in a trace. */
const SAME_TIME: Ms = 0.5;
/** Where the clock was set back, nobody knows how long the gap was. */
const SHORTEST_GAP: Ms = 1;

/** An observation of one trace, and what to add to its times. */
interface Piece {
  readonly observation: Observation;
  readonly later: Ms;
  /** When the trace begins. */
  readonly from: Ms;
}

/** Unpacks the heartbeats of one peer at a time, and keeps no others. */
export function oneRecording(trace: Trace): OneRecording {
  const { about } = trace;
  const listened: { from: Ms; until: Ms }[] = [];
  const clock: Shift[] = [];
  const placed = trace.trials.map((trial) => {
    const log = watchLogOf(trial);
    const end = listened.at(-1)?.until;
    const dated = trial.startedAt === undefined ? undefined : trial.startedAt - about.startedAt!;
    let later = (dated ?? 0) - (clock.at(-1)?.by ?? 0);
    if (end !== undefined && later + log.listened[0]!.from < end - SAME_TIME) {
      later = end + SHORTEST_GAP - log.listened[0]!.from;
      if (dated !== undefined) clock.push({ from: end + SHORTEST_GAP, by: dated - later });
    }
    for (const span of log.listened.map((one) => movedSpan(one, later))) {
      const last = listened.at(-1);
      if (last && span.from <= last.until + SAME_TIME) last.until = Math.max(last.until, span.until);
      else listened.push(span);
    }
    // a trace repeats what came shortly before it, with other dates if the clock was set
    const from = end === undefined ? Number.NEGATIVE_INFINITY : log.listened[0]!.from + later - SAME_TIME;
    return { trial, log, later, from };
  });
  const gaps = gapsIn({ listened });
  const stalls = placed.flatMap(({ trial, log, later, from }) =>
    union([...log.pauses, ...trial.observations.flatMap((one) => one.stalls)])
      .map((one) => movedSpan(one, later))
      .filter(({ until }) => until > from + 2 * SAME_TIME),
  );
  const pauses = difference(union(stalls), gaps);
  const gone = placed
    .flatMap(({ log, later }) => log.gone.map((one) => ({ ...one, at: wholeMicroseconds(one.at + later) })))
    .sort((a, b) => a.at - b.at);
  const goneByPeer = Map.groupBy(gone, (one) => ('peer' in one ? one.peer : undefined));
  const byPeer = Map.groupBy(
    placed.flatMap(({ trial, later, from }) =>
      trial.observations.map((observation) => ({ observation, later, from })),
    ),
    ({ observation }) => linkName(observation.link),
  );
  const end = listened.at(-1)?.until ?? 0;
  const store = new OneAtATime();
  const observations = [...byPeer.values()].flatMap((pieces) => {
    const heard = store.lazy(() => joined(pieces, gaps));
    const { link } = pieces[0]!.observation;
    const own = [link.from, undefined].flatMap((peer) => goneByPeer.get(peer) ?? []);
    const stays = staysIn(heard().at, own, end);
    return stays.map(
      ({ rows, from, until }, i): Observation => ({
        link,
        life: 0,
        from,
        until,
        stalls: pauses,
        opinions: [],
        get heard() {
          return rowsIn(heard(), rows);
        },
        get lost() {
          return lostIn(pieces, i === 0 ? Number.NEGATIVE_INFINITY : from, stays[i + 1]?.from);
        },
      }),
    );
  });
  const marks = placed.flatMap(({ trial, later }) =>
    trial.marks.map(({ at, text }) => ({ at: at + later, text })),
  );
  return { ...trace, trials: [{ observations, truth: [], marks }], listened, pauses, clock, end };
}

/** The heartbeats of one peer, each once, with its restarts counted from 0. */
function joined(pieces: readonly Piece[], gaps: readonly Span[]): Heard {
  if (pieces.length === 1 && pieces[0]!.later === 0 && gaps.length === 0) return pieces[0]!.observation.heard;
  const size = sumBy(pieces, ({ observation: one }) => one.rows?.heard ?? one.heard.at.length);
  const { at, seq, sentAt } = emptyColumns(size);
  const lives = new Uint32Array(size);
  let count = 0;
  let life = 0;
  let gap = 0;
  /** As they were written: the latest incarnation, and its highest number. */
  let written = 0;
  let highest = -1;
  for (const { observation, later, from } of pieces) {
    const { heard } = observation;
    let isFirst = count > 0;
    for (let row = 0; row < heard.at.length; row++) {
      const time = wholeMicroseconds(heard.at[row]! + later);
      const number = heard.seq[row]!;
      const incarnation = heard.incarnation?.[row] ?? 0;
      // a trace begins with the last heartbeat before it
      if (isFirst && incarnation === written && number === seq[count - 1]) {
        isFirst = false;
        continue;
      }
      while (gap < gaps.length && gaps[gap]!.until <= time) gap++;
      if (
        (gap < gaps.length && gaps[gap]!.from < time) ||
        time < (count > 0 ? Math.max(from, at[count - 1]!) : from)
      )
        continue;
      // a watch that did not remember the peer counts its restarts from 0 again
      const isRestart = isFirst ? incarnation > written || number <= highest : incarnation !== written;
      if (isRestart && count > 0) {
        life = life + 1;
        highest = -1;
      }
      written = incarnation;
      highest = Math.max(highest, number);
      isFirst = false;
      at[count] = time;
      seq[count] = number;
      sentAt[count] = wholeMicroseconds(heard.sentAt[row]! + later);
      lives[count++] = life;
    }
  }
  return rowsIn({ at, seq, sentAt, ...(life > 0 && { incarnation: lives }) }, [0, count]);
}

function rowsIn({ at, seq, sentAt, incarnation }: Heard, rows: readonly [number, number]): Heard {
  return {
    at: at.subarray(...rows),
    seq: seq.subarray(...rows),
    sentAt: sentAt.subarray(...rows),
    ...(incarnation && { incarnation: incarnation.subarray(...rows) }),
  };
}

/** From a first heartbeat until the watch forgot the peer, or until the end. */
function staysIn(at: Float64Array, gone: readonly Gone[], end: Ms) {
  const ends = new Map<number, Ms>();
  for (const one of gone) {
    const rows = lowerBound(at, one.at + BLINK);
    const isGone = rows > 0 && ('peer' in one || one.at - at[rows - 1]! >= one.silentFor);
    if (isGone) ends.set(rows, Math.min(one.at, ends.get(rows) ?? end));
  }
  if (at.length > 0 && !ends.has(at.length)) ends.set(at.length, end);
  const all = [...ends].sort(([a], [b]) => a - b);
  return all.map(([last, until], i) => {
    const first = all[i - 1]?.[0] ?? 0;
    return { rows: [first, last] as const, from: at[first]!, until: Math.max(at[last - 1]!, until) };
  });
}

function lostIn(pieces: readonly Piece[], from: Ms, until = Number.POSITIVE_INFINITY): Lost {
  const [seq, sentAt]: [number[], Ms[]] = [[], []];
  for (const { observation, later } of pieces) {
    const { lost } = observation;
    for (let row = 0; row < lost.seq.length; row++) {
      const time = wholeMicroseconds(lost.sentAt[row]! + later);
      if (time < from || time >= until) continue;
      seq.push(lost.seq[row]!);
      sentAt.push(time);
    }
  }
  return { seq: Uint32Array.from(seq), sentAt: Float64Array.from(sentAt) };
}
