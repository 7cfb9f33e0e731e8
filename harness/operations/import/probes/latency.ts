/**
 * Decides whether the latencies of a log become the delays of its heartbeats, and whether its times say when
 * each probe was sent or when its reply arrived. As with ping, the whole round trip counts as the delay.
 */
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatList, nounForCount, pluralize } from '../../../base/util/text.ts';
import { HOUR, MINUTE } from '../../../base/util/units.ts';
import type { TraceMetadata } from '../../../trace/trace.ts';
import type { ConversionJob, LogDescription, LoggedLatencies } from '../define.ts';
import type { TimeRole } from '../names.ts';
import type { ProbeSeries } from './collector.ts';
import { findProbes, LOST, listSteps, lowerMedian, sortProbes } from './columns.ts';

export interface LatencyDecision extends Pick<TraceMetadata, 'sendTimes' | 'clock'> {
  /** The role of the times. Undefined if there are no latencies to use. */
  readonly role: TimeRole | undefined;
  /** Whether the log may have latencies that the trace lacks, so that the real gaps may have been longer. */
  readonly mayOmitLatency: boolean;
  /** A phrase for the origin of the trace. */
  readonly method?: string;
}

/** Few probes wait this long for a reply. If most values are larger, they are another quantity. A judgement call. */
const MAX_LATENCY_MICROS = 1000 * HOUR;
const MAX_LISTED_LINES = 5;

const INFERRED_ROLE_NOTES: Readonly<Record<TimeRole, string>> = {
  sent: 'read the times as send times, because they stay on schedule when a reply is slow',
  arrived: 'read the times as arrival times, because they are late when a reply is slow',
};

export function decideOnLatencies(job: ConversionJob, { times, clock }: LogDescription): LatencyDecision {
  if (times.kind === 'complete')
    return { role: times.role, sendTimes: times.sendTimes, clock, mayOmitLatency: false };
  const withoutLatencies = {
    role: undefined,
    sendTimes: 'unknown',
    clock: `${clock}; send times are unknown and set to the arrival times`,
  } as const;
  if (times.kind === 'alone') return { ...withoutLatencies, mayOmitLatency: times.mayOmitLatency ?? false };
  const survey = surveyLatencies(job.probes.series);
  const role = times.role ?? voteOnRole(survey.rises);
  const problem = times.problem ?? findProblem(job, times, survey, role);
  const missing = survey.missing > 0 ? describeMissing(survey) : undefined;
  if (problem !== undefined) {
    const method = `the latency ${times.place} is not used`;
    if (!times.mayBeWording)
      job.unused.addNotice(`${method}, so gaps may look shorter than they were: ${problem}`);
    if (!times.mayBeWording && missing) job.unused.addNotice(`trusted the status of ${missing}`);
    return { ...withoutLatencies, mayOmitLatency: true, method };
  }
  if (survey.impossibleLine !== undefined)
    throw new FlatlineError('invalid-value', 'the latency is longer than the log', {
      where: `${job.file}:${survey.impossibleLine}`,
      fix: 'correct its unit, or mark the probe as failed',
    });
  if (times.role === undefined) job.warn(`${INFERRED_ROLE_NOTES[role!]}; if that is wrong, ${times.roleFix}`);
  if (missing) job.warn(`assumed no delay for ${missing}`);
  return {
    role,
    sendTimes: 'stamped',
    clock: `${clock}; delays are the logged latencies`,
    mayOmitLatency: missing !== undefined,
    method: `${role === 'sent' ? 'arrival times add' : 'send times subtract'} the latency ${times.place}`,
  };
}

interface LatencySurvey {
  replies: number;
  /** The number of replies without a latency, and the first lines that have them. */
  missing: number;
  readonly missingLines: Set<number>;
  tooLong: number;
  /** A line whose latency is too long and outlasts its link's rows, as a code for "no reply" does. */
  impossibleLine?: number;
  /** The largest rises in latency, largest first. */
  readonly rises: LatencyRise[];
}

/** A reply that took `size` longer than the one before, and the role of the times that explains its time. */
interface LatencyRise {
  readonly size: number;
  readonly role: TimeRole | undefined;
}

/** Most logs have no finer times than milliseconds, so a smaller rise in latency cannot show in them. */
const MIN_RISE_MICROS = 1000;
/**
 * Only the largest rises in latency are examined, because they stand out from the jitter of the schedule and
 * decide the longest gaps. These three values are judgement calls.
 */
const MAX_EXAMINED_RISES = 20;
const MIN_FRACTION_OF_LARGEST_RISE = 0.25;
const MIN_AGREEING_FRACTION = 0.8;
/** A gap is on schedule if it is off by less than this fraction of the rise and of the interval. */
const SCHEDULE_TOLERANCE = 0.25;

function surveyLatencies(allSeries: readonly ProbeSeries[]): LatencySurvey {
  const survey: LatencySurvey = { replies: 0, missing: 0, missingLines: new Set(), tooLong: 0, rises: [] };
  const { rises, missingLines } = survey;
  for (const series of allSeries) {
    const loaded = series.load();
    const probes = sortProbes(loaded, loaded.time);
    const { time, latency, line } = probes;
    const interval = lowerMedian(listSteps(time));
    for (const row of findProbes(probes, (i) => latency[i] !== LOST)) {
      survey.replies++;
      if (Number.isNaN(latency[row])) {
        survey.missing++;
        if (missingLines.size < MAX_LISTED_LINES) missingLines.add(line[row]!);
      } else if (latency[row]! > MAX_LATENCY_MICROS) {
        survey.tooLong++;
        if (latency[row]! > time.at(-1)! - time[0]!) survey.impossibleLine ??= line[row]!;
      }
      const size = latency[row]! - latency[row - 1]!;
      if (!(size >= MIN_RISE_MICROS && size > (rises[MAX_EXAMINED_RISES - 1]?.size ?? 0))) continue;
      rises.push({ size, role: classifyRise(size, time[row]! - time[row - 1]!, interval) });
      rises.sort((a, b) => b.size - a.size).splice(MAX_EXAMINED_RISES);
    }
  }
  return survey;
}

/** A slow reply makes its arrival time late by the rise in latency, but leaves its send time on schedule. */
function classifyRise(size: number, gap: number, interval: number): TimeRole | undefined {
  const lateness = gap - interval;
  if (Math.abs(lateness) < SCHEDULE_TOLERANCE * Math.min(size, interval)) return 'sent';
  return Math.abs(lateness - size) < size / 2 ? 'arrived' : undefined;
}

/** Returns undefined if the latency never rises, or if its rises disagree. */
function voteOnRole(rises: readonly LatencyRise[]): TimeRole | undefined {
  const votes = rises.filter(({ size }) => size >= MIN_FRACTION_OF_LARGEST_RISE * rises[0]!.size);
  return (['sent', 'arrived'] as const).find(
    (role) => votes.filter((vote) => vote.role === role).length > MIN_AGREEING_FRACTION * votes.length,
  );
}

function findProblem(
  { probes }: ConversionJob,
  { roleFix }: LoggedLatencies,
  { replies, missing, tooLong }: LatencySurvey,
  role: TimeRole | undefined,
): string | undefined {
  if (2 * tooLong > replies - missing) return 'it is over an hour in most lines; check its unit';
  if (2 * missing >= replies) return `only ${replies - missing} of ${replies} heartbeats have a readable one`;
  if (role === undefined) return `the times may be send or arrival times; ${roleFix}`;
  const lacksSeconds = probes.series.some(({ resolution }) => resolution === 1000 * MINUTE);
  return role === 'arrived' && lacksSeconds ? 'the arrival times have no seconds' : undefined;
}

/** Returns a phrase such as `2 heartbeats without a latency, in lines 5 and 9`. */
function describeMissing({ missing, missingLines }: LatencySurvey): string {
  const lines = `${nounForCount(missingLines.size, 'line')} ${formatList([...missingLines].map(String))}`;
  return `${pluralize(missing, 'heartbeat')} without a latency, ${missing > missingLines.size ? 'as in' : 'in'} ${lines}`;
}
