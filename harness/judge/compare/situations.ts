/**
 * Compares the situations of a project phase by phase. Both sides met the same scripted faults on a calm network,
 * so a rule decides in place of a test. Its slack allows for the phase of a timer, which a harmless edit can move.
 */
import type { MetricUnit } from '../../base/model/checks.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { ComparisonVerdict } from '../../base/result/checks.ts';
import type { Row } from '../../base/result/row.ts';
import { HOUR } from '../../base/util/units.ts';
import { isIdenticalInSimulation, type UnjudgedComparison } from './measures.ts';
import type { MatchedRowPair, ScenarioPair } from './pairs.ts';
import type { ComparisonMargins } from './result.ts';

type Metrics = Row['metrics'];

// The following slacks are judgement calls, tried on probers with random delays and backoff.
/** No smaller change counts, whatever the margin. Steady scenarios measure those. */
const MIN_RELATIVE_CHANGE = 0.15;
/** One more heartbeat of waiting must count. */
const WAIT_SLACK_INTERVALS = 0.6;
/** Two standard deviations of a Poisson count, and one event. */
const COUNT_SLACK = { deviations: 2, events: 1 };
/** About half an interval for each peer in a phase. */
const SUSPECTED_SLACK_FRACTION = 0.005;

/** A figure of which less is better. */
interface SituationFigure {
  readonly metric: string;
  readonly label: string;
  readonly unit: Extract<MetricUnit, 'ms' | 'count'>;
  /** Returns undefined if there was nothing to measure, and infinity for a wait that did not end. */
  read(metrics: Metrics): number | undefined;
  /** Returns the largest rise from these metrics that does not count. */
  getSlack(metrics: Metrics, interval: Ms): number;
}

/** A wait of 0 measures nothing: the peer was suspected before its fault. */
function defineWait(metric: string, label: string): SituationFigure {
  const read = ({ [metric]: estimate }: Metrics): Ms | undefined =>
    estimate?.n && estimate.value !== 0 ? (estimate.value ?? Number.POSITIVE_INFINITY) : undefined;
  return { metric, label, unit: 'ms', read, getSlack: (_, interval) => WAIT_SLACK_INTERVALS * interval };
}

function defineCount(metric: string, label: string): SituationFigure {
  const read = (metrics: Metrics): number => metrics[metric]?.value ?? 0;
  const getSlack = (metrics: Metrics): number =>
    COUNT_SLACK.deviations * Math.sqrt(read(metrics)) + COUNT_SLACK.events;
  return { metric, label, unit: 'count', read, getSlack };
}

function readObservedTime({ observed_time: hours }: Metrics): Ms {
  return (hours?.value ?? 0) * HOUR;
}

const PHASE_FIGURES: readonly SituationFigure[] = [
  defineWait('detection_time_p50', 'time to detect a crash, p50'),
  defineWait('detection_time_p90', 'time to detect a crash, p90'),
  defineCount('missed', 'missed crashes'),
  defineWait('unreachable_time_p50', 'time to detect an outage, p50'),
  defineWait('retrust_time_p50', 'time until trusted again, p50'),
  defineCount('false_positives', 'false positives'),
  {
    metric: 'time_suspected',
    label: 'time falsely suspected',
    unit: 'ms',
    read: (metrics) => (1 - (metrics['query_accuracy']?.value ?? 1)) * readObservedTime(metrics),
    getSlack: (metrics) => SUSPECTED_SLACK_FRACTION * readObservedTime(metrics),
  },
];

/** A detector that trusts a flapping peer too early suspects it more often. No phase stores this count. */
const FLAPS = defineCount('excused_suspicions', 'suspicions during outages');

export function areSituations({ a, b }: Pick<ScenarioPair, 'a' | 'b'>): boolean {
  return a.isSituation === true && b.isSituation === true;
}

export function measureSituation(
  pair: ScenarioPair,
  row: MatchedRowPair,
  margins: ComparisonMargins,
): UnjudgedComparison[] {
  const measure = (figure: SituationFigure, before: Metrics, after: Metrics): UnjudgedComparison[] =>
    measureFigure(figure, [before, after], pair, margins);
  const ofPhases = row.a.phases.flatMap(({ phase, metrics }) => {
    const after = row.b.phases.find((other) => other.phase === phase)?.metrics ?? {};
    return PHASE_FIGURES.flatMap((figure) => measure(figure, metrics, after)).map((measured) => ({
      ...measured,
      metric: `${measured.metric}{phase:${phase}}`,
      label: `${phase.replaceAll('-', ' ')}: ${measured.label}`,
    }));
  });
  return [...ofPhases, ...measure(FLAPS, row.a.metrics, row.b.metrics)];
}

function measureFigure(
  { metric, label, unit, read, getSlack }: SituationFigure,
  sides: readonly [Metrics, Metrics],
  pair: ScenarioPair,
  margins: ComparisonMargins,
): UnjudgedComparison[] {
  const [a, b] = sides.map(read);
  if (a === undefined || b === undefined || a + b === 0) return [];
  const margin = unit === 'ms' ? 'time' : 'rate';
  const slack = getSlack(sides[a <= b ? 0 : 1], Math.max(pair.a.interval, pair.b.interval));
  const isEndless = a + b === Number.POSITIVE_INFINITY;
  return [
    {
      metric,
      label: isEndless && a !== b ? `${label} (${a > b ? 'was' : 'now'} never)` : label,
      unit,
      margin,
      a: Number.isFinite(a) ? a : null,
      b: Number.isFinite(b) ? b : null,
      test: null,
      ratio: a === b ? 1 : b / a,
      decided: decide(a, b, Math.max(margins[margin], MIN_RELATIVE_CHANGE), slack),
      identical: isIdenticalInSimulation(pair, pair.paired, a, b),
      evidence: 'the same scripted faults on both sides',
    },
  ];
}

function decide(a: number, b: number, margin: number, slack: number): ComparisonVerdict {
  const exceeds = (more: number, less: number): boolean => more > less + Math.max(margin * less, slack);
  if (exceeds(b, a)) return 'worse';
  return exceeds(a, b) ? 'better' : 'no difference';
}
