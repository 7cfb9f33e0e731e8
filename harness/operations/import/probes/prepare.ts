/** Gives every probe of a log its link, its number and its send time. Times are in microseconds. */
import { setImmediate } from 'node:timers/promises';
import type { Link, Ms } from '../../../base/model/cluster.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { memoize } from '../../../base/stats/memoize.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import type { ConversionJob, LogDescription } from '../define.ts';
import type { TimeRole } from '../names.ts';
import type { ProbeSeries } from './collector.ts';
import { concatProbes, LOST, type ProbeColumns } from './columns.ts';
import { findUsualInterval, warnAboutIntervals } from './interval.ts';
import { isNumberedInLog, numberProbes } from './numbering.ts';
import type { Run } from './runs.ts';
import { alignSenderClock, cancelClockJumps, fillMissingTimes, smoothCoarseTimes } from './send-times.ts';

export const DEFAULT_SENDER_NAME = 'sender';
const DEFAULT_OBSERVER_NAME = 'observer';

/** A log with more probes than this is processed one series at a time, which takes less memory but more time. */
const MAX_CACHED_PROBES = 2 ** 22;

/** A series whose probes all have a number and a send time. */
export interface PreparedRun extends Run {
  readonly link: Link;
  load(): ProbeColumns;
}

export async function prepareRuns(
  job: ConversionJob,
  log: LogDescription,
  role: TimeRole | undefined,
  stop: AbortSignal,
): Promise<{ runs: PreparedRun[]; loggedInterval: Ms | undefined }> {
  const allSeries = job.probes.series.filter(({ count }) => count > 0);
  if (allSeries.length === 0)
    throw new FlatlineError('not-enough-data', 'the log has no heartbeats', { where: job.file });
  if (job.peer !== undefined && new Set(allSeries.map(({ peer }) => peer)).size > 1)
    throw new FlatlineError('unsupported', 'the log names several senders', {
      where: 'flag --peer',
      fix: 'remove --peer',
    });
  const fitsInMemory = allSeries.length === 1 || sumBy(allSeries, ({ count }) => count) <= MAX_CACHED_PROBES;
  const cache = <T>(compute: (series: ProbeSeries) => T) => (fitsInMemory ? memoize(compute) : compute);
  const number = cache((series) => numberProbes(series, job, log, role));
  const measured = await mapInterruptibly(allSeries, stop, (series) => {
    const { probes, ...summary } = number(series);
    return { ...summary, hasReplies: probes.latency.some((latency) => latency !== LOST) };
  });
  if (job.interval === undefined && !measured.some(({ hasReplies }) => hasReplies))
    throw new FlatlineError('not-enough-data', 'every heartbeat in the log was lost', {
      where: job.file,
      fix: 'list the values that mean success with --up, exactly as the log has them',
    });
  const duplicates = sumBy(measured, (series) => series.duplicates);
  if (duplicates > 0) job.warn(`duplicate rows dropped (same sender, time and result): ${duplicates}`);
  const [warning] = measured.flatMap(({ warnings }) => warnings.filter((text) => text !== undefined));
  if (warning) job.warn(warning);
  const { assumedYear } = log.calendar ?? {};
  if (assumedYear)
    job.warn(`the times have no year, so --time-zone assumes that they start in ${assumedYear}`);
  if (log.numbering !== 'logger' || allSeries.length === 1) warnAboutIntervals(job, measured);

  const usual = findUsualInterval(measured);
  let jumpLine: number | undefined;
  const place = cache((series) => {
    const { probes, interval: own } = number(series);
    const interval = own > 0 ? own : (usual ?? log.defaultInterval ?? job.interval ?? Number.NaN);
    if (log.numbering === 'logger')
      jumpLine =
        cancelClockJumps(probes, 1000 * interval, series, log.calendar?.hasLocalTimes ?? false) ?? jumpLine;
    if (isNumberedInLog(log) && series.resolution > 0)
      smoothCoarseTimes(probes, 1000 * interval, series.resolution);
    if (log.numbering === 'logger') fillMissingTimes(probes, 1000 * interval, series);
    if (log.unrelatedClocks) alignSenderClock(probes, series.peer ?? DEFAULT_SENDER_NAME, job.file);
    return { probes, interval };
  });
  const runs = await mapInterruptibly(allSeries, stop, (series): PreparedRun => {
    const { probes, interval } = place(series);
    return {
      link: {
        from: job.peer ?? series.peer ?? DEFAULT_SENDER_NAME,
        to: series.observer ?? DEFAULT_OBSERVER_NAME,
      },
      from: probes.time[0]!,
      until: probes.time.at(-1)!,
      count: probes.seq.at(-1)! - probes.seq[0]! + 1,
      interval,
      isFirstLost: probes.latency[0] === LOST,
      isLastLost: probes.latency.at(-1) === LOST,
      load: () => place(series).probes,
    };
  });
  if (jumpLine) job.warn(`the time jumps at line ${jumpLine}, so the requests after it keep their schedule`);
  return { runs, loggedInterval: (allSeries.length === 1 && allSeries[0]!.interval) || usual };
}

/** Returns the probes of consecutive runs, with consecutive numbers. */
export function loadJoined(runs: readonly PreparedRun[]): ProbeColumns {
  const parts = runs.map((run) => run.load());
  const joined = concatProbes(parts);
  let row = parts[0]!.seq.length;
  for (const { seq } of parts.slice(1)) {
    const shift = joined.seq[row - 1]! + 1 - seq[0]!;
    for (const number of seq) joined.seq[row++] = number + shift;
  }
  return joined;
}

/** Maps the items, and lets a signal handler run now and then. */
export async function mapInterruptibly<T, R>(
  items: readonly T[],
  stop: AbortSignal,
  map: (item: T, index: number) => R,
): Promise<R[]> {
  const results: R[] = [];
  for (const [i, item] of items.entries()) {
    if (i % Math.ceil(items.length / 100) === 0) await setImmediate();
    stop.throwIfAborted();
    results.push(map(item, i));
  }
  return results;
}
