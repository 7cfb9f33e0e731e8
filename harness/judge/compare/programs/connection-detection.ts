/**
 * Compares how fast a connection system detects partitions. The suite has too few partitions for a
 * statistical test. A change therefore counts if it exceeds what chance explains in one partition, and if
 * most partitions of the run, over all scenarios, show it. A median with a confidence interval needs no such
 * support.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { isIdenticalInSimulation, type UnjudgedComparison } from '../measures.ts';
import type { MatchedRowPair, ScenarioPair } from '../pairs.ts';
import type { ComparisonMargins } from '../result.ts';
import type { PartitionDetection } from './connection-rows.ts';

/** A judgement call: a single partition can be an outlier. */
const MIN_AGREEING_PARTITIONS = 2;

/** The fraction of a detection time that a busy host can add without changing a verdict. A judgement call. */
const MAX_HOST_DELAY_FRACTION = 1 / 3;

interface DetectionChange {
  readonly watcher: string | undefined;
  readonly a: Ms;
  readonly b: Ms;
  readonly partitions: number;
  /** Whether the confidence intervals of both times show that they differ. */
  readonly isSignificant: boolean;
  /** The largest difference that gets no verdict. */
  readonly tolerance: Ms;
  /** Undefined if the difference is within the tolerance. */
  readonly direction: 'slower' | 'faster' | undefined;
}

/**
 * Returns a comparison for each detection time that both rows have. Returns none for other kinds of subject.
 * @param allPairs all scenarios of the comparison, including `pair`
 */
export function measurePartitionDetection(
  pair: ScenarioPair,
  row: MatchedRowPair,
  allPairs: readonly ScenarioPair[],
  margins: ComparisonMargins,
): UnjudgedComparison[] {
  return listDetectionChanges(pair, row, margins).map((change): UnjudgedComparison => {
    const { watcher, a, b } = change;
    const inAllScenarios = allPairs
      .flatMap((other) =>
        other.rows
          .filter((rows) => rows.a.label === row.a.label && rows.b.label === row.b.label)
          .flatMap((rows) => listDetectionChanges(other, rows, margins)),
      )
      .filter((other) => other.watcher === watcher);
    return {
      metric: watcher === undefined ? 'unreachable_time_p50' : `unreachable_time_${watcher}`,
      label: `partition detection, ${watcher ?? 'p50'}`,
      unit: 'ms',
      margin: 'time',
      a,
      b,
      test: null,
      ratio: b / a,
      identical: isIdenticalInSimulation(pair, pair.paired, a, b),
      ...decideByAgreement(change, inAllScenarios, margins),
    };
  });
}

function listDetectionChanges(
  { a: { interval } }: ScenarioPair,
  row: MatchedRowPair,
  margins: ComparisonMargins,
): DetectionChange[] {
  return (row.a.connection?.detections ?? []).flatMap((before): DetectionChange[] => {
    const after = row.b.connection?.detections.find(({ watcher }) => watcher === before.watcher);
    if (!after) return [];
    const { watcher, time: a } = before;
    const { time: b } = after;
    const error = combineSamplingErrors(before, after);
    // A partition starts anywhere between two heartbeats, which moves its detection by up to one interval.
    const tolerance = Math.max(
      Math.min(interval, error ?? interval),
      Math.min(a, b) * Math.max(MAX_HOST_DELAY_FRACTION, margins.time),
    );
    const direction = b > a ? 'slower' : 'faster';
    return [
      {
        watcher,
        a,
        b,
        partitions: Math.min(before.partitions, after.partitions),
        isSignificant: error !== undefined && Math.abs(b - a) > error,
        tolerance,
        direction: Math.abs(b - a) > tolerance ? direction : undefined,
      },
    ];
  });
}

/** Returns the difference that chance explains in two medians (MOVER: Zou and Donner, Stat. Med. 27, 2008). */
function combineSamplingErrors(a: PartitionDetection, b: PartitionDetection): Ms | undefined {
  const [faster, slower] = a.time < b.time ? [a, b] : [b, a];
  if (!faster.bounds || !slower.bounds) return undefined;
  return Math.hypot(faster.bounds.high - faster.time, slower.time - slower.bounds.low);
}

function decideByAgreement(
  { a, b, partitions, isSignificant, tolerance, direction }: DetectionChange,
  inAllScenarios: readonly DetectionChange[],
  margins: ComparisonMargins,
): Pick<UnjudgedComparison, 'decided' | 'unjudged' | 'evidence'> {
  const total = countPartitions(inAllScenarios);
  if (direction === undefined) {
    const evidence = `${pluralize(partitions, 'partition')} on each side`;
    if (Math.max(a, b) <= (1 + margins.time) * Math.min(a, b))
      return { decided: total >= MIN_AGREEING_PARTITIONS ? 'no difference' : 'inconclusive', evidence };
    const unjudged = `equal runs can differ by up to ${formatDurationSpaced(tolerance)}`;
    return { unjudged, evidence };
  }
  const agreeing = countPartitions(inAllScenarios.filter((other) => other.direction === direction));
  const evidence = `clearly ${direction} in ${agreeing} of ${pluralize(total, 'partition')} in the run`;
  if (!isSignificant && (agreeing < MIN_AGREEING_PARTITIONS || agreeing <= total / 2))
    return { decided: 'inconclusive', evidence };
  return { decided: direction === 'slower' ? 'worse' : 'better', evidence };
}

function countPartitions(changes: readonly DetectionChange[]): number {
  return sum(changes.map(({ partitions }) => partitions));
}
