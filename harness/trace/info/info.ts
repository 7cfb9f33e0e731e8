/** Statistics of a trace: losses, gaps, delays, and whether the nominal interval is right. */
import { linkName, type Ms } from '../../base/model.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { Histogram } from '../../base/stats/histogram.ts';
import { formatDuration, formatDurationFiveDigits } from '../../base/util/format-time.ts';
import { damageNotes } from '../damage.ts';
import { clockTime, gapsIn, oneRecording } from '../one-recording.ts';
import type { Span } from '../timeline.ts';
import { type About, observationsIn, type Trace, type Truth } from '../trace.ts';
import { marksIn, truthIn } from '../trial.ts';
import { type LinkInfo, LinkTally, SilencesOverTime } from './link.ts';

/** Number of columns in the histogram, and of slices in `worst`. */
export const COLUMNS = 64;
/** A measured interval that differs by more gets a note. */
const INTERVAL_TOLERANCE = 0.005;
/** A common window size, to show what a wrong interval does to detectors that average. */
const COMMON_WINDOW = 1000;
/** Gaps below this share of the interval go into the first column. */
const SHORTEST_GAP = 0.01;

const CUT =
  'the watch logged events after its last trace ended, so durations run until the last event; peers may have been silent for longer';

export interface TraceInfo {
  readonly about: About;
  readonly unfinished: boolean;
  /** The number of trials. They share one time axis. */
  readonly trials: number;
  readonly from: Ms;
  readonly until: Ms;
  /** Of a watch: when it recorded nothing, by the clock of its machine, in ms since 1970. */
  readonly notRecorded?: readonly Span[];
  readonly truth: { readonly [cause in Truth['cause']]: number };
  readonly marks: number;
  /** Number of candidates with recorded opinions. */
  readonly opinions: number;
  /** All links combined. */
  readonly all: LinkInfo;
  readonly links: readonly LinkInfo[];
  /** Gaps between arrivals. Columns are equally wide on a log scale; the first includes all shorter gaps. */
  readonly histogram: readonly { readonly from: Ms; readonly until: Ms; readonly count: number }[];
  /** Caveats when using the trace. */
  readonly notes: readonly string[];
}

/** @param told when the watch that has recorded it told its last event, in ms since 1970 */
export function infoOf(stored: Trace, told?: number): TraceInfo {
  const recording = stored.about.watched ? oneRecording(stored) : undefined;
  const trace = recording ?? stored;
  const { about, trials, unfinished } = trace;
  const dateOf = (at: Ms): number => about.startedAt! + clockTime(recording!.clock, at);
  // the trace of an earlier version ends with its last heartbeat
  const unnoted = recording && told !== undefined ? Math.max(0, told - dateOf(recording.end)) : 0;
  const isCut = unnoted > about.interval;
  const watched = recording && { gaps: gapsIn(recording), end: recording.end + (isCut ? unnoted : 0) };
  const observations = observationsIn(trace);
  const from = observations.reduce(
    (least, observation) => Math.min(least, observation.from),
    Number.POSITIVE_INFINITY,
  );
  const until = observations.reduce(
    (most, observation) => Math.max(most, observation.until),
    watched?.end ?? Number.NEGATIVE_INFINITY,
  );
  const tallyOf = (name: string): LinkTally =>
    new LinkTally(name, about, new SilencesOverTime(from, until, COLUMNS), watched);
  const combined = tallyOf('all links');
  const links = [...Map.groupBy(observations, ({ link }) => linkName(link))].map(([name, ofLink]) => {
    const tally = tallyOf(name);
    for (const observation of ofLink) tally.add(observation);
    combined.merge(tally);
    return tally.info();
  });
  // the median: senders may have different intervals, and a mean would match none of them
  const intervals = links.flatMap(({ interval }) => interval ?? []).sort((a, b) => a - b);
  const all = { ...combined.info(), interval: intervals[intervals.length >>> 1] ?? null };
  const truth = trials.flatMap(truthIn);
  const count = (cause: Truth['cause']): number => truth.filter((one) => one.cause === cause).length;
  return {
    about,
    unfinished,
    trials: trials.length,
    from: observations.length > 0 ? from : 0,
    until: observations.length > 0 ? until : 0,
    ...(watched &&
      about.startedAt !== undefined && {
        notRecorded: watched.gaps.map((gap) => ({ from: dateOf(gap.from), until: dateOf(gap.until) })),
      }),
    truth: { crash: count('crash'), stall: count('stall'), partition: count('partition') },
    marks: sumBy(trials, (trial) => marksIn(trial).length),
    opinions: new Set(observations.flatMap(({ opinions }) => [...opinions.keys()])).size,
    all,
    links,
    histogram: histogramOf(combined.gaps, about.interval),
    notes: [...damageNotes(trace.damaged), ...(isCut ? [CUT] : []), ...notesOf(about, unfinished, links)],
  };
}

function histogramOf(gaps: Histogram, interval: Ms): TraceInfo['histogram'] {
  if (gaps.count === 0) return [];
  const least = Math.max(gaps.min, SHORTEST_GAP * interval);
  // above 1, so that columns have a width even if all gaps are equal
  const ratio = Math.max(gaps.max / least, 1.001) ** (1 / COLUMNS);
  const edges = Array.from({ length: COLUMNS + 1 }, (_, i) => least * ratio ** i);
  // open ends, so that rounding errors never drop the shortest or longest gap
  const counts = gaps.countsBetween([
    Number.NEGATIVE_INFINITY,
    ...edges.slice(1, -1),
    Number.POSITIVE_INFINITY,
  ]);
  return counts.map((count, i) => ({ from: edges[i]!, until: edges[i + 1]!, count }));
}

function notesOf(
  { interval, sendTimes, clocksOff }: About,
  unfinished: boolean,
  links: readonly LinkInfo[],
): string[] {
  const notes: string[] = [];
  if (clocksOff) {
    notes.push(
      'some nodes had clock faults, and the trace stores true times rather than the times that detectors saw, so tune rejects it',
    );
  }
  if (unfinished) notes.push('the trace is unfinished: statistics cover only what has been written so far');
  if (sendTimes === 'unknown') {
    notes.push(
      'send times are unknown, so delays cannot be measured and detection times exclude the network delay',
    );
  }
  // a wrong clock changes the measured interval, too
  const off = links.filter(
    (link) => !clocksOff && Math.abs((link.interval ?? interval) / interval - 1) > INTERVAL_TOLERANCE,
  );
  const [worst] = off.sort((a, b) => Math.abs(b.interval! - interval) - Math.abs(a.interval! - interval));
  if (worst) notes.push(intervalNote(interval, worst, off.length, links.length));
  return notes;
}

function intervalNote(nominal: Ms, { link, interval }: LinkInfo, off: number, links: number): string {
  const error = Math.abs(interval! - nominal);
  const side = interval! > nominal ? 'early' : 'late';
  const where = links === 1 ? '' : ` on ${link}`;
  const others = off > 1 ? ` (${off - 1} more of the ${links} links also differ)` : '';
  return `the measured interval is ${formatDurationFiveDigits(interval!)}${where}, not ${formatDurationFiveDigits(nominal)}${others}. A detector configured for ${formatDurationFiveDigits(nominal)} expects each heartbeat ${formatDuration(error)} ${side}, or ${formatDuration((error * COMMON_WINDOW) / 2)} ${side} if it averages over ${COMMON_WINDOW} heartbeats`;
}
