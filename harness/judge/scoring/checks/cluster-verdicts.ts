/** Makes the rules the checks of a scenario that is made for clusters, so that each such scenario has a verdict. */
import { isInvariant, isTrustRule } from '../../../base/model.ts';
import type { CheckResult, UncheckedRule } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';

/**
 * Returns the checks with the rules that held. A rule that was not judged is inconclusive if it leaves a suspicion
 * open, or if nothing else was judged, because the scenario would then pass without evidence.
 * @param all all checks, including the rules that were not judged
 */
export function selectClusterChecks(
  all: readonly CheckResult[],
  unchecked: readonly UncheckedRule[],
  openSuspicions: readonly ResultWarning[],
): CheckResult[] {
  const isUnjudgedRule = ({ rule, verdict }: CheckResult): boolean =>
    isInvariant(rule) && verdict === 'inconclusive';
  return all.flatMap((check): CheckResult[] => {
    if (!isUnjudgedRule(check)) return [check];
    const { rule, row } = check;
    const isOpen = isTrustRule(rule) && openSuspicions.some(({ candidate }) => candidate === row);
    if (!isOpen && !all.filter((other) => other.row === row).every(isUnjudgedRule)) return [];
    const reason = unchecked.find((other) => other.row === row && other.name === rule!.name)?.why;
    return [{ ...check, ...(reason && { why: `not judged, because ${reason}` }), moreObservedTime: null }];
  });
}
