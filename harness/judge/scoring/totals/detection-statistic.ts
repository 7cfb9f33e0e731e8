/** The statistic of detection time by which charts and tables compare configurations. */
import { minSampleSizeForQuantile } from '../../../base/stats/intervals.ts';
import type { ConfigurationSummary, ScenarioGroup } from './summary.ts';

export type DetectionStatistic = 'p50' | 'p99';

/**
 * Chooses between p99 and p50 for comparing detection times. p99 shows the tail, where detectors differ most,
 * but its CI has no upper bound with fewer than 368 crashes. A trace replay always uses p99, because it
 * assumes a crash at every instant.
 */
export function chooseDetectionStatistic({
  cluster,
  configurations,
}: Pick<ScenarioGroup, 'cluster' | 'configurations'>): DetectionStatistic {
  if (cluster === 'recorded') return 'p99';
  const timed = configurations.filter(({ crashes }) => crashes > 0);
  return timed.length > 0 && timed.every(hasEnoughCrashesForP99) ? 'p99' : 'p50';
}

function hasEnoughCrashesForP99({ crashes, rows }: ConfigurationSummary): boolean {
  return crashes >= minSampleSizeForQuantile(0.99) || rows.every(({ row }) => row.trials?.assumedDetection);
}
