/** Keeps one endless suspicion from being reported twice. */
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

/** Such a check takes the place of `suspicion-ends`, so that a known failure of the check accepts both. */
export function failsForLastingSuspicion({ verdict, level, endless, violation }: CheckResult): boolean {
  return verdict === 'fail' && level === 'fail' && (endless === true || violation?.expected === 'trust');
}
