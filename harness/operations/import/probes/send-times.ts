/** Completes the send times of numbered probes from their numbers. Times are in microseconds. */
import { FlatlineError } from '../../../base/util/errors.ts';
import { HOUR, MINUTE } from '../../../base/util/units.ts';
import type { ProbeSeries } from './collector.ts';
import { findProbes, LOST, type ProbeColumns } from './columns.ts';

const SECOND_MICROS = 1_000_000;
/** A 12-hour clock without AM and PM seems to jump by this much. */
const HALF_DAY_MICROS = 12 * 1000 * HOUR;
/** A step that is off by at most this many steps of the clock is rounding. The tenth allows for jitter. */
const MAX_ROUNDING_STEPS = 1.1;
/** A coarse time is averaged with the times within this many steps of its clock, which leaves 3% of jitter. */
const SMOOTHING_STEPS = 16;

/**
 * Keeps a program's requests on their schedule where its clock jumps back, or a 12-hour clock passes noon.
 * @returns the line of the first jump
 */
export function cancelClockJumps(
  probes: ProbeColumns,
  interval: number,
  { resolution }: ProbeSeries,
  hasLocalTimes: boolean,
): number | undefined {
  const { time, seq, line } = probes;
  let firstLine: number | undefined;
  let shift = 0;
  let before = -1;
  for (const row of findProbes(probes, (i) => !Number.isNaN(time[i]))) {
    const step = time[row]! + shift - time[before]!;
    const excess = step - (seq[row]! - seq[before]!) * interval;
    const passesNoon = hasLocalTimes && Math.abs(excess - HALF_DAY_MICROS) < 1000 * MINUTE;
    if (passesNoon || step <= -Math.max(resolution, SECOND_MICROS)) {
      shift -= Math.round(excess);
      firstLine ??= line[row];
    }
    time[row]! += shift;
    before = row;
  }
  return firstLine;
}

/**
 * Spreads times in whole seconds or minutes over the schedule, so that their rounding looks like no gap and no
 * jitter. A step that rounding cannot explain is a stall, and keeps its length.
 */
export function smoothCoarseTimes(probes: ProbeColumns, interval: number, resolution: number): void {
  const { time, seq, incarnation } = probes;
  const rows = findProbes(probes, (row) => !Number.isNaN(time[row]));
  const offsets = Float64Array.from(rows, (row) => time[row]! - time[rows[0]!]! - seq[row]! * interval);
  const reach = Math.ceil(SMOOTHING_STEPS * Math.max(1, resolution / interval));
  for (let from = 0, to = 1; to <= rows.length; to++) {
    const isRounding = Math.abs(offsets[to]! - offsets[to - 1]!) <= MAX_ROUNDING_STEPS * resolution;
    if (isRounding && incarnation[rows[to]!] === incarnation[rows[from]!]) continue;
    const sums = [0];
    for (let i = from; i < to; i++) sums.push(sums.at(-1)! + offsets[i]! - offsets[from]!);
    for (let i = from; i < to; i++) {
      const low = Math.max(0, i - from - reach);
      const high = Math.min(to - from, i - from + reach + 1);
      time[rows[i]!]! += Math.round(offsets[from]! + (sums[high]! - sums[low]!) / (high - low) - offsets[i]!);
    }
    from = to;
  }
}

/** Places each probe without a time evenly between its neighbours, or on the schedule of the nearest one. */
export function fillMissingTimes(probes: ProbeColumns, interval: number, { schedule }: ProbeSeries): void {
  const { time, seq } = probes;
  const timed = findProbes(probes, (row) => !Number.isNaN(time[row]));
  let next = 0;
  for (let row = 0; row < time.length; row++) {
    if (row === timed[next]) {
      next++;
      continue;
    }
    const before = timed[next - 1] ?? timed[next];
    const after = timed[next] ?? before;
    const known =
      before === undefined ? (schedule ?? { seq: 0, time: 0 }) : { seq: seq[before]!, time: time[before]! };
    const isBetween = seq[after!]! > known.seq;
    const step = isBetween ? (time[after!]! - known.time) / (seq[after!]! - known.seq) : interval;
    time[row] = Math.round(known.time + (seq[row]! - known.seq) * step);
  }
}

/** Moves the send times to the observer's clock, by assuming that the fastest heartbeat had no delay. */
export function alignSenderClock({ time, latency }: ProbeColumns, peer: string, file: string): void {
  const shift = latency.reduce((min, delay) => Math.min(min, delay));
  if (shift === LOST)
    throw new FlatlineError(
      'not-enough-data',
      `no heartbeat of "${peer}" arrived, so its clock cannot be aligned with the observer's`,
      { where: file, fix: `remove "${peer}" from the log` },
    );
  for (let row = 0; row < time.length; row++) {
    time[row]! += shift;
    latency[row]! -= shift;
  }
}
