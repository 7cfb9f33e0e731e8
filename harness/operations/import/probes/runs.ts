/**
 * Decides which runs of a program such as ping continue each other, and between which nobody watched the host.
 * Times are in microseconds.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { median, sum } from '../../../base/stats/arrays.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';

export interface Run {
  /** The times of the first and the last request. */
  readonly from: number;
  readonly until: number;
  readonly count: number;
  readonly interval: Ms;
  readonly isFirstLost: boolean;
  readonly isLastLost: boolean;
}

export interface JoinedRuns<T extends Run> {
  /** The runs of each observation. */
  readonly observations: readonly (readonly T[])[];
  /** Set if short runs follow a schedule, as from cron. Their idle time then belongs to the interval. */
  readonly bursts?: { readonly interval: Ms; readonly period: Ms };
}

/** A run with more requests than this is a recording in its own right, not a burst. A judgement call. */
const MAX_BURST_REQUESTS = 100;
/** Runs count as bursts only if they take less than this fraction of the time. A judgement call. */
const MAX_BURST_RUNNING_FRACTION = 0.5;
/** Runs count as bursts only if most periods are within this fraction of the median. A judgement call. */
const MAX_PERIOD_DEVIATION = 0.5;
/** A loop that starts ping again at once leaves at most this many intervals between two requests. */
const MAX_RESTART_INTERVALS = 2;
/** How long ping waits for its last replies before it exits, if none arrive: 10 s on Linux and BSD. */
export const LINGER_MS: Ms = 10_000;

/** @param byLink the runs of each link, oldest first */
export function joinRuns<T extends Run>(
  byLink: readonly (readonly T[])[],
  warn: (text: string) => void,
): JoinedRuns<T> {
  const periods = byLink.flatMap((runs) => runs.slice(1).map(({ from }, i) => (from - runs[i]!.from) / 1000));
  if (periods.length === 0) return { observations: byLink };
  const period = median(periods)!;
  const count = median(byLink.flat().map((run) => run.count))!;
  const interval = median(byLink.flat().map((run) => run.interval))!;
  const regular = periods.filter((other) => Math.abs(other - period) <= MAX_PERIOD_DEVIATION * period);
  const isMostlyIdle = count <= MAX_BURST_REQUESTS && count * interval < MAX_BURST_RUNNING_FRACTION * period;
  // Runs of one request always count as bursts, because only the time between them can be their interval.
  if (count > 1 && !(isMostlyIdle && regular.length > Math.max(1, periods.length / 2)))
    return { observations: splitAtBreaks(byLink, warn) };
  if (count > 1)
    warn(
      `ping sent ${count} requests every ${formatDuration(period)}, so gaps of about ${formatDuration(period - (count - 1) * interval)} are idle time and not outages; to judge a shorter timeout, record one long run with ping -D`,
    );
  return { observations: byLink, bursts: { interval: Number((period / count).toPrecision(3)), period } };
}

function splitAtBreaks<T extends Run>(
  byLink: readonly (readonly T[])[],
  warn: (text: string) => void,
): T[][] {
  const observations: T[][] = [];
  const breaks: Ms[] = [];
  for (const runs of byLink) {
    for (const [i, run] of runs.entries()) {
      const length = i > 0 ? measureBreak(runs[i - 1]!, run) : undefined;
      if (length !== undefined) breaks.push(length);
      if (i === 0 || length !== undefined) observations.push([]);
      observations.at(-1)!.push(run);
    }
  }
  if (breaks.length > 0)
    warn(
      `the log has ${pluralize(breaks.length, 'break')} between runs of ping, ${formatDuration(sum(breaks))} in all; the trace excludes this time, although it may hide an outage`,
    );
  return observations;
}

/** Returns the length of the break between two consecutive runs, or undefined if one continues the other. */
function measureBreak(earlier: Run, later: Run): Ms | undefined {
  const idle = (later.from - earlier.until) / 1000;
  const linger = earlier.isLastLost && later.isFirstLost ? LINGER_MS : 0;
  return idle > MAX_RESTART_INTERVALS * Math.max(earlier.interval, later.interval) + linger
    ? idle
    : undefined;
}
