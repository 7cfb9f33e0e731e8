/** The time by which the leadership of a cluster is measured, whatever the scenario. */
import type { Ms } from '../../../base/model.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

/** The limit if neither a model nor a setting suggests an allowance. A judgement call. */
export const FALLBACK_LIMIT_MS: Ms = 30_000;

/** Returns the allowance that the system's timing suggests, or else that of the scenario. */
export function getSystemAllowance({ plan: { pattern, scenario } }: RecordedTrial): Ms {
  return pattern?.allowance?.duration ?? scenario.truth.allowance ?? FALLBACK_LIMIT_MS;
}
