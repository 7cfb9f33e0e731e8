/**
 * The shape of a metric definition, and the functions that derive result columns, thresholds and targets from
 * a definition.
 */

import type { Threshold, ThresholdAggregate, ThresholdMetricInfo } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { WorstLinkGroup } from '../../../base/result/curves.ts';
import type { PersistentSuspicions } from '../../../base/result/row.ts';
import type { MetricInfo } from '../../../base/result.ts';
import type { ConfidenceBounds, Estimate } from '../../../base/stats/intervals.ts';
import type { EventDetectionStats } from '../aggregation/events.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import type { CensoredEventWording } from '../checks/censored.ts';
import type { MetricPrecondition } from '../checks/unmeasured.ts';
import type { ThresholdEstimate } from '../checks/verdict.ts';

/**
 * The definition of a metric that has one value per candidate. Every field after `compute` is optional.
 * Metrics of a whole scenario are in `overhead/overhead.ts`.
 */
export interface MetricDefinition extends Omit<MetricInfo, 'scope'> {
  /**
   * The change of a detector's timeout that can break a threshold on the metric. If age changes the timeout in
   * that way, the threshold is judged again for an old detector. With `false`, it never is.
   */
  readonly worseIfTimeout: 'longer' | 'shorter' | false;
  /**
   * Computes the metric from a candidate's evidence. An estimate without a CI, such as a count, is exact for
   * this run.
   * @param aggregate given only if the metric has `aggregates`
   */
  compute(evidence: Evidence, aggregate?: ThresholdAggregate): Estimate;
  /**
   * For a metric with one value per event, such as detection time: the statistics that results show, such as
   * the mean, p50 and p99. A threshold may use any other quantile too.
   */
  readonly aggregates?: Readonly<Partial<Record<AggregateId, ShownAggregate>>>;
  /**
   * The reason why the metric has no confidence interval, although its value varies by chance. Each estimate
   * of the metric carries this text as a note.
   */
  readonly unbounded?: string;
  /** Set if the metric is also computed for each scored phase. */
  readonly perPhase?: true;
  /**
   * How `compare` tests this metric between two results, or `false` to skip it. By default, the CIs are
   * compared, and the verdict is inconclusive without them.
   */
  readonly compare?: MetricComparisonKind | false;
  /**
   * What changes the metric although the subject is the same. If the sides differ in it, `compare` withholds its
   * verdict, also for the metrics whose IDs start with this one.
   */
  readonly dependsOn?: readonly MetricCondition[];
  /**
   * Measures the metric for a threshold. Defaults to `compute`, with its 95% CI scaled to the threshold's
   * confidence level.
   */
  forThreshold?(evidence: Evidence, threshold: ThresholdMeasurementOptions): ThresholdEstimate;
  /**
   * Set if the metric is a waiting time, such as detection time, that a restart or the end of a trial can cut
   * short. `eventsIn` returns the measured times, and `words` describes them in messages.
   */
  readonly timed?: {
    readonly words: CensoredEventWording;
    eventsIn(evidence: Evidence): EventDetectionStats;
  };
  /**
   * Set if the metric is computed from observed crashes. A threshold on it fails if none of the planned
   * crashes could be observed.
   */
  readonly ofCrashes?: true;
  /** Explains which kinds of run never measure the metric. Absent if every run measures it. */
  readonly whyUnmeasured?: MetricPrecondition;
  /**
   * Set if the metric describes writes. A threshold from the config file then applies only to systems that
   * accept writes.
   */
  readonly ofWrites?: true;
  /** Set if a count is a maximum over the trials, and not their sum. */
  readonly isPeak?: true;
  /** Set if the metric is measured only over whole trials, so a threshold with a `phase` tag fails. */
  readonly wholeTrials?: true;
  /**
   * The explanation and remedy to show if a run should have measured the metric but has no value. The default
   * says that the run had nothing to check.
   */
  readonly whyMissing?: string;
  /** An alternative metric name that thresholds accept. */
  readonly alias?: string;
  /**
   * Returns how much data a run needs before even a perfect detector could pass a threshold on this metric,
   * such as 29 crashes for a p90. If absent, any amount is enough.
   */
  needs?(threshold: Threshold): RequiredSample;
  /**
   * The kind of event to analyse for the likely cause when a threshold on this metric fails. If absent, no
   * cause is given.
   */
  readonly explainedBy?: 'false positives' | 'time in suspicion' | 'slow detections' | 'missed' | 'censored';
  /** Set if a threshold on this metric may filter by the `cause` tag. */
  readonly hasCause?: true;
  /**
   * Computes the metric from a trace replay, which `tune --target` also uses. Absent if a trace cannot
   * provide the metric.
   */
  replayed?(replay: TraceReplayMeasurements, aggregate?: ThresholdAggregate): Estimate;
  /** Computes the metric from a trace replay for a threshold or a target. Defaults to `replayed`. */
  replayedForThreshold?(
    replay: TraceReplayMeasurements,
    threshold: ThresholdMeasurementOptions,
  ): ThresholdEstimate;
  /** The reason why a trace replay cannot provide this metric. */
  readonly notReplayed?: string;
}

/** The name of an aggregate as it appears in metric IDs, such as `mean` or `p99`. */
export type AggregateId = 'mean' | `p${number}`;

interface ShownAggregate extends Pick<MetricDefinition, 'perPhase' | 'compare'> {
  /**
   * The definition of this statistic, such as of `detection_time_p50`. The default is the metric's definition
   * with a prefix such as "Median", so that definition must read well after the prefix.
   */
  readonly definition?: string;
}

/**
 * The kind of data that `compare` tests to decide whether a metric differs between two results. `sizes`
 * covers traffic and memory, which are treated as exact, so one value from each result is enough.
 */
export type MetricComparisonKind =
  | 'detection times'
  | 'undetected crashes'
  | 'false positives'
  | 'time in suspicion'
  | 'elections'
  | 'pauses'
  | 'sizes';

export type MetricCondition =
  /** The scenario's key `truth`. */
  | 'truth'
  | 'trial length'
  /** An unscored last phase, which only a metric of whole trials includes. */
  | 'settling phase'
  /** Only a live run measures it unasked. */
  | 'cluster';

/** The fields of a threshold that affect how its metric is measured. */
export type ThresholdMeasurementOptions = Pick<Threshold, 'aggregate' | 'confidence' | 'rateUnit'> &
  Partial<Pick<Threshold, 'tags' | 'value'>>;

interface RequiredSample {
  readonly of: keyof PlannedSampleSizes;
  /**
   * The minimum sample size. Absent for a threshold on a count, which needs no minimum. Such a threshold
   * always passes if the scenario has nothing to count.
   */
  readonly least?: number;
}

/** The amount of data that a scenario's trials will provide, according to their plans. */
export interface PlannedSampleSizes {
  /** The time in which a suspicion would be a false positive, summed over all pairs. */
  readonly observedTime: Ms;
  /** The number of crashes that at least one observer can detect. */
  readonly crashes: number;
  /** The number of crashes after which the node restarts. */
  readonly restarts: number;
  readonly partitions: number;
  /** The number of node pauses, node stalls and periods in which the host is busy. */
  readonly stalls: number;
  /** The number of independent time blocks, from which the clustering of events is estimated. */
  readonly blocks: number;
}

/** The values measured by replaying a trace with one configuration. */
export interface TraceReplayMeasurements {
  readonly falsePositives: number;
  /** False positives per link-hour. The CI accounts for clustering. */
  readonly rate: Estimate;
  /**
   * The time for which live peers were observed. If there were no false positives, only the time in which the
   * peer was trusted is included.
   */
  readonly observedTime: Ms;
  /**
   * The number of false positives that carry as much information as one independent event, or null if there
   * is too little data.
   */
  readonly clustering: number | null;
  /** The query accuracy: the fraction of observed time in which a live peer was trusted. */
  readonly accuracy: number;
  /** The mean duration of a false positive, or null if there were none. */
  readonly falsePositiveDuration: Ms | null;
  /**
   * The suspicions that outlasted their allowance. Absent if there were none. Also absent for the points of a
   * trade-off curve, whose replays do not look for them.
   */
  readonly persistent?: PersistentSuspicions;
  /** The link with the highest lower bound on its rate. Absent for a single link, and for the points of a curve. */
  readonly worstLinks?: WorstLinkGroup;
  /** Confidence bounds. Present only if the replay was asked to compute CIs. */
  readonly bounds?: {
    readonly accuracy: ConfidenceBounds;
    readonly falsePositiveDuration: ConfidenceBounds;
    /**
     * How many gaps as long as the trace's longest gap would fit into the scored time. Confidence bounds
     * treat this as the number of independent chances for a suspicion.
     */
    readonly chances: number;
  };
  /** The detection times, assuming a crash at every instant of the scored time. */
  readonly detection: ReplayedDetectionTimes;
}

/** The detection times of a trace replay, which assumes a crash at every instant. */
export interface ReplayedDetectionTimes {
  readonly mean: Ms | null;
  readonly p50: Ms | null;
  readonly p90: Ms | null;
  readonly p99: Ms | null;
  /** Any other quantiles of detection time that a target needs, such as `p95`. */
  readonly [quantile: `p${number}`]: Ms | null;
  /**
   * The mean detection time for crashes immediately after a heartbeat was sent, which is the value that
   * papers plot.
   */
  readonly worst: Ms | null;
  /**
   * The CI of each detection-time statistic, by name. Present only if the replay was asked to compute CIs.
   */
  readonly intervals?: Readonly<Record<string, ConfidenceBounds>>;
}

/**
 * A value that results report for every candidate: either a metric, or one aggregate of a metric, such as
 * `detection_time_p99`.
 */
export interface PerCandidateMetric extends MetricInfo, Pick<MetricDefinition, 'perPhase' | 'compare'> {
  readonly scope: 'detector';
  /** The metric definition from which this value is derived. */
  readonly metric: MetricDefinition;
  readonly aggregate?: ThresholdAggregate;
  compute(evidence: Evidence): Estimate;
}

/**
 * Expands a metric definition into the values that results report: one for each aggregate, or the metric
 * itself if it has no aggregates.
 */
export function expandMetricAggregates(metric: MetricDefinition): PerCandidateMetric[] {
  const { id, label, unit, better, definition, perPhase, compare } = metric;
  const shared = { unit, better, scope: 'detector', metric } as const;
  if (!metric.aggregates) {
    const compute = (evidence: Evidence): Estimate => computeWithNote(metric, evidence);
    const optionalFields = { ...(perPhase && { perPhase }), ...(compare !== undefined && { compare }) };
    return [{ ...shared, id, label, definition, ...optionalFields, compute }];
  }
  return Object.entries(metric.aggregates).map(([name, shown]) => {
    const aggregate = parseAggregateId(name as AggregateId);
    return {
      ...shared,
      id: `${id}_${name}`,
      label: `${label}, ${name}`,
      definition: `${formatAggregateTitle(aggregate)} ${definition[0]!.toLowerCase()}${definition.slice(1)}`,
      ...(perPhase && { perPhase }),
      ...(compare !== undefined && { compare }),
      ...shown,
      aggregate,
      compute: (evidence) => computeWithNote(metric, evidence, aggregate),
    };
  });
}

function computeWithNote(
  { unbounded, compute }: MetricDefinition,
  evidence: Evidence,
  aggregate?: ThresholdAggregate,
): Estimate {
  const estimate = compute(evidence, aggregate);
  return unbounded === undefined || estimate.value === null
    ? estimate
    : { ...estimate, note: estimate.note ?? `no CI: ${unbounded}` };
}

/** Returns what the scenario schema and the reference need to know about thresholds on a metric. */
export function describeMetricForThresholds({
  definition,
  unit,
  better,
  aggregates = {},
  hasCause,
}: MetricDefinition): ThresholdMetricInfo {
  const names = Object.keys(aggregates);
  const tag = ' The `cause` tag filters by cause: clean, stall or partition.';
  return {
    definition: hasCause ? `${definition}${tag}` : definition,
    unit,
    better,
    aggregates: [
      ...(names.some((name) => name !== 'mean') ? (['p'] as const) : []),
      ...(names.includes('mean') ? (['avg'] as const) : []),
    ],
  };
}

/** Formats an aggregate as it appears in metric IDs: `mean`, `p99` or `p99.9`. */
export function formatAggregateId(aggregate: ThresholdAggregate): AggregateId {
  return aggregate === 'avg' ? 'mean' : `p${Number((100 * aggregate.quantile).toPrecision(12))}`;
}

function parseAggregateId(name: AggregateId): ThresholdAggregate {
  return name === 'mean' ? 'avg' : { quantile: Number(`${name.slice(1)}e-2`) };
}

function formatAggregateTitle(aggregate: ThresholdAggregate): string {
  if (aggregate === 'avg') return 'Mean';
  return aggregate.quantile === 0.5
    ? 'Median'
    : `${formatAggregateId(aggregate).slice(1)}th percentile of the`;
}
