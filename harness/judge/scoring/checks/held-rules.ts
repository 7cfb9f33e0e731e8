/** Separates the rules that hold in every scenario from the checks that a report lists. */
import { isInvariant } from '../../../base/model.ts';
import type { CheckResult, HeldRule } from '../../../base/result/checks.ts';

/**
 * Keeps a rule among the checks only if it was violated, so that the checks that a scenario states stand out.
 * `clean-shutdown` also stays if it held, because it is the purpose of a scenario that exercises it.
 */
export function separateHeldRules(all: readonly CheckResult[]): { checks: CheckResult[]; held: HeldRule[] } {
  const isShown = ({ rule, verdict }: CheckResult): boolean =>
    !isInvariant(rule) || verdict === 'fail' || (rule.name === 'clean-shutdown' && verdict === 'pass');
  const held = all.flatMap(({ rule, row, verdict }) =>
    isInvariant(rule) && verdict === 'pass' ? [{ name: rule.name, row, trials: rule.exercised }] : [],
  );
  return { checks: all.filter(isShown), held };
}
