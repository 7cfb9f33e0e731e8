/** Accepts known failures, so that a run fails only on new ones. */
import type { CheckResult } from '../base/result/checks.ts';
import type { ScenarioResult } from '../base/result.ts';

/** Returns the entry of a run's known failures that accepts one rule in one scenario. No ID has a slash. */
export function toKnownRuleEntry(scenarioId: string, rule: string): string {
  return `${scenarioId}/${rule}`;
}

/**
 * Lowers the accepted checks to the level `warn`. Their verdicts stay as they are.
 * @param knownFailures the IDs of the scenarios that are known to fail, and the entries of rules
 */
export function acceptKnownFailures(
  scenarios: readonly ScenarioResult[],
  knownFailures: readonly string[] = [],
): ScenarioResult[] {
  if (knownFailures.length === 0) return [...scenarios];
  return scenarios.map((scenario) => {
    const isKnown = ({ rule }: CheckResult): boolean =>
      knownFailures.includes(scenario.id) ||
      (rule !== undefined && knownFailures.includes(toKnownRuleEntry(scenario.id, rule.name)));
    return {
      ...scenario,
      checks: scenario.checks.map((check) => (isKnown(check) ? acceptCheck(check) : check)),
    };
  });
}

function acceptCheck(check: CheckResult): CheckResult {
  return check.level === 'fail' ? { ...check, level: 'warn', known: true } : check;
}
