/** Separates the rules that hold in every scenario from the checks that a report lists. */
import { isConnectionRule, isInvariant } from '../../../base/model.ts';
import type { CheckResult, HeldRule } from '../../../base/result/checks.ts';
import { CONNECTION_RULES } from '../connection-rules/index.ts';

/**
 * Keeps a rule among the checks only if it was violated, so that the checks that a scenario states stand out.
 * A rule with `isShownIfHeld` also stays if it held.
 */
export function separateHeldRules(all: readonly CheckResult[]): { checks: CheckResult[]; held: HeldRule[] } {
  const isShown = ({ rule, verdict }: CheckResult): boolean => {
    if (!isInvariant(rule) || verdict === 'fail') return true;
    return verdict === 'pass' && isConnectionRule(rule) && CONNECTION_RULES[rule.name].isShownIfHeld === true;
  };
  const held = all.flatMap(({ rule, row, verdict }) =>
    isInvariant(rule) && verdict === 'pass' ? [{ name: rule.name, row, trials: rule.exercised }] : [],
  );
  return { checks: all.filter(isShown), held };
}
