/** The result of `flatline tune --prometheus`. docs/json.md documents the format. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type {
  KeepOrChangeDecision,
  SettingsAnalysisResult,
  SettingValuesWithFailoverTime,
  TuneResultRow,
} from '../../../judge/tuning/result.ts';

export const PROMETHEUS_RESULT_SCHEMA = 'flatline-prometheus/1';

/** Guaranteed lower and upper bounds on a value, as opposed to a confidence interval. */
export interface GuaranteedBounds<Most = number> {
  readonly least: number;
  readonly most: Most;
}

export interface PrometheusResult
  extends Pick<
    SettingsAnalysisResult,
    'flatline' | 'system' | 'title' | 'today' | 'interval' | 'settingsFile'
  > {
  readonly schema: typeof PROMETHEUS_RESULT_SCHEMA;
  /** The Prometheus URL without credentials, or the path of the file that was read. */
  readonly source: string;
  /**
   * The time range of the samples. Absent for a single sample, whose counts go back to the start of each
   * process.
   */
  readonly period?: { readonly from: number; readonly length: Ms; readonly step: Ms };
  /** The number of process restarts. Whatever a process counted after its last sample is lost. */
  readonly restarts: number;
  /** The longest time without samples in the middle of a series, or 0 if no samples are missing. */
  readonly longestGap: Ms;
  /** The names of the system's metrics that were not found. */
  readonly missing: readonly string[];
  readonly histograms: readonly HistogramSummary[];
  /**
   * The number of times that a node found a new leader after losing its leader, on the node with the highest
   * count.
   */
  readonly leaderChanges?: number;
  readonly probes?: {
    readonly failed: GuaranteedBounds;
    /** The observed time, summed over all containers. */
    readonly observedTime: Ms;
    /**
     * The measured mean time between probes. Only set if it contradicts the current settings, in which case
     * no decision is made.
     */
    readonly otherInterval?: Ms;
  };
  readonly targets: readonly string[];
  readonly decision: KeepOrChangeDecision;
  /** The settings to change, with their new values. Empty unless the decision is `change`. */
  readonly changes: SettingValues;
  /** The evaluated options. The option without changes is the current configuration. */
  readonly options: readonly PrometheusEvaluatedConfiguration[];
}

export interface HistogramSummary {
  readonly name: string;
  /** What the histogram measures, as in "disk writes". */
  readonly what: string;
  readonly count: GuaranteedBounds;
  /**
   * Bounds on the median of the slowest series. `most` is null if the median may lie beyond the last bucket.
   */
  readonly typical: GuaranteedBounds<Ms | null>;
  readonly longest: GuaranteedBounds<Ms | null>;
  /** The number of leader changes within one sampling step of an observation that took longer than `over`. */
  readonly nearLeaderChanges?: { readonly count: number; readonly over: Ms };
}

export interface PrometheusEvaluatedConfiguration extends SettingValuesWithFailoverTime {
  /** For each histogram, by name, the number of observations that took longer than this option's timeout. */
  readonly longer: Readonly<Record<string, GuaranteedBounds>>;
  /** An upper bound on the number of false positives. Absent if the metrics do not give a bound. */
  readonly mostFalsePositives?: number;
  /** The combined verdict on all targets. Absent if there are no targets. */
  readonly verdict?: TuneResultRow['verdict'];
}
