/** Orders the scenarios of a run so that a failure shows as early as possible. No result depends on the order. */
import type { Ms } from '../base/model/cluster.ts';
import type { PlannedScenario } from '../base/model/planned-scenario.ts';
import { HOUR } from '../base/util/units.ts';

/** Separates `day` from the other scenarios of its suite. A judgement call. */
const MIN_SLOW_TRIAL_LENGTH_MS: Ms = 12 * HOUR;

/**
 * Puts the scenarios that failed last time first, and within both groups the slow ones last.
 * @param lastFailed the IDs of the scenarios that failed in the last run
 */
export function orderScenarios(
  scenarios: readonly PlannedScenario[],
  lastFailed: readonly string[] = [],
): PlannedScenario[] {
  const hasFailed = ({ id }: PlannedScenario): boolean => lastFailed.includes(id);
  const slow = new Set(scenarios.filter(isSlow));
  return scenarios.toSorted(
    (a, b) => Number(hasFailed(b)) - Number(hasFailed(a)) || Number(slow.has(a)) - Number(slow.has(b)),
  );
}

function isSlow({ chaos, trials, planOf }: PlannedScenario): boolean {
  return chaos !== undefined || planOf(trials[0]!).end >= MIN_SLOW_TRIAL_LENGTH_MS;
}
