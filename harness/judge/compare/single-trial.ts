/**
 * Judges the metrics of a single trial, which is too little for a statistical test. Each rule allows for what
 * the phase of a timer can change, and outside a simulated pair also for chance and a busy host.
 */
import type { ComparisonVerdict } from '../../base/result/checks.ts';
import { sum } from '../../base/stats/arrays.ts';
import type { UnjudgedComparison } from './measures.ts';
import { areBothSimulated, hasPatternRows, type MatchedRowPair, type ScenarioPair } from './pairs.ts';
import { type ComparisonMargins, type ComparisonSideRow, isTrafficMetric } from './result.ts';

// The following numbers are judgement calls.
const TIME_FACTORS = { exact: 1.5, coarse: 3 };
const TIME_SLACK_INTERVALS = { exact: 1, coarse: 2 };
const COARSE_TRAFFIC_FACTOR = 2;
/** In a simulated pair, so many times the messages count although other scenarios do not agree. */
const DECISIVE_MESSAGE_FACTOR = 3;
/** A shifted timer moves a ping and its answer across the start or the end of a trial. */
const SLACK_MESSAGES = 2;
/** Outside a simulated pair, or if the old side had some too, this many more false positives count. */
const SPARE_FALSE_POSITIVES = 3;
const MIN_UNDETECTED_SHARE = 0.5;

type Direction = Extract<ComparisonVerdict, 'better' | 'worse'>;

interface SingleTrial {
  readonly pair: ScenarioPair;
  readonly row: MatchedRowPair;
  /** All scenarios of the comparison, including `pair`. */
  readonly allPairs: readonly ScenarioPair[];
  readonly margins: ComparisonMargins;
}

/** Adds the verdict that applies if no test decides. Leaves a metric of several trials as it is. */
export function addSingleTrialVerdict(measured: UnjudgedComparison, trial: SingleTrial): UnjudgedComparison {
  const { metric, a, b, identical, repeatable } = measured;
  if (!hasSingleTrial(trial.pair) || identical || repeatable || a === null || b === null) return measured;
  const verdict = isTrafficMetric(metric) ? judgeTraffic(metric, trial) : judgeOutcome(metric, a, b, trial);
  return verdict ? { ...measured, decided: verdict, isSingleTrial: true } : measured;
}

function hasSingleTrial({ a, b }: ScenarioPair): boolean {
  return Math.min(a.trialCount.completed, b.trialCount.completed) === 1;
}

/** Whether the sides differ only by the change. A protocol or a cluster draws random numbers of its own. */
function isExactPair(pair: ScenarioPair, { b }: MatchedRowPair): boolean {
  return pair.paired && areBothSimulated(pair) && (b.connection !== undefined || !hasPatternRows(pair.b));
}

function findDirection(
  a: number,
  b: number,
  exceeds: (more: number, less: number) => boolean,
): Direction | undefined {
  if (exceeds(b, a)) return 'worse';
  return exceeds(a, b) ? 'better' : undefined;
}

function judgeOutcome(
  metric: string,
  a: number,
  b: number,
  { pair, row }: SingleTrial,
): Direction | undefined {
  const precision = isExactPair(pair, row) ? 'exact' : 'coarse';
  switch (metric) {
    case 'detection_time_mean':
    case 'write_downtime_p50': {
      const slack = TIME_SLACK_INTERVALS[precision] * Math.max(pair.a.interval, pair.b.interval);
      return findDirection(
        a,
        b,
        (more, less) => more > TIME_FACTORS[precision] * less && more - less > slack,
      );
    }
    case 'undetected':
      return findDirection(a, b, (more, less) => less === 0 && more >= MIN_UNDETECTED_SHARE);
    case 'false_positive_rate':
      // A detector's false positives are samples of a rate, which the blocks of one trial can test.
      if (!row.b.connection) return undefined;
      return findDirection(
        countFalsePositives(row.a),
        countFalsePositives(row.b),
        (more, less) =>
          more >= 2 * less + SPARE_FALSE_POSITIVES || (precision === 'exact' && less === 0 && more > 0),
      );
    default:
      return undefined;
  }
}

function countFalsePositives({ trials }: ComparisonSideRow): number {
  return sum(trials!.falsePositives.flat());
}

/** One more reconnect can multiply the traffic of a scenario, so half of the scenarios must agree. */
function judgeTraffic(metric: string, trial: SingleTrial): ComparisonVerdict | undefined {
  const { row, allPairs, margins } = trial;
  const own = compareTraffic(metric, trial.pair, row, margins);
  if (own === undefined || own === 'no difference') return own;
  const isBeyondReconnects =
    metric === 'messages_sent' &&
    isExactPair(trial.pair, row) &&
    compareTraffic(metric, trial.pair, row, { ...margins, rate: DECISIVE_MESSAGE_FACTOR - 1 }) === own;
  if (isBeyondReconnects) return own;
  const all = allPairs
    .filter(hasSingleTrial)
    .flatMap((pair) =>
      pair.rows
        .filter(({ a, b }) => a.label === row.a.label && b.label === row.b.label)
        .map((other) => compareTraffic(metric, pair, other, margins)),
    );
  return 2 * all.filter((verdict) => verdict === own).length >= all.length ? own : undefined;
}

function compareTraffic(
  metric: string,
  pair: ScenarioPair,
  row: MatchedRowPair,
  margins: ComparisonMargins,
): Direction | 'no difference' | undefined {
  const a = row.a.metrics[metric]?.value;
  const b = row.b.metrics[metric]?.value;
  if (typeof a !== 'number' || typeof b !== 'number') return undefined;
  const isExact = isExactPair(pair, row);
  if (isExact && Math.max(a, b) <= (1 + margins.rate) * Math.min(a, b)) return 'no difference';
  const seconds = ((pair.b.timing?.warmup ?? 0) + (pair.b.timing?.scored ?? 0)) / 1000;
  const rates = [row.a, row.b].map(({ metrics }) => metrics['messages_sent']?.value ?? 0);
  const slack = SLACK_MESSAGES / Math.max(1, seconds * Math.min(...rates));
  const factor = Math.max(1 + margins.rate, isExact ? 1 : COARSE_TRAFFIC_FACTOR) + slack;
  return findDirection(a, b, (more, less) => more > factor * less);
}
