/** The row of a candidate in a result. */
import type { Ms } from '../../base/model.ts';
import { NOTHING } from '../../base/result/values.ts';
import type { Figures, Row } from '../../base/result.ts';
import { type Frequencies, FrequencyTally } from '../../base/stats/frequencies.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import type { IncidenceStep, TimesByOutcome } from '../../base/stats/survival.ts';
import { HOUR, wholeMicroseconds } from '../../base/util/units.ts';
import { type Crashes, curveIn, type Events } from './aggregation/events.ts';
import type { Evidence } from './aggregation/evidence.ts';
import type { ClusterEvidence } from './cluster.ts';
import type { ReplayedFigures } from './metric.ts';
import { detectorMetrics } from './metrics.ts';

type PlainRow = Omit<Row, 'figures' | 'detectionTimes'>;
type RowName = Pick<Row, 'label' | 'detector' | 'title' | 'params' | 'modelOf'>;

/** Without its figures, which come from other sources if it stands for several scenarios. */
export function plainRow(
  { label, detector, title, params, modelOf }: RowName,
  evidence: Evidence,
  phases: Row['phases'] = [],
): PlainRow {
  const { crashes, columns, cluster, persistent, longestPersistent } = evidence;
  return {
    label,
    detector,
    title,
    params,
    phases,
    metrics: metricsOf(evidence, detectorMetrics),
    detection: visibleSteps(curveIn(crashes)),
    crashes: crashes.count,
    views: crashes.views,
    ...(columns && { trials: columns.own }),
    ...(persistent.count > 0 && {
      persistent: { ...persistent, longest: wholeMicroseconds(longestPersistent) },
    }),
    ...(cluster && { traffic: trafficOf(cluster) }),
    ...(cluster && cluster.failovers.length > 0 && { failovers: cluster.failovers }),
    ...(modelOf !== undefined && { modelOf }),
  };
}

/** Of a setting that was tried on a recording. Metrics that a recording cannot provide have no value. */
export function recordedRow({ label, detector, title, params }: RowName, setting: ReplayedFigures): Row {
  const metrics = detectorMetrics.map(({ id, metric, aggregate }) => [
    id,
    metric.replayed?.(setting, aggregate) ?? NOTHING,
  ]);
  return withFigures({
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

/** @param crashes (default: a replay, which has a crash at every instant) */
export function withFigures(row: PlainRow, crashes?: Crashes, outages?: Events): Row {
  if (!crashes) return { ...row, figures: figuresOf(undefined, row) };
  const writes = writesOf(row, outages);
  return {
    ...row,
    figures: { ...figuresOf(crashes, row), ...(writes && { writes }) },
    detectionTimes: inMicroseconds(crashes.times),
  };
}

function writesOf({ metrics }: PlainRow, outages: Events | undefined): Figures['writes'] {
  const { n: faults } = metrics['write_outages'] ?? {};
  if (!outages || faults === undefined) return undefined;
  const [ended, unended] = [outages.times.detected, outages.times.censored].map(({ times, counts }) =>
    times.flatMap((time, i) => Array.from({ length: counts[i]! }, () => wholeMicroseconds(time))),
  ) as [Ms[], Ms[]];
  return { failed: [...ended, ...unended], unended, faults, lost: metrics['writes_lost']?.value ?? null };
}

function figuresOf(crashes: Crashes | undefined, { metrics, phases, ...row }: PlainRow): Figures {
  const given = (id: string): number | null => metrics[id]?.value ?? null;
  const timeOf = (id: string): Ms | null => microseconds(given(id));
  const countOf = (id: string): number => given(id) ?? 0;
  const traffic = given('bytes_sent');
  const same = figuresIn(metrics);
  const longest = microseconds(crashes?.times.detected.times.at(-1) ?? null);
  // if few crashes were noticed, a suspicion from before is no detection
  const slowest = same.typical === null && longest === 0 ? null : longest;
  const { count = 0, outlived = 0, noticed = 0 } = crashes ?? {};
  // in a cluster, somebody should have watched every node
  const isCluster = row.traffic !== undefined;
  const expected = !isCluster ? outlived : count + countOf('crashes_unobserved');
  return {
    ...same,
    crashes: expected,
    p99: timeOf('detection_time_p99'),
    slowest: crashes ? slowest : timeOf('detection_time_p99'),
    unnoticed: expected - noticed,
    ...(isCluster && {
      cluster: {
        knownToAll: timeOf('full_detection_p50'),
        // a model sends no messages of the product
        traffic: row.modelOf === undefined ? traffic : null,
      },
    }),
    phases: phases.flatMap(({ phase, metrics: { detection_time_p50: median } }) =>
      median?.n ? [{ phase, typical: microseconds(median.value) }] : [],
    ),
  };
}

/** All that headlines, choices and charts take from metrics as they are. */
export function figuresIn(
  metrics: Row['metrics'],
): Pick<
  Figures,
  'typical' | 'mean' | 'falsePositives' | 'suspectedWhileCut' | 'excused' | 'observedTime' | 'perHour'
> {
  const { value = null, low = null, high = null } = metrics['false_positive_rate'] ?? {};
  return {
    typical: microseconds(metrics['detection_time_p50']?.value ?? null),
    mean: microseconds(metrics['detection_time_mean']?.value ?? null),
    falsePositives: metrics['false_positives']?.value ?? 0,
    suspectedWhileCut: metrics['false_positives_partition']?.value ?? 0,
    excused: metrics['excused_suspicions']?.value ?? 0,
    observedTime: wholeMicroseconds((metrics['observed_time']?.value ?? 0) * HOUR),
    perHour: { value, low, high },
  };
}

/** With more times, a result has so many binary digits of each: they are wrong by at most 0.05 %. */
const MOST_TIMES = 1000;
const DIGITS = 11;

function inMicroseconds({ detected, missed, censored }: TimesByOutcome): TimesByOutcome {
  return { detected: shorter(detected), missed: shorter(missed), censored: shorter(censored) };
}

function shorter(given: Frequencies): Frequencies {
  const tally = new FrequencyTally(MOST_TIMES, DIGITS);
  if (given.rounded) {
    tally.join(given);
    return tally.parts;
  }
  given.times.forEach((time, i) => void tally.add(wholeMicroseconds(time), given.counts[i]));
  return tally.parts;
}

function microseconds(time: Ms | null): Ms | null {
  return time === null ? null : wholeMicroseconds(time);
}

/** Nobody sees smaller steps in a chart, and there may be thousands. */
const SMALLEST_STEP = 1e-3;

function visibleSteps(curve: readonly IncidenceStep[]): Row['detection'] {
  let shown = 0;
  return curve.flatMap(({ time, detected }, i) => {
    if (i < curve.length - 1 && detected - shown < SMALLEST_STEP - 1e-9) return [];
    shown = detected;
    return [{ time, detected }];
  });
}

function trafficOf({ traffic, upSeconds }: ClusterEvidence): Required<Row>['traffic'] {
  const rates = Object.entries(traffic).map(([kind, { messages, bytes }]) => [
    kind,
    { messages: messages / upSeconds, bytes: bytes / upSeconds },
  ]);
  return Object.fromEntries(rates);
}

export function metricsOf(evidence: Evidence, metrics: typeof detectorMetrics): Row['metrics'] {
  return Object.fromEntries(metrics.map((metric) => [metric.id, metric.compute(evidence)]));
}

/** A detector that threw gets no figures: those up to then would describe only a part of the run. */
export function brokenRow({ label, detector, title, params }: RowName, error: string): Row {
  const none: Estimate = { ...NOTHING, note: 'the detector threw an error' };
  return withFigures({
    label,
    detector,
    title,
    params,
    error,
    metrics: Object.fromEntries(detectorMetrics.map(({ id }) => [id, none])),
    detection: [],
    crashes: 0,
    views: 0,
    phases: [],
  });
}
