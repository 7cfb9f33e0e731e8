/** Measures the heartbeat interval of each series, and decides on that of the trace. */
import type { Ms } from '../../../base/model/cluster.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import type { ConversionJob } from '../define.ts';
import { listSteps, lowerMedian, type ProbeColumns } from './columns.ts';

export interface SeriesInterval {
  /** NaN if the series neither states nor shows one. */
  readonly interval: Ms;
  /** The number of steps between its probes. */
  readonly steps: number;
}

/** Times in whole seconds or minutes give an interval within 10% if they span this many of their steps. */
const MIN_MEASURED_STEPS = 10;
/** The interval is measured on at most about this many pairs of probes. */
const MAX_MEASURED_PAIRS = 100_001;
/** The import warns if the measured interval differs from `--interval` by more than this. A judgement call. */
const INTERVAL_TOLERANCE = 0.1;
/** The import warns if one sender's interval is more than this many times another's. A judgement call. */
const MAX_SENDER_INTERVAL_RATIO = 1.5;
/** A sender with fewer steps than this is left out of that comparison. A judgement call. */
const MIN_STEPS_PER_SENDER = 10;

/**
 * Returns the median time per sequence number in microseconds, which no outage moves, or NaN without two
 * numbers. Coarse times are compared across more and more numbers, until their rounding matters little.
 * @param resolution the step in which the times are written, in microseconds
 */
export function measureInterval(
  { time, seq, incarnation }: ProbeColumns,
  resolution: number,
): { readonly micros: number; readonly isRough: boolean } {
  const stride = Math.ceil(time.length / MAX_MEASURED_PAIRS) | 1;
  let micros = Number.NaN;
  for (let lag = 1; lag < time.length; lag *= 10) {
    const slopes: number[] = [];
    for (let i = lag; i < time.length; i += stride) {
      const slope = (time[i]! - time[i - lag]!) / (seq[i]! - seq[i - lag]!);
      const hasRestarted = incarnation[i]! > incarnation[i - lag]!;
      if (seq[i]! > seq[i - lag]! && !hasRestarted && !Number.isNaN(slope)) slopes.push(slope);
    }
    const median = lowerMedian(Float64Array.from(slopes));
    micros = resolution > 0 ? averageNear(slopes, median, resolution / lag) : median;
    if (micros * lag >= MIN_MEASURED_STEPS * resolution) return { micros, isRough: false };
  }
  return { micros, isRough: true };
}

/**
 * Returns the mean of the steps that are within 50% of the usual one, which excludes losses, stalls and bursts.
 * A median is too imprecise for counting: an error of 0.1% adds up to an interval after a thousand heartbeats.
 */
export function measureSchedule({ time }: ProbeColumns, usual: number | undefined): number {
  const steps = listSteps(time);
  const median = usual ?? lowerMedian(steps);
  return Math.round(averageNear(steps, median, median / 2));
}

function averageNear(values: Iterable<number>, centre: number, distance: number): number {
  let total = 0;
  let count = 0;
  for (const value of values) {
    if (Math.abs(value - centre) > distance) continue;
    total += value;
    count++;
  }
  return count === 0 ? centre : total / count;
}

/**
 * Returns the interval of the median probe, or undefined if no series has one. It is rounded to three
 * significant digits, because configured intervals are round numbers.
 */
export function findUsualInterval(allSeries: readonly SeriesInterval[]): Ms | undefined {
  const sorted = allSeries.filter(({ interval }) => interval > 0).sort((a, b) => a.interval - b.interval);
  let remaining = sumBy(sorted, ({ steps }) => steps) / 2;
  for (const { interval, steps } of sorted) {
    remaining -= steps;
    if (remaining <= 0) return Number(interval.toPrecision(3));
  }
  return undefined;
}

export function warnAboutIntervals(
  { interval: given, warn }: ConversionJob,
  allSeries: readonly SeriesInterval[],
): void {
  const usual = findUsualInterval(allSeries);
  const intervals = allSeries
    .flatMap(({ interval, steps }) => (steps >= MIN_STEPS_PER_SENDER && interval > 0 ? [interval] : []))
    .sort((a, b) => a - b);
  if (intervals.at(-1)! > MAX_SENDER_INTERVAL_RATIO * intervals[0]!)
    warn(
      `the senders' intervals range from ${formatDuration(intervals[0]!)} to ${formatDuration(intervals.at(-1)!)}, but a trace has a single interval; import the senders separately`,
    );
  else if (given !== undefined && usual !== undefined && Math.abs(usual / given - 1) > INTERVAL_TOLERANCE)
    warn(
      `the log has a heartbeat every ${formatDuration(usual)} or so, not every ${formatDuration(given)}; check --interval`,
    );
}

export function unknownIntervalError({ file }: Pick<ConversionJob, 'file'>): FlatlineError {
  return new FlatlineError('missing-value', 'cannot determine the heartbeat interval from this log', {
    where: file,
    fix: 'set it with --interval',
  });
}
