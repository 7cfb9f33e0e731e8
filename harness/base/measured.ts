/**
 * What detectors cost in CPU time and memory. These measurements vary between runs and machines, so they are kept apart from `Result`,
 * which a simulation reproduces byte for byte.
 */
import type { Estimate } from './stats/intervals.ts';

export const OVERHEAD_SCHEMA = 'flatline-overhead/1';
/** Files in the folder of a run. */
export const OVERHEAD_JSON = 'overhead.json';
export const OVERHEAD_CSV = 'overhead.csv';

/** The contents of `overhead.json`. */
export interface MeasuredOverhead {
  /** CPU time and memory of each configuration. */
  readonly detectors: readonly DetectorOverhead[];
}

/** One configuration. Both estimates are absent if `notMeasured` gives the reason. */
export interface DetectorOverhead {
  /** The label of its rows in the result. */
  readonly label: string;
  /** CPU time for one heartbeat, in nanoseconds: the median of `n` timing rounds. */
  readonly cpuPerHeartbeat?: Estimate;
  /** Heap for one monitored peer, in bytes: the mean of `n` instances. Its value is null if `note` gives the reason. */
  readonly memoryPerPeer?: Estimate;
  readonly notMeasured?: string;
}
