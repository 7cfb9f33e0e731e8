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
   * The CPU time per heartbeat or probe, in nanoseconds, with all timers, sweeps and promises: the mean of `n`
   * rounds.
   */
  readonly cpuPerHeartbeat?: Estimate;
  /** The nanoseconds of a fixed piece of work, measured beside the detector. */
  readonly cpuReference?: number;
  /**
   * The heap memory that one more peer needs, in bytes, measured with `n` peers. If the value is null, `note`
   * gives the reason.
   */
  readonly memoryPerPeer?: Estimate;
  /** Set for a `monitor`, whose memory is that of a whole instance. */
  readonly hasInstancePerPeer?: true;
  /** Set if that is why the detector was not measured. */
  readonly isTooSlow?: true;
  readonly notMeasured?: string;
}
