/**
 * If no node crashed, takes the detection times of detectors and protocols from the partitions that they must
 * detect. Summaries count these partitions as crashes, so that tables, charts and the ranking apply to them.
 */
import type { Figures, Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { computeMeanDetectionTime } from '../../../base/stats/restricted-mean.ts';
import {
  computeDetectionTimeQuantile,
  computeMedianDetectionTime,
  type DetectionTimesByOutcome,
} from '../../../base/stats/survival.ts';

export function isTimedByPartitions({
  scenarios,
}: {
  readonly scenarios: readonly ScenarioResult[];
}): boolean {
  return (
    scenarios.some(({ rows }) => rows.some(({ partitionTimes }) => partitionTimes)) &&
    scenarios.every(
      ({ cluster, rows }) => cluster !== 'real' && rows.every(({ figures }) => figures.crashes === 0),
    )
  );
}

/** Returns the fraction of the observations of partitions that ended without a suspicion, if it is stored. */
export function computeMissedPartitionFraction({ partitionTimes }: Row): number | undefined {
  if (!partitionTimes) return undefined;
  const missed = sum(partitionTimes.censored.counts) + sum(partitionTimes.missed.counts);
  return missed / (missed + sum(partitionTimes.detected.counts));
}

/** The silent failures of one kind in a row. */
export interface SilentFailures extends Pick<Figures, 'crashes' | 'unnoticed'> {
  readonly times: DetectionTimesByOutcome;
}

/** Returns the row of a detector or a protocol, with its partitions in place of its crashes. */
export function timeByPartitions(row: Row): Row {
  const { partitionTimes: times, metrics } = row;
  if (!times) return row;
  const crashes = metrics['unreachable_time_p50']?.n ?? 0;
  const unnoticed = Math.ceil(crashes * computeMissedPartitionFraction(row)! - 1e-9) || 0;
  const { trials: _trials, ...rest } = row;
  return {
    ...rest,
    detectionTimes: times,
    figures: { ...row.figures, ...computeDetectionFigures([{ times, crashes, unnoticed }], times) },
  };
}

export function computeDetectionFigures(failures: readonly SilentFailures[], times: DetectionTimesByOutcome) {
  return {
    crashes: sum(failures.map((kind) => kind.crashes)),
    unnoticed: sum(failures.map((kind) => kind.unnoticed)),
    typical: computeMedianDetectionTime(times) ?? null,
    p99: computeDetectionTimeQuantile(times, 0.99) ?? null,
    slowest: times.detected.times.at(-1) ?? null,
    mean: computeMeanDetectionTime(times) ?? null,
    phases: [],
  };
}
