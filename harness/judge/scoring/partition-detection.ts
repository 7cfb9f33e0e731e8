/**
 * If no node crashed, takes the detection times of detectors and protocols from the partitions that they must
 * detect. Summaries count these partitions as crashes, so that tables, charts and the ranking apply to them.
 */
import type { Row } from '../../base/result/row.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { sum } from '../../base/stats/arrays.ts';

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
