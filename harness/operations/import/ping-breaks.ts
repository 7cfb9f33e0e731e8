/** Finds the breaks between runs of ping, in which nobody observed the host. Times are in microseconds. */
import type { Ms } from '../../base/model/cluster.ts';
import { median } from '../../base/stats/arrays.ts';

/** One run of ping. `from` and `until` are the times of its first and its last request. */
export interface PingRunExtent {
  readonly from: number;
  readonly until: number;
  readonly interval: Ms;
  readonly isFirstLost: boolean;
  readonly isLastLost: boolean;
}

/** A run with more requests than this is a recording in its own right, not a burst. A judgement call. */
const MAX_BURST_REQUESTS = 100;
/** Runs of ping count as bursts only if they take less than this fraction of the time. A judgement call. */
const MAX_BURST_RUNNING_FRACTION = 0.5;
/** Runs count as bursts only if most periods are within this fraction of the median. A judgement call. */
const MAX_PERIOD_DEVIATION = 0.5;
/** A loop that starts ping again at once leaves at most this many intervals between two requests. */
const MAX_RESTART_INTERVALS = 2;
/** How long ping waits for its last replies before it exits, if none arrive: 10 s on Linux and BSD. */
export const LINGER_MS: Ms = 10_000;

/**
 * Short runs of ping on a schedule, as from cron. The idle time between them is part of the schedule, and not
 * a break in the recording.
 */
export interface PingBursts {
  readonly count: number;
  readonly interval: Ms;
  readonly period: Ms;
}

/**
 * Returns the typical size and period of the runs of ping if they are bursts, and otherwise undefined.
 * @param periods the times between the starts of consecutive runs of one host
 */
export function findPingBursts(
  runs: readonly Omit<PingBursts, 'period'>[],
  periods: readonly Ms[],
): PingBursts | undefined {
  const count = Math.round(median(runs.map((run) => run.count))!);
  const interval = median(runs.map((run) => run.interval))!;
  const period = median(periods) ?? 0;
  // Runs of one request always count as bursts, because only the time between them can be their interval.
  if (count < 2) return { count, interval, period };
  if (count > MAX_BURST_REQUESTS || count * interval >= MAX_BURST_RUNNING_FRACTION * period) return undefined;
  const regular = periods.filter((other) => Math.abs(other - period) <= MAX_PERIOD_DEVIATION * period);
  return regular.length > Math.max(1, periods.length / 2) ? { count, interval, period } : undefined;
}

/** Returns the length of the break between two consecutive runs, or undefined if one continues the other. */
export function measurePingBreak(earlier: PingRunExtent, later: PingRunExtent): Ms | undefined {
  const idle = (later.from - earlier.until) / 1000;
  const linger = earlier.isLastLost && later.isFirstLost ? LINGER_MS : 0;
  const restart = MAX_RESTART_INTERVALS * Math.max(earlier.interval, later.interval);
  return idle > restart + linger ? idle : undefined;
}
