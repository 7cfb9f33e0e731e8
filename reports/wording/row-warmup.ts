import type { Ms } from '../../harness/base/model/cluster.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';

/** Returns the warm-up of a configuration's trials. In a sweep, each configuration can have its own. */
export function getRowWarmup({ rows, warmup }: Pick<ScenarioResult, 'rows' | 'warmup'>, label: string): Ms {
  return rows.find((row) => row.label === label)?.timing?.phases[0]?.from ?? warmup;
}
