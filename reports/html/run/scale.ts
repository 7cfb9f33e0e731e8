import type { Ms } from '../../../harness/base/model/cluster.ts';
import { findMax, findMin } from '../../../harness/base/stats/arrays.ts';
import { chooseLogTicks } from '../../charts/scale.ts';

/** A logarithmic axis of detection times. */
export interface LogTimeScale {
  /** Returns the position of a time on the axis, from 0 to 1. */
  at(time: Ms): number;
  /** Returns round times for the axis ticks, at most `maxCount` of them. */
  ticks(maxCount: number): Ms[];
}

export function createLogTimeScale(times: readonly Ms[]): LogTimeScale {
  const positiveTimes = times.filter((time) => time > 0);
  const high = 1.15 * (positiveTimes.length > 0 ? findMax(positiveTimes) : 1000);
  // The axis spans at least a factor of 10, so that small differences look small, and at most a factor of
  // 10,000.
  const low = Math.min(high / 10, Math.max(high / 1e4, findMin(positiveTimes) / 1.15));
  const at = (time: Ms): number => Math.log(Math.min(high, Math.max(low, time)) / low) / Math.log(high / low);
  return {
    at,
    ticks: (maxCount) => chooseLogTicks(low, high, maxCount).slice(-maxCount),
  };
}

/** Formats a tick label in seconds, with two significant digits and no unit. */
export function formatTickSeconds(time: Ms): string {
  return String(Number((time / 1000).toPrecision(2)));
}
