/** Computes the statistics of a trace: losses, gaps, delays, and whether the nominal interval is right. */

import { linkName, type Ms } from '../../base/model/cluster.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { Histogram } from '../../base/stats/histogram.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { listHeartbeatCaveats } from '../caveats.ts';
import { formatDamageNotes } from '../damage.ts';
import { listHeartbeatTrials, listTrialsAtTraceInterval } from '../model-heartbeats.ts';
import { findRecordingGaps, mergeWatchTrace, toWallClockTime } from '../one-recording.ts';
import type { TimeSpan } from '../timeline.ts';
import { type GroundTruthEvent, listObservations, type Trace, type TraceMetadata } from '../trace.ts';
import { getGroundTruth, getTimelineMarks } from '../trial.ts';
import { type LinkInfo, LinkStatsAccumulator, LongestSilencePerSlice } from './link.ts';

/** The number of bins in the gap histogram, and of time slices in `LinkInfo.worst`. */
export const HISTOGRAM_BIN_COUNT = 64;
/**
 * A note is added if the measured interval differs from the nominal interval by more than this fraction. The
 * value is a judgement call.
 */
const INTERVAL_TOLERANCE = 0.005;
/** A typical window size, used to illustrate how a wrong interval affects detectors that average. */
const COMMON_WINDOW = 1000;
/** Gaps shorter than this fraction of the interval go into the first histogram bin. */
const MIN_GAP_FRACTION = 0.01;

const ENDED_EARLY_NOTE =
  'the watch logged events after its last trace ended, so durations run until the last event; peers may have been silent for longer';

export interface TraceInfo {
  readonly about: TraceMetadata;
  readonly unfinished: boolean;
  /** The number of trials, without those of a real system that has a model. They share one time axis. */
  readonly trials: number;
  readonly from: Ms;
  readonly until: Ms;
  /**
   * The periods in which `flatline watch` recorded nothing, in ms since 1970 on its machine's clock. Absent
   * for other traces.
   */
  readonly notRecorded?: readonly TimeSpan[];
  readonly truth: { readonly [cause in GroundTruthEvent['cause']]: number };
  readonly marks: number;
  /** The number of candidates with recorded opinions. */
  readonly opinions: number;
  /** The statistics of all links combined. */
  readonly all: LinkInfo;
  readonly links: readonly LinkInfo[];
  /**
   * The histogram of gaps between arrivals. Bins are equally wide on a log scale, and the first bin includes
   * all shorter gaps.
   */
  readonly histogram: readonly { readonly from: Ms; readonly until: Ms; readonly count: number }[];
  /** Caveats for users of the trace. */
  readonly notes: readonly string[];
}

/**
 * Computes the statistics that `flatline trace info` shows.
 * @param lastEventAt when the watch that recorded the trace logged its last event, in ms since 1970
 */
export function computeTraceInfo(stored: Trace, lastEventAt?: number): TraceInfo {
  const recording = stored.about.watched ? mergeWatchTrace(stored) : undefined;
  const described = listTrialsAtTraceInterval({ about: stored.about, trials: listHeartbeatTrials(stored) });
  const trace = recording ?? { ...stored, trials: described };
  const { about, trials, unfinished } = trace;
  const toDate = (at: Ms): number => about.startedAt! + toWallClockTime(recording!.clock, at);
  // A trace without an activity log ends at its last heartbeat, so the watch may have run for longer.
  const unloggedTime =
    recording && lastEventAt !== undefined ? Math.max(0, lastEventAt - toDate(recording.end)) : 0;
  const hasEndedEarly = unloggedTime > about.interval;
  const watched = recording && {
    gaps: findRecordingGaps(recording),
    end: recording.end + (hasEndedEarly ? unloggedTime : 0),
  };
  const observations = listObservations(trace);
  const from = observations.reduce(
    (earliest, observation) => Math.min(earliest, observation.from),
    Number.POSITIVE_INFINITY,
  );
  const until = observations.reduce(
    (latest, observation) => Math.max(latest, observation.until),
    watched?.end ?? Number.NEGATIVE_INFINITY,
  );
  const createTally = (name: string): LinkStatsAccumulator =>
    new LinkStatsAccumulator(
      name,
      about,
      new LongestSilencePerSlice(from, until, HISTOGRAM_BIN_COUNT),
      watched,
    );
  const combined = createTally('all links');
  const links = [...Map.groupBy(observations, ({ link }) => linkName(link))].map(
    ([name, linkObservations]) => {
      const tally = createTally(name);
      for (const observation of linkObservations) tally.add(observation);
      combined.merge(tally);
      return tally.info();
    },
  );
  // Use the median, because senders may have different intervals and a mean would match none of them.
  const intervals = links.flatMap(({ interval }) => interval ?? []).sort((a, b) => a - b);
  const all = { ...combined.info(), interval: intervals[intervals.length >>> 1] ?? null };
  const truth = trials.flatMap(getGroundTruth);
  const count = (cause: GroundTruthEvent['cause']): number =>
    truth.filter((event) => event.cause === cause).length;
  return {
    about,
    unfinished,
    trials: trials.length,
    from: observations.length > 0 ? from : 0,
    until: observations.length > 0 ? until : 0,
    ...(watched &&
      about.startedAt !== undefined && {
        notRecorded: watched.gaps.map((gap) => ({ from: toDate(gap.from), until: toDate(gap.until) })),
      }),
    truth: { crash: count('crash'), stall: count('stall'), partition: count('partition') },
    marks: sumBy(trials, (trial) => getTimelineMarks(trial).length),
    opinions: new Set(observations.flatMap(({ opinions }) => [...opinions.keys()])).size,
    all,
    links,
    histogram: buildGapHistogram(combined.gaps, about.interval),
    notes: [
      ...listHeartbeatCaveats(trace),
      ...formatDamageNotes(trace.damaged),
      ...(hasEndedEarly ? [ENDED_EARLY_NOTE] : []),
      ...buildNotes(about, unfinished, links),
    ],
  };
}

function buildGapHistogram(gaps: Histogram, interval: Ms): TraceInfo['histogram'] {
  if (gaps.count === 0) return [];
  const lowestEdge = Math.max(gaps.min, MIN_GAP_FRACTION * interval);
  // Keep the ratio above 1, so that the bins have a width even if all gaps are equal.
  const ratio = Math.max(gaps.max / lowestEdge, 1.001) ** (1 / HISTOGRAM_BIN_COUNT);
  const edges = Array.from({ length: HISTOGRAM_BIN_COUNT + 1 }, (_, i) => lowestEdge * ratio ** i);
  // The outer bins are open-ended, so that rounding errors never drop the shortest or longest gap.
  const counts = gaps.countsBetween([
    Number.NEGATIVE_INFINITY,
    ...edges.slice(1, -1),
    Number.POSITIVE_INFINITY,
  ]);
  return counts.map((count, i) => ({ from: edges[i]!, until: edges[i + 1]!, count }));
}

function buildNotes(
  { interval, sendTimes, clocksOff }: TraceMetadata,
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
  // Skip this note if there were clock faults, because they also change the measured interval.
  const deviating = links.filter(
    (link) => !clocksOff && Math.abs((link.interval ?? interval) / interval - 1) > INTERVAL_TOLERANCE,
  );
  const [worst] = deviating.sort(
    (a, b) => Math.abs(b.interval! - interval) - Math.abs(a.interval! - interval),
  );
  if (worst) notes.push(formatIntervalNote(interval, worst, deviating.length, links.length));
  return notes;
}

function formatIntervalNote(
  nominal: Ms,
  { link, interval }: LinkInfo,
  deviatingCount: number,
  links: number,
): string {
  const error = Math.abs(interval! - nominal);
  const side = interval! > nominal ? 'early' : 'late';
  const where = links === 1 ? '' : ` on ${link}`;
  const others = deviatingCount > 1 ? ` (${deviatingCount - 1} more of the ${links} links also differ)` : '';
  return `the measured interval is ${formatDuration(interval!, { digits: 5 })}${where}, not ${formatDuration(nominal, { digits: 5 })}${others}. A detector configured for ${formatDuration(nominal, { digits: 5 })} expects each heartbeat ${formatDuration(error)} ${side}, or ${formatDuration((error * COMMON_WINDOW) / 2)} ${side} if it averages over ${COMMON_WINDOW} heartbeats`;
}
