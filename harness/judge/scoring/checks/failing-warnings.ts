/** Turns the warnings on which a project fails into failed checks. */
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ScenarioResult } from '../../../base/result.ts';

export function failOnListedWarnings(scenario: ScenarioResult, ids: readonly string[] = []): ScenarioResult {
  const { warnings, rows, invalid } = scenario;
  const failing = warnings.filter(({ id }) => ids.includes(id));
  if (ids.length === 0 || invalid.length > 0) return scenario;
  const checks = failing.map(
    ({ id, message, advice, candidate }): CheckResult => ({
      condition: `no warning ${id}`,
      name: id,
      kind: 'expectation',
      shared: true,
      where: 'failOnWarnings',
      level: 'fail',
      row: candidate ?? rows[0]!.label,
      phase: null,
      verdict: 'fail',
      why: `${message}; ${advice}`,
    }),
  );
  const raised = scenario.checks.map(
    (check): CheckResult =>
      check.verdict === 'fail' && ids.includes(check.name ?? '') ? { ...check, level: 'fail' } : check,
  );
  return {
    ...scenario,
    checks: [...raised, ...checks],
    warnings: warnings.filter((warning) => !failing.includes(warning)),
  };
}
