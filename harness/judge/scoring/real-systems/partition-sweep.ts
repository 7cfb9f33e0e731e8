/**
 * Compares connection systems by how fast they detect partitions. The suite `connection` has no crashes, so
 * its partitions are the only source of detection times.
 */
import type { Ms } from '../../../base/model.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { computeMedianDetectionTime, mergeDetectionTimes } from '../../../base/stats/survival.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../summary.ts';

/** The partition detection times of one configuration. Each partition counts once per watcher. */
export interface PartitionDetectionSummary {
  /** The median; null if too few partitions were detected. */
  readonly typical: Ms | null;
  /** The longest time; null if no partition was detected. */
  readonly slowest: Ms | null;
  /** The number of times that a partition or its trial ended before a watcher had detected it. */
  readonly undetected: number;
}

/** Whether a group compares several configurations, and has detection times for partitions but not for crashes. */
export function isPartitionSweep({ configurations }: Pick<ScenarioGroup, 'configurations'>): boolean {
  return (
    configurations.length > 1 &&
    configurations.every(({ crashes }) => crashes === 0) &&
    configurations.some(({ rows }) => rows.some(({ row }) => row.partitionTimes))
  );
}

/** Pools a configuration's partitions over all scenarios. Returns undefined if it has none. */
export function summarizePartitionDetection({
  rows,
}: Pick<ConfigurationSummary, 'rows'>): PartitionDetectionSummary | undefined {
  const tables = rows.flatMap(({ row }) => row.partitionTimes ?? []);
  if (tables.length === 0) return undefined;
  const times = mergeDetectionTimes(tables);
  return {
    typical: computeMedianDetectionTime(times) ?? null,
    slowest: times.detected.times.at(-1) ?? null,
    undetected: sum(times.missed.counts) + sum(times.censored.counts),
  };
}
