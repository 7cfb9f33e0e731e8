/** What `flatline tune --prometheus` found. docs/json.md describes it for programs. */
import type { Ms } from '../../../base/model.ts';
import type { Values } from '../../../catalogue/systems/model/define.ts';
import type { AnswerResult, Decision, OfferedValues, TunedRow } from '../result.ts';

export const PROMETHEUS_SCHEMA = 'flatline-prometheus/1';

/** The truth is in between, not only probably. */
export interface Between<Most = number> {
  readonly least: number;
  readonly most: Most;
}

export interface PrometheusResult
  extends Pick<AnswerResult, 'flatline' | 'system' | 'title' | 'today' | 'interval' | 'settingsFile'> {
  readonly schema: typeof PROMETHEUS_SCHEMA;
  /** The address without its login, or the file. */
  readonly source: string;
  /** From the first sample to the last. Absent for a single sample, which counts since each process started. */
  readonly period?: { readonly from: number; readonly length: Ms; readonly step: Ms };
  /** Of processes. What they counted after their last sample is lost. */
  readonly restarts: number;
  /** The longest time without samples in the middle of a series; 0 if there is no gap. */
  readonly longestGap: Ms;
  /** Metrics of the system that were not there. */
  readonly missing: readonly string[];
  readonly histograms: readonly HistogramSummary[];
  /** How often a member found a leader after it had lost one: the highest count of any member. */
  readonly leaderChanges?: number;
  readonly probes?: {
    readonly failed: Between;
    /** Of all containers together. */
    readonly observedTime: Ms;
    /** The mean time between them, if the settings of today do not explain it. Then nothing is decided. */
    readonly otherInterval?: Ms;
  };
  readonly targets: readonly string[];
  readonly decision: Decision;
  /** The values to change; none unless the decision says so. */
  readonly changes: Values;
  /** One has no changes: the settings of today. */
  readonly options: readonly PrometheusOption[];
}

export interface HistogramSummary {
  readonly name: string;
  /** What it counts, as in "disk writes". */
  readonly what: string;
  readonly count: Between;
  /** The median of the slowest series. `most` is null beyond the last bucket. */
  readonly typical: Between<Ms | null>;
  readonly longest: Between<Ms | null>;
  /** So many changes of the leader came within a step of one that took longer than `over`. */
  readonly nearLeaderChanges?: { readonly count: number; readonly over: Ms };
}

export interface PrometheusOption extends OfferedValues {
  /** By the name of the histogram: how many took longer than this timeout. */
  readonly longer: Readonly<Record<string, Between>>;
  /** Absent where nothing limits them. */
  readonly mostFalsePositives?: number;
  /** Absent without targets. */
  readonly verdict?: TunedRow['verdict'];
}
