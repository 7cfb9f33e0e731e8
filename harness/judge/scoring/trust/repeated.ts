/** Keeps one endless suspicion from being reported twice. */
import { isTrustRule } from '../../../base/model.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';

/** A warning that names an open suspicion replaces the one that only says that no peer was trusted again. */
export function addOpenSuspicions(
  warnings: readonly ResultWarning[],
  open: readonly ResultWarning[],
): ResultWarning[] {
  const isReplaced = ({ id, candidate }: ResultWarning): boolean =>
    id === 'untested-readmission' && open.some((warning) => warning.candidate === candidate);
  return [...warnings.filter((warning) => !isReplaced(warning)), ...open];
}

/**
 * Omits a violation of `suspicion-ends` if a check that the scenario states has failed for a lasting suspicion
 * too. A known failure of that check then still accepts it.
 */
export function omitRepeatedTrustViolations(checks: readonly CheckResult[]): CheckResult[] {
  const isStated = (label: string): boolean =>
    checks.some((check) => check.row === label && failsForLastingSuspicion(check));
  return checks.filter(
    ({ rule, row, verdict }) => !(isTrustRule(rule) && verdict === 'fail' && isStated(row)),
  );
}

export function failsForLastingSuspicion({ verdict, level, endless, violation }: CheckResult): boolean {
  return verdict === 'fail' && level === 'fail' && (endless === true || violation?.expected === 'trust');
}
