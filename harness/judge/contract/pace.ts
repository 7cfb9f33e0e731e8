/**
 * Detects a detector whose time per heartbeat keeps growing. A check with a million heartbeats would
 * otherwise never finish.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { median } from '../../base/stats/arrays.ts';
import { BrokenClause } from './clause.ts';

/** The number of heartbeats that are timed together as one sample. */
const HEARTBEATS_PER_SAMPLE = 200;
/**
 * The number of timing samples from which one median is computed. Medians are compared, so that an occasional
 * garbage collection has no effect.
 */
const SAMPLES_PER_MEDIAN = 9;
/** A detector is not reported as slowing down until the check has used at least this much CPU time. */
const MIN_CPU_TIME_MS = 500;
/**
 * A detector is slowing down if its time per heartbeat has grown 4-fold since an early sample, and 1.5-fold
 * since it had received half as many heartbeats. The second condition excludes detectors that slow down only
 * until their window is full.
 */
const SLOWDOWN_FACTORS = { sinceEarly: 4, sinceHalf: 1.5 };
/**
 * How many consecutive comparisons must show a slowdown, because other programs can slow the machine for a
 * while.
 */
const MIN_CONSECUTIVE_SLOWDOWNS = 3;

/** Returns the CPU time of this process, which does not advance while other programs run. */
function readCpuTime(): Ms {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Times a detector's heartbeats, and fails the check if they keep getting slower. */
export class DetectorSlowdownGuard {
  #heartbeats = 0;
  #consecutiveSlowdowns = 0;
  readonly #clock: () => Ms;
  readonly #start: Ms;
  #last: Ms;
  /** The time per heartbeat in each sample, in milliseconds. */
  readonly #times: number[] = [];
  /**
   * The number of timing samples at which the detector's speed is next compared with its earlier speed.
   * Comparing rarely makes a spurious failure less likely.
   */
  #nextComparison = 2 * SAMPLES_PER_MEDIAN;

  constructor(clock = readCpuTime) {
    this.#clock = clock;
    this.#start = clock();
    this.#last = this.#start;
  }

  /** Records one heartbeat, and must be called after each. Throws if the time per heartbeat keeps growing. */
  recordHeartbeat(): void {
    if (++this.#heartbeats % HEARTBEATS_PER_SAMPLE !== 0) return;
    const now = this.#clock();
    const times = this.#times;
    times.push((now - this.#last) / HEARTBEATS_PER_SAMPLE);
    this.#last = now;
    if (times.length < this.#nextComparison) return;
    this.#nextComparison = Math.ceil(1.25 * times.length);
    const medianBefore = (end: number): number => median(times.slice(end - SAMPLES_PER_MEDIAN, end))!;
    // The first samples can be slow, because V8 has not yet optimised the detector.
    const eighth = medianBefore(Math.max(SAMPLES_PER_MEDIAN, times.length >> 3));
    const early = Math.min(medianBefore(SAMPLES_PER_MEDIAN), eighth);
    const half = medianBefore(times.length >> 1);
    const last = medianBefore(times.length);
    const isSlower = last > SLOWDOWN_FACTORS.sinceEarly * early && last > SLOWDOWN_FACTORS.sinceHalf * half;
    this.#consecutiveSlowdowns = isSlower ? this.#consecutiveSlowdowns + 1 : 0;
    if (now - this.#start < MIN_CPU_TIME_MS || this.#consecutiveSlowdowns < MIN_CONSECUTIVE_SLOWDOWNS) return;
    const micros = (ms: number): string => `${Number((1000 * ms).toPrecision(2))} µs`;
    throw new BrokenClause(
      `the time per heartbeat keeps growing: ${micros(early)} early on, ${micros(last)} after ${this.#heartbeats} heartbeats`,
      'Do not iterate over all earlier heartbeats on each call. Use RunningWindow for the mean and deviation of recent samples. For a median, keep a sorted window and insert each new sample in order.',
    );
  }
}
