/** What a row of the table of metrics can say, and what follows from it: figures in results, thresholds and targets. */
import type { Aggregate, LimitedMetric, Ms, Threshold } from '../../base/model.ts';
import type { MetricInfo, PersistentSuspicions } from '../../base/result.ts';
import type { Bounds, Estimate } from '../../base/stats/intervals.ts';
import type { Events } from './aggregation/events.ts';
import type { Evidence } from './aggregation/evidence.ts';
import type { TimedEvents } from './checks/censored.ts';
import type { WhyUnmeasured } from './checks/unmeasured.ts';
import type { ThresholdEstimate } from './checks/verdict.ts';

/** A row of the table. Everything below `compute` is optional. Metrics of a whole scenario are in `overhead.ts`. */
export interface Metric extends Omit<MetricInfo, 'scope'> {
  /**
   * An estimate without an interval is exact for this run, such as a count.
   * @param aggregate only for a metric with `aggregates`
   */
  compute(evidence: Evidence, aggregate?: Aggregate): Estimate;
  /** For a metric with a value for each event, such as a crash: the figures that results show. A threshold may use any quantile. */
  readonly aggregates?: Readonly<Partial<Record<AggregateId, ShownAggregate>>>;
  /** Why it has no interval although it depends on chance. Its estimates say so. */
  readonly unbounded?: string;
  /** Also computed for each scored phase. */
  readonly perPhase?: true;
  /** How two results are compared. (default: by their intervals, and inconclusive without any; `false`: not at all) */
  readonly compare?: PairedComparison | false;
  /** Measures it for a threshold. (default: `compute`, with its 95 % interval scaled to the confidence of the threshold) */
  forThreshold?(evidence: Evidence, threshold: MeasuredThreshold): ThresholdEstimate;
  /** For a time that a restart or the end of a trial can censor. */
  readonly timed?: { readonly words: TimedEvents; eventsIn(evidence: Evidence): Events };
  /** It is computed from observed crashes, so a threshold fails if none of the planned crashes could be observed. */
  readonly ofCrashes?: true;
  /** Which kinds of run never measure it. (default: all measure it) */
  readonly whyUnmeasured?: WhyUnmeasured;
  /** It describes writes. A threshold of a configuration applies only to systems that accept them. */
  readonly ofWrites?: true;
  /** It describes what only some subjects have. For the others, a threshold of a configuration has nothing to judge. */
  readonly ofSomeSubjects?: true;
  /** It is only measured for whole trials, so a threshold with the tag `phase` fails. */
  readonly wholeTrials?: true;
  /** Why a run that should have measured it has no value, and the remedy. (default: it had nothing to judge) */
  readonly whyMissing?: string;
  /** Another name that thresholds accept. */
  readonly alias?: string;
  /** The smallest sample with which a perfect detector keeps a threshold. (default: any) */
  needs?(threshold: Threshold): RequiredSample;
  /** The events that explain why a threshold failed. (default: none do) */
  readonly explainedBy?: 'false positives' | 'time in suspicion' | 'slow detections' | 'missed' | 'censored';
  /** Thresholds may have the tag `cause`. */
  readonly hasCause?: true;
  /** Measures it on a recorded trace, for `tune --target` too. (default: a trace cannot provide it) */
  replayed?(setting: ReplayedFigures, aggregate?: Aggregate): Estimate;
  /** The same for a threshold or target. (default: `replayed`) */
  replayedForThreshold?(setting: ReplayedFigures, threshold: MeasuredThreshold): ThresholdEstimate;
  /** Why a trace cannot provide it. */
  readonly notReplayed?: string;
}

export type AggregateId = 'mean' | `p${number}`;

interface ShownAggregate extends Pick<Metric, 'perPhase' | 'compare'> {
  /** (default: that of the metric, which must go on from “Median …”) */
  readonly definition?: string;
}

/**
 * What a comparison takes from the trials of both sides: their detection times, undetected crashes, or amounts per observed time.
 * Sizes do not depend on chance, so a single figure of each side is enough.
 */
export type PairedComparison =
  | 'detection times'
  | 'undetected crashes'
  | 'false positives'
  | 'time in suspicion'
  | 'sizes';

export type MeasuredThreshold = Pick<Threshold, 'aggregate' | 'confidence'> &
  Partial<Pick<Threshold, 'tags'>>;

interface RequiredSample {
  readonly of: keyof PlannedSample;
  /** Absent for a count: it needs no minimum, but always passes if there is nothing to count. */
  readonly least?: number;
}

/** What the trials of a scenario will provide, according to their plans. */
export interface PlannedSample {
  /** Time in which a suspicion would be a false positive, over all pairs. */
  readonly observedTime: Ms;
  /** Crashes that at least one observer can notice. */
  readonly crashes: number;
  /** Crashes of nodes that restart. */
  readonly restarts: number;
  readonly partitions: number;
  /** Pauses and stalls of nodes, and times when the host is busy. */
  readonly stalls: number;
  /** Independent blocks of time, which show how events cluster. */
  readonly blocks: number;
}

/** What the replay of a recorded trace measures of a setting. */
export interface ReplayedFigures {
  readonly falsePositives: number;
  /** Per hour and pair. The interval takes clustering into account. */
  readonly rate: Estimate;
  /** Live time; without false positives, only the time in which the peer was trusted. */
  readonly observedTime: Ms;
  /** Number of false positives that carry as much information as one independent event; null: too little data. */
  readonly clustering: number | null;
  /** Share of live time in which the peer was trusted. */
  readonly accuracy: number;
  /** Mean; null without any. */
  readonly falsePositiveDuration: Ms | null;
  /** Absent without any, and for points of a curve, which does not look for them. */
  readonly persistent?: PersistentSuspicions;
  /** Only for settings that were replayed with intervals. */
  readonly bounds?: {
    readonly accuracy: Bounds;
    readonly falsePositiveDuration: Bounds;
    /** How many times the longest silence fits into the scored time: so often, another one could have come. */
    readonly chances: number;
  };
  /** Of virtual crashes at every instant of the scored time. */
  readonly detection: ReplayedDetection;
}

export interface ReplayedDetection {
  readonly mean: Ms | null;
  readonly p50: Ms | null;
  readonly p90: Ms | null;
  readonly p99: Ms | null;
  /** Other quantiles, if a target needs them. */
  readonly [quantile: `p${number}`]: Ms | null;
  /** Mean for crashes right after a heartbeat was sent, as papers plot it. */
  readonly worst: Ms | null;
  /** Only for settings that were replayed with intervals. */
  readonly intervals?: Readonly<Record<string, Bounds>>;
}

/** A figure that every candidate has in a result: a metric, or one of its aggregates. */
export interface DetectorMetric extends MetricInfo, Pick<Metric, 'perPhase' | 'compare'> {
  readonly scope: 'detector';
  /** The row that it comes from. */
  readonly metric: Metric;
  readonly aggregate?: Aggregate;
  compute(evidence: Evidence): Estimate;
}

export function figuresOf(metric: Metric): DetectorMetric[] {
  const { id, label, unit, better, definition, perPhase, compare } = metric;
  const shared = { unit, better, scope: 'detector', metric } as const;
  if (!metric.aggregates) {
    const compute = (evidence: Evidence): Estimate => measured(metric, evidence);
    const own = { ...(perPhase && { perPhase }), ...(compare !== undefined && { compare }) };
    return [{ ...shared, id, label, definition, ...own, compute }];
  }
  return Object.entries(metric.aggregates).map(([name, shown]) => {
    const aggregate = aggregateOf(name as AggregateId);
    return {
      ...shared,
      id: `${id}_${name}`,
      label: `${label}, ${name}`,
      definition: `${titleOf(aggregate)} ${definition[0]!.toLowerCase()}${definition.slice(1)}`,
      ...(perPhase && { perPhase }),
      ...(compare !== undefined && { compare }),
      ...shown,
      aggregate,
      compute: (evidence) => measured(metric, evidence, aggregate),
    };
  });
}

function measured({ unbounded, compute }: Metric, evidence: Evidence, aggregate?: Aggregate): Estimate {
  const estimate = compute(evidence, aggregate);
  return unbounded === undefined || estimate.value === null
    ? estimate
    : { ...estimate, note: `no CI: ${unbounded}` };
}

/** What the scenario schema and the reference say about thresholds on this metric. */
export function limitedMetric({
  definition,
  unit,
  better,
  aggregates = {},
  hasCause,
}: Metric): LimitedMetric {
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

/** `mean`, `p99` or `p99.9`, as in the names of figures. */
export function aggregateId(aggregate: Aggregate): AggregateId {
  return aggregate === 'avg' ? 'mean' : `p${Number((100 * aggregate.quantile).toPrecision(12))}`;
}

function aggregateOf(name: AggregateId): Aggregate {
  return name === 'mean' ? 'avg' : { quantile: Number(`${name.slice(1)}e-2`) };
}

function titleOf(aggregate: Aggregate): string {
  if (aggregate === 'avg') return 'Mean';
  return aggregate.quantile === 0.5 ? 'Median' : `${aggregateId(aggregate).slice(1)}th percentile of the`;
}
