/**
 * The CPU time and memory that detectors use. These measurements vary between runs and machines, so they are
 * kept out of `Result`, which a simulation reproduces byte for byte.
 */
import type { Estimate } from './stats/intervals.ts';

export const OVERHEAD_SCHEMA = 'flatline-overhead/1';
/** The name of the file in a run's directory that stores the detectors' CPU time and memory as JSON. */
export const OVERHEAD_JSON_FILE = 'overhead.json';
export const OVERHEAD_CSV_FILE = 'overhead.csv';

/** The contents of `overhead.json`. */
export interface MeasuredOverhead {
  /** CPU time and memory of each configuration. */
  readonly detectors: readonly DetectorOverhead[];
}

/**
 * The CPU time and memory of one configuration. If they were not measured, `notMeasured` gives the reason.
 */
export interface DetectorOverhead {
  /** The label of the configuration's rows in the result. */
  readonly label: string;
  /**
   * The CPU time per heartbeat, in nanoseconds: the median of `n` rounds. Only its order of magnitude is
   * reproducible.
   */
  readonly cpuPerHeartbeat?: Estimate;
  /**
   * The heap memory per monitored peer, in bytes: the mean of `n` instances. If the value is null, `note`
   * gives the reason.
   */
  readonly memoryPerPeer?: Estimate;
  readonly notMeasured?: string;
}
