/** Keeps one endless suspicion from failing two checks. */
import { isTrustRule } from '../../../base/model.ts';
import type { CheckResult } from '../../../base/result/checks.ts';

/**
 * Omits a violation of `suspicion-ends` if a check that the scenario states has failed for a lasting suspicion
 * too. A known failure of that check then still accepts it.
 */
export function omitRepeatedTrustViolations(checks: readonly CheckResult[]): CheckResult[] {
  const isStated = (label: string): boolean =>
    checks.some(
      ({ row, verdict, level, endless, violation }) =>
        row === label &&
        verdict === 'fail' &&
        level === 'fail' &&
        (endless || violation?.expected === 'trust'),
    );
  return checks.filter(
    ({ rule, row, verdict }) => !(isTrustRule(rule) && verdict === 'fail' && isStated(row)),
  );
}
