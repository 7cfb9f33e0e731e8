/** Finds the failure that explains a check, so that reports show the failure in the check's place. */
import type { CheckResult } from '../../harness/base/result/checks.ts';
import type { Failure } from '../../harness/base/result/failure.ts';
import type { Finding } from '../../harness/base/result/findings.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';

/** Lists the failures that violated a check. A chaos rule can have several. */
export function listFailuresOfCheck(
  { failures = [] }: Pick<Result, 'failures'>,
  { id }: Pick<ScenarioResult, 'id'>,
  { row, condition }: Pick<CheckResult, 'row' | 'condition'>,
): Failure[] {
  return failures.filter(({ checks }) =>
    checks.some((check) => check.scenario === id && check.row === row && check.condition === condition),
  );
}

export function isCheckExplained(...args: Parameters<typeof listFailuresOfCheck>): boolean {
  return listFailuresOfCheck(...args).length > 0;
}

/** Lists the failures that a scenario had, including errors, which violate no check. */
export function listFailuresOfScenario(
  { failures = [] }: Pick<Result, 'failures'>,
  { id }: Pick<ScenarioResult, 'id'>,
): Failure[] {
  return failures.filter(
    ({ scenario, checks }) => scenario === id || checks.some((check) => check.scenario === id),
  );
}

/** Lists the errors that ended a scenario. */
export function listErrorsOfScenario(...args: Parameters<typeof listFailuresOfScenario>): Failure[] {
  return listFailuresOfScenario(...args).filter(({ symptom }) => symptom.kind === 'error');
}

/** Leaves out the findings about failed checks that a failure explains. */
export function omitExplainedFindings(result: Result): Result {
  if (!result.failures) return result;
  const findings = result.findings.flatMap((finding): Finding[] => {
    if (finding.kind !== 'failed check') return [finding];
    const scenario = result.scenarios.find(({ title }) => title === finding.scenario);
    if (!scenario) return [finding];
    const { condition } = finding;
    const candidates = finding.candidates.filter(
      (row) => !isCheckExplained(result, scenario, { row, condition }),
    );
    if (candidates.length === 0) return [];
    if (candidates.length === finding.candidates.length) return [finding];
    if (candidates[0] === finding.candidates[0]) return [{ ...finding, candidates }];
    // A finding's reason is that of its first configuration.
    const first = scenario.checks.find(
      (check) => check.row === candidates[0] && check.condition === condition,
    );
    const { cause: _, ...rest } = finding;
    const unexplained = { ...rest, candidates, reason: first?.why ?? finding.reason };
    return [first?.likely === undefined ? unexplained : { ...unexplained, cause: first.likely }];
  });
  return { ...result, findings };
}
