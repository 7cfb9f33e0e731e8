/**
 * Compares how detectors, protocols and clusters detect partitions, if the scenario says that they must.
 * Connection systems have `connection-detection.ts`.
 */
import { clopperPearsonBounds } from '../../base/stats/intervals.ts';
import { moverRatioTest } from '../../base/stats/paired-tests.ts';
import { pluralize } from '../../base/util/text.ts';
import { isIdenticalInSimulation, type UnjudgedComparison } from './measures.ts';
import type { MatchedRowPair, ScenarioPair } from './pairs.ts';

const METRIC = 'unreachable_time_p50';

export function measurePartitions(pair: ScenarioPair, row: MatchedRowPair): UnjudgedComparison[] {
  const mustDetect = [pair.a, pair.b].every(({ truth }) => truth.partitioned === 'suspect');
  const hasPartitions = [row.a, row.b].every(({ metrics, connection }) => !connection && metrics[METRIC]?.n);
  return mustDetect && hasPartitions ? [...measureMedian(pair, row), ...measureMisses(pair, row)] : [];
}

function measureMedian(pair: ScenarioPair, row: MatchedRowPair): UnjudgedComparison[] {
  const a = row.a.metrics[METRIC]!;
  const b = row.b.metrics[METRIC]!;
  if (a.value === null && b.value === null) return [];
  const common = {
    metric: METRIC,
    label: 'partition detection, p50',
    unit: 'ms',
    margin: 'time',
    a: a.value,
    b: b.value,
    // A missing median counts as infinite: most partitions ended before they were detected.
    ratio:
      a.value === b.value ? 1 : (b.value ?? Number.POSITIVE_INFINITY) / (a.value ?? Number.POSITIVE_INFINITY),
    identical: isIdenticalInSimulation(pair, pair.paired, a, b),
    // If both sides saw the same heartbeats, a difference counts even with too few partitions for a test.
    repeatable: haveSameHeartbeats(pair, row),
    evidence: `${pluralize(a.n!, 'partition')} (old), ${b.n} (new)`,
  } as const;
  if (a.value !== null && b.value !== null) {
    const isBounded = typeof a.high === 'number' && typeof b.high === 'number';
    return [
      {
        ...common,
        test: isBounded ? moverRatioTest({ ...a, value: a.value }, { ...b, value: b.value }) : null,
      },
    ];
  }
  const isWorse = b.value === null;
  const [detecting, missing] = isWorse ? [a, b] : [b, a];
  const isProven = (missing.low ?? 0) > (detecting.high ?? Number.POSITIVE_INFINITY);
  return [
    {
      ...common,
      test: null,
      ...(isProven && { decided: isWorse ? 'worse' : 'better' }),
      evidence: `the ${isWorse ? 'new' : 'old'} side missed most of ${pluralize(missing.n!, 'partition')}`,
    },
  ];
}

/**
 * Whether both sides were scored on the same simulated heartbeats. That never holds for a protocol or a
 * cluster, which sends its own messages, whose timing any change can shift.
 */
function haveSameHeartbeats({ a, b, paired, changes }: ScenarioPair, row: MatchedRowPair): boolean {
  return (
    paired &&
    Object.keys(changes).length === 0 &&
    [a, b].every(({ cluster }) => cluster === 'simulated') &&
    [row.a, row.b].every(({ trials }) => !trials?.observed)
  );
}

/**
 * Compares the fractions of missed partitions, because the median detection time hides a minority of misses.
 * The observers of one partition count as one sample.
 */
function measureMisses(pair: ScenarioPair, row: MatchedRowPair): UnjudgedComparison[] {
  const a = row.a.missedPartitions;
  const b = row.b.missedPartitions;
  if (a === undefined || b === undefined || a + b === 0) return [];
  const countA = row.a.metrics[METRIC]!.n!;
  const countB = row.b.metrics[METRIC]!.n!;
  const estimate = (value: number, count: number) => ({
    value,
    ...clopperPearsonBounds(value * count, count),
  });
  return [
    {
      metric: 'undetected_partitions',
      label: 'undetected partitions',
      unit: 'share',
      margin: 'rate',
      a,
      b,
      test: moverRatioTest(estimate(a, countA), estimate(b, countB)),
      ratio: b / a,
      identical: isIdenticalInSimulation(pair, pair.paired, a, b),
      evidence: `${pluralize(countA, 'partition')} (old), ${countB} (new)`,
    },
  ];
}
