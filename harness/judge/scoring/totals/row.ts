/** Builds a candidate's row in a result from its evidence. */

import type { Ms } from '../../../base/model/cluster.ts';
import type { Figures, Row } from '../../../base/result/row.ts';
import { EMPTY_ESTIMATE } from '../../../base/result/values.ts';
import { type DurationFrequencyTable, FrequencyTally } from '../../../base/stats/frequencies.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import type { DetectionCurveStep, DetectionTimesByOutcome } from '../../../base/stats/survival.ts';
import { HOUR, roundToMicroseconds } from '../../../base/util/units.ts';
import {
  type CrashDetectionStats,
  type EventDetectionStats,
  getDetectionCurve,
} from '../aggregation/events.ts';
import { type Evidence, selectTimedCrashes } from '../aggregation/evidence.ts';
import { listBlockMeans } from '../assumed-crashes/estimate.ts';
import { selectAnyClient, summarizeWriteDowntimes } from '../programs/failovers.ts';
import { summarizeElections } from '../programs/leadership/evidence.ts';
import type { ClusterEvidence } from './cluster.ts';
import type { TraceReplayMeasurements } from './metric.ts';
import { perCandidateMetrics } from './metrics.ts';

type RowWithoutFigures = Omit<Row, 'figures' | 'detectionTimes'>;
type RowName = Pick<Row, 'label' | 'detector' | 'title' | 'params' | 'modelOf' | 'interval'>;

/**
 * Builds a result row with all its metrics, but without the summary values that headlines and charts use
 * (`figures`). Those are added separately, because a row that pools several scenarios computes them
 * differently.
 */
export function buildRowWithoutFigures(
  { label, detector, title, params, modelOf, interval }: RowName,
  evidence: Evidence,
  phases: Row['phases'] = [],
): RowWithoutFigures {
  const { crashes, columns, cluster, persistent, longestPersistent, assumedCrashes } = evidence;
  return {
    label,
    detector,
    title,
    params,
    phases,
    metrics: computeRowMetrics(evidence, perCandidateMetrics),
    detection: keepVisibleSteps(getDetectionCurve(selectTimedCrashes(evidence))),
    crashes: crashes.count,
    views: crashes.views,
    ...(columns && {
      trials: { ...columns.own, ...(assumedCrashes && { assumedDetection: listBlockMeans(assumedCrashes) }) },
    }),
    ...(persistent.count > 0 && {
      persistent: { ...persistent, longest: roundToMicroseconds(longestPersistent) },
    }),
    ...(cluster && { traffic: computeTrafficRates(cluster) }),
    ...(cluster && cluster.failovers.length > 0 && { failovers: cluster.failovers }),
    ...(cluster?.losses?.length && { losses: cluster.losses }),
    ...(cluster?.leadership && { leadership: summarizeElections(cluster.leadership) }),
    ...(modelOf !== undefined && { modelOf }),
    ...(interval !== undefined && { interval }),
  };
}

/**
 * Builds the row of a configuration that was replayed on a trace. Metrics that a trace cannot provide have no
 * value.
 */
export function buildTraceReplayRow(
  { label, detector, title, params }: RowName,
  replay: TraceReplayMeasurements,
): Row {
  const metrics = perCandidateMetrics.map(({ id, metric, aggregate }) => [
    id,
    metric.replayed?.(replay, aggregate) ?? EMPTY_ESTIMATE,
  ]);
  return addFiguresToRow({
    label,
    detector,
    title,
    params,
    metrics: Object.fromEntries(metrics),
    detection: [],
    crashes: 0,
    views: 0,
    phases: [],
  });
}

/**
 * Completes a result row with its detection times, and with the summary values that headlines and charts use.
 * @param crashes omit for a replayed trace, which has no individual crashes
 * @param timed the crashes that give `detection_time`
 */
export function addFiguresToRow(
  row: RowWithoutFigures,
  crashes?: CrashDetectionStats,
  outages?: EventDetectionStats,
  timed: EventDetectionStats | undefined = crashes,
): Row {
  if (!timed) return { ...row, figures: computeFigures(undefined, undefined, row) };
  const writes = summarizeWrites(row, outages);
  return {
    ...row,
    figures: { ...computeFigures(crashes, timed, row), ...(writes && { writes }) },
    detectionTimes: roundTimesForStorage(timed.times),
  };
}

function summarizeWrites(
  { metrics, failovers = [] }: RowWithoutFigures,
  outages: EventDetectionStats | undefined,
): Figures['writes'] {
  const { n: faults } = metrics['write_outages'] ?? {};
  if (!outages || faults === undefined) return undefined;
  const ended = expandFrequencies(outages.times.detected);
  const unended = expandFrequencies(outages.times.censored);
  const anyClient = summarizeWriteDowntimes(failovers, selectAnyClient);
  return {
    failed: [...ended, ...unended],
    unended,
    faults,
    lost: metrics['writes_lost']?.value ?? null,
    ...(anyClient && { anyClient }),
  };
}

/** Lists each duration of a frequency table as often as it occurred, rounded to whole microseconds. */
function expandFrequencies({ times, counts }: DurationFrequencyTable): Ms[] {
  return times.flatMap((time, i) => Array.from({ length: counts[i]! }, () => roundToMicroseconds(time)));
}

function computeFigures(
  crashes: CrashDetectionStats | undefined,
  timed: EventDetectionStats | undefined,
  { metrics, phases, ...row }: RowWithoutFigures,
): Figures {
  const getValue = (id: string): number | null => metrics[id]?.value ?? null;
  const getTime = (id: string): Ms | null => roundNullableTime(getValue(id));
  const getCount = (id: string): number => getValue(id) ?? 0;
  const traffic = getValue('bytes_sent');
  const metricFigures = extractFiguresFromMetrics(metrics);
  const longest = roundNullableTime(timed?.times.detected.times.at(-1) ?? null);
  // A detection time of 0 means that the peer was already suspected when it crashed. If that is the longest
  // time, and too few crashes were detected for a median, report no longest detection time.
  const slowest = metricFigures.typical === null && longest === 0 ? null : longest;
  const { count = 0, outlived = 0, noticed = 0, completed = 0, overCeiling = 0 } = crashes ?? {};
  // With a protocol or a real system, every node should be monitored by another node. A crash that no node
  // observed therefore counts as undetected.
  const isCluster = row.traffic !== undefined;
  const expected = !isCluster ? outlived : count + getCount('crashes_unobserved');
  return {
    ...metricFigures,
    crashes: expected,
    p99: getTime('detection_time_p99'),
    slowest: crashes ? slowest : getTime('detection_time_p99'),
    unnoticed: expected - noticed,
    ...(completed > 0 && { completed }),
    ...(overCeiling > 0 && { exceedsCeiling: true }),
    ...(isCluster && {
      cluster: {
        knownToAll: getTime('full_detection_p50'),
        // A model does not send the real system's messages, so its traffic is unknown.
        traffic: row.modelOf === undefined ? traffic : null,
      },
    }),
    phases: phases.flatMap(({ phase, metrics: { detection_time_p50: median } }) =>
      median?.n ? [{ phase, typical: roundNullableTime(median.value) }] : [],
    ),
  };
}

/**
 * Extracts the headline estimates that come directly from a row's metrics. Headlines, charts and the choice
 * of a winner use them.
 */
export function extractFiguresFromMetrics(
  metrics: Row['metrics'],
): Pick<
  Figures,
  'typical' | 'mean' | 'falsePositives' | 'suspectedWhileCut' | 'excused' | 'observedTime' | 'perHour'
> {
  const { value = null, low = null, high = null } = metrics['false_positive_rate'] ?? {};
  return {
    typical: roundNullableTime(metrics['detection_time_p50']?.value ?? null),
    mean: roundNullableTime(metrics['detection_time_mean']?.value ?? null),
    falsePositives: metrics['false_positives']?.value ?? 0,
    suspectedWhileCut: metrics['false_positives_partition']?.value ?? 0,
    excused: metrics['excused_suspicions']?.value ?? 0,
    observedTime: roundToMicroseconds((metrics['observed_time']?.value ?? 0) * HOUR),
    perHour: { value, low, high },
  };
}

/**
 * If a row has more distinct detection times than this, they are rounded to 11 significant bits. The relative
 * error is at most 0.05%.
 */
const MAX_UNROUNDED_STORED_TIMES = 1000;
const STORED_SIGNIFICANT_BITS = 11;

function roundTimesForStorage({
  detected,
  missed,
  censored,
}: DetectionTimesByOutcome): DetectionTimesByOutcome {
  return {
    detected: roundTableForStorage(detected),
    missed: roundTableForStorage(missed),
    censored: roundTableForStorage(censored),
  };
}

function roundTableForStorage(table: DurationFrequencyTable): DurationFrequencyTable {
  const tally = new FrequencyTally(MAX_UNROUNDED_STORED_TIMES, STORED_SIGNIFICANT_BITS);
  tally.join(table.rounded ? table : { times: table.times.map(roundToMicroseconds), counts: table.counts });
  return tally.parts;
}

function roundNullableTime(time: Ms | null): Ms | null {
  return time === null ? null : roundToMicroseconds(time);
}

/**
 * Steps of the detection curve below this fraction are dropped. They would be invisible in a chart, and there
 * can be thousands of them.
 */
const MIN_VISIBLE_STEP_FRACTION = 1e-3;

function keepVisibleSteps(curve: readonly DetectionCurveStep[]): Row['detection'] {
  let shown = 0;
  return curve.flatMap(({ time, detected }, i) => {
    if (i < curve.length - 1 && detected - shown < MIN_VISIBLE_STEP_FRACTION - 1e-9) return [];
    shown = detected;
    return [{ time, detected }];
  });
}

function computeTrafficRates({ traffic, upSeconds, perTrial }: ClusterEvidence): Required<Row>['traffic'] {
  // The kinds of a real system's messages are unknown.
  if (perTrial) return {};
  const rates = Object.entries(traffic).map(([kind, { messages, bytes }]) => [
    kind,
    { messages: messages / upSeconds, bytes: bytes / upSeconds },
  ]);
  return Object.fromEntries(rates);
}

export function computeRowMetrics(evidence: Evidence, metrics: typeof perCandidateMetrics): Row['metrics'] {
  return Object.fromEntries(metrics.map((metric) => [metric.id, metric.compute(evidence)]));
}

/**
 * Builds the row of a detector that threw an error. The row has no values, because the data up to the error
 * would describe only part of the run.
 */
export function buildDetectorErrorRow({ label, detector, title, params }: RowName, error: string): Row {
  const none: Estimate = { ...EMPTY_ESTIMATE, note: 'the detector threw an error' };
  return addFiguresToRow({
    label,
    detector,
    title,
    params,
    error,
    metrics: Object.fromEntries(perCandidateMetrics.map(({ id }) => [id, none])),
    detection: [],
    crashes: 0,
    views: 0,
    phases: [],
  });
}
