/**
 * Gives each probe of a series its send time, its sequence number and its incarnation, and sorts the probes by
 * these numbers. Every number that is then missing is a lost heartbeat. Times are in microseconds.
 */
import { FlatlineError } from '../../../base/util/errors.ts';
import { pluralize } from '../../../base/util/text.ts';
import { MINUTE } from '../../../base/util/units.ts';
import type { ConversionJob, LogDescription } from '../define.ts';
import type { TimeRole } from '../names.ts';
import { requireOneSchedule, requireRisingTimes } from './checks.ts';
import type { ProbeSeries } from './collector.ts';
import { filterProbes, LOST, type ProbeColumns, sortProbes } from './columns.ts';
import { measureInterval, measureSchedule, type SeriesInterval, unknownIntervalError } from './interval.ts';
import { resolveRepeatedHours } from './local-times.ts';
import { findRestarts, repeatedNumbersError } from './restarts.ts';

export interface NumberedSeries extends SeriesInterval {
  readonly probes: ProbeColumns;
  /** The number of rows that were dropped, because they repeat another. */
  readonly duplicates: number;
  readonly warnings: readonly (string | undefined)[];
}

/** @param role What the logged times are. Without it, the latencies are not used. */
export function numberProbes(
  series: ProbeSeries,
  job: ConversionJob,
  log: LogDescription,
  role: TimeRole | undefined,
): NumberedSeries {
  const logged = series.load();
  if (series.schedule) logged.time.fill(Number.NaN);
  const warnings = [log.calendar && resolveRepeatedHours(logged, job, log.calendar)];
  const { numbering } = log;
  let probes = logged;
  if (numbering === 'checks' || numbering === 'sender') {
    if (log.times.kind !== 'complete') requireRisingTimes(logged, job);
    probes = sortProbes(logged, logged.time, logged.seq, logged.latency);
    if (numbering === 'checks') warnings.push(requireOneSchedule(probes, job));
    probes = dropRepeatedRows(probes, series, job);
  }
  const duplicates = logged.time.length - probes.time.length;
  convertToSendTimes(probes, role);
  if (numbering !== 'logger' && numbering !== 'simulated')
    probes = sortProbes(probes, probes.time, probes.seq);
  else probes = sortProbes(probes, probes.seq, probes.latency);
  const micros = assignNumbers(probes, series, job, log);
  if (numbering === 'sender') {
    const hasSendTimes = role !== undefined && series.resolution === 0;
    warnings.push(
      findRestarts(probes, { job, interval: micros, hasSendTimes, isNamed: series.peer !== undefined }),
    );
    probes = sortProbes(probes, probes.incarnation, probes.seq, probes.latency);
  } else probes.incarnation.fill(0);
  const uncontradicted = dropContradictedLosses(probes);
  // Senders that share their numbers and times look like duplicates, until one of them loses a heartbeat.
  if (numbering === 'sender' && uncontradicted !== probes && duplicates > probes.time.length / 2)
    throw repeatedNumbersError(job);
  probes = uncontradicted;
  const interval = series.interval ?? micros / 1000;
  return { probes, interval, steps: probes.time.length - 1, duplicates, warnings };
}

/** Numbers the probes if the log does not. Returns the interval that they show, or NaN. */
function assignNumbers(
  probes: ProbeColumns,
  series: ProbeSeries,
  job: ConversionJob,
  log: LogDescription,
): number {
  const { resolution } = series;
  if (log.numbering === 'simulated') return Number.NaN;
  if (log.numbering === 'schedule') return numberBySchedule(probes, series, job);
  if (isNumberedInLog(log)) {
    const { micros, isRough } = measureInterval(probes, resolution);
    return isRough && log.defaultInterval !== undefined ? Number.NaN : micros;
  }
  for (let row = 0; row < probes.seq.length; row++) probes.seq[row] = row;
  const { micros } = measureInterval(probes, 0);
  // Subtracting exact latencies from rounded times adds jitter that the schedule never had.
  return resolution > 0 ? Math.round(micros / resolution) * resolution : micros;
}

export function isNumberedInLog({ numbering }: LogDescription): boolean {
  return numbering === 'sender' || numbering === 'logger' || numbering === 'simulated';
}

/**
 * Polling a database returns the same heartbeat several times. Two results with one time are still two probes,
 * and so are two copies of a numbered heartbeat that took different times.
 */
function dropRepeatedRows(
  probes: ProbeColumns,
  { resolution }: ProbeSeries,
  job: ConversionJob,
): ProbeColumns {
  const { time, seq, latency } = probes;
  const kept = filterProbes(probes, (row) => {
    if (time[row] !== time[row - 1] || !Object.is(seq[row], seq[row - 1])) return true;
    if (Number.isNaN(seq[row])) return (latency[row] === LOST) !== (latency[row - 1] === LOST);
    return !Object.is(latency[row], latency[row - 1]);
  });
  if (kept === probes || resolution < 1000 * MINUTE || job.ignoreUnread) return kept;
  const rows = pluralize(time.length - kept.time.length, 'row');
  throw new FlatlineError(
    'invalid-file',
    `the times have no seconds, so ${rows} cannot be told apart from the row before`,
    {
      where: job.file,
      fix: 'write the times with seconds, or add --ignore-unread to keep one row per minute',
    },
  );
}

function convertToSendTimes({ time, latency }: ProbeColumns, role: TimeRole | undefined): void {
  for (let row = 0; row < time.length; row++) {
    if (latency[row] === LOST) continue;
    if (role === undefined || Number.isNaN(latency[row])) latency[row] = 0;
    else if (role === 'arrived') time[row]! -= latency[row]!;
  }
}

/**
 * Gives each probe the number of the scheduled heartbeat nearest to its time, but always a lower number than the
 * next probe. As a result, a gap followed by a burst counts as a stall, and a gap without a burst as loss.
 */
function numberBySchedule(
  probes: ProbeColumns,
  { interval: stated }: ProbeSeries,
  job: ConversionJob,
): number {
  const { time, seq } = probes;
  const interval =
    stated === undefined && job.interval !== undefined
      ? 1000 * job.interval
      : measureSchedule(probes, stated && 1000 * stated);
  if (!(interval > 0) && time.length > 1) throw unknownIntervalError(job);
  for (let row = time.length - 1; row >= 0; row--) {
    const nearest = row === 0 ? 0 : Math.round((time[row]! - time[0]!) / interval);
    seq[row] = Math.min(nearest, (seq[row + 1] ?? Number.POSITIVE_INFINITY) - 1);
  }
  const lowest = seq[0]!;
  for (let row = 0; row < seq.length; row++) seq[row]! -= lowest;
  return interval;
}

/** A reply may still come after a line has reported its request as unanswered. */
function dropContradictedLosses(probes: ProbeColumns): ProbeColumns {
  const { seq, incarnation, latency } = probes;
  return filterProbes(
    probes,
    (row) => latency[row] !== LOST || seq[row] !== seq[row - 1] || incarnation[row] !== incarnation[row - 1],
  );
}
