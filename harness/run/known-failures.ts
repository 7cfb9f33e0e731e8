/** Accepts known failures, so that a run fails only on new ones. */
import type { CheckResult } from '../base/result/checks.ts';
import type { ScenarioResult } from '../base/result.ts';

/**
 * Lowers the checks of the listed scenarios to the level `warn`. Their verdicts stay as they are.
 * @param knownFailures the IDs of the scenarios that are known to fail
 */
export function acceptKnownFailures(
  scenarios: readonly ScenarioResult[],
  knownFailures: readonly string[] = [],
): ScenarioResult[] {
  return scenarios.map((scenario) =>
    knownFailures.includes(scenario.id)
      ? { ...scenario, checks: scenario.checks.map(acceptCheck) }
      : scenario,
  );
}

function acceptCheck(check: CheckResult): CheckResult {
  return check.level === 'fail' ? { ...check, level: 'warn', known: true } : check;
}
