/** The result of `flatline bench`, as plain JSON. */
import type { Ms } from '../../base/model/cluster.ts';
import type { MachineInfo } from '../../base/util/host.ts';

export const BENCH_RESULT_SCHEMA_ID = 'flatline-bench/1';

/**
 * Timing statistics from tinybench, in nanoseconds per call. Each sample is the mean of one batch of calls.
 */
export interface CallTimingStats {
  readonly samples: number;
  readonly mean: number;
  readonly p50: number;
  readonly p99: number;
  /** The margin of error: half the width of the 95% confidence interval of the mean. */
  readonly moe: number;
  /** The margin of error as a percentage of the mean. */
  readonly rme: number;
}

/** Memory per peer, measured with many detectors at once. */
export interface DetectorMemoryUsage {
  readonly bytesPerPeer: number;
  /**
   * The number of detector instances that were measured. Fewer than requested if they would take too much
   * time or memory.
   */
  readonly peers: number;
  /** The number of heartbeats that each instance had received. */
  readonly heartbeats: number;
}

/** The cost of an observer with one number of peers. */
export interface ScalingPoint {
  readonly peers: number;
  /** The CPU time per heartbeat or probe, with all timers, sweeps and promises. */
  readonly nanosecondsPerMessage: number;
  /** The share of one core, at the heartbeat interval of the benchmark. */
  readonly coreShare: number;
  /** The memory of the whole observer. */
  readonly bytes: number;
  /** The longest time of one heartbeat, or of timers that are due together. */
  readonly longestBlock: Ms;
}

export interface ObserverScaling {
  readonly points: readonly ScalingPoint[];
  /** The numbers of peers that would have taken too long. */
  readonly leftOut: readonly number[];
  /** Whether each peer costs clearly more in the largest cluster. */
  readonly growsFasterThanPeers: boolean;
}

export interface DetectorBenchMetrics {
  readonly heartbeat: CallTimingStats;
  /** The time to compute the suspicion level, or null if the detector has no suspicion level. */
  readonly suspicion: CallTimingStats | null;
  readonly state: DetectorMemoryUsage;
  /** Set for an observer. */
  readonly scaling?: ObserverScaling;
}

export interface BenchRow extends DetectorBenchMetrics {
  readonly label: string;
  /** The configuration's label without the window size. */
  readonly setting: string;
  readonly detector: string;
  readonly title: string;
  /** The number of heartbeats that the detector remembers, or null if it has no window parameter. */
  readonly window: number | null;
  readonly params: Readonly<Record<string, unknown>>;
  /** The median time per heartbeat, divided by the baseline's. */
  readonly ratio: number;
}

export interface BenchResult {
  readonly schema: typeof BENCH_RESULT_SCHEMA_ID;
  readonly flatline: string;
  readonly machine: MachineInfo;
  readonly seed: number;
  readonly beats: string;
  /** The requested duration of each timing task. */
  readonly time: Ms;
  /** The requested number of detector instances for the memory measurement. */
  readonly peers: number;
  /** The number of calls in each timing sample. */
  readonly batch: number;
  /** The results for a baseline detector that only stores the last arrival time. */
  readonly baseline: DetectorBenchMetrics;
  readonly rows: readonly BenchRow[];
}
