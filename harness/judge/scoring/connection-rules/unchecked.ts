/** Says why a rule for connection systems, or `suspicion-ends`, was not judged, and what would judge it. */
import { CONNECTION_RULE_NAMES, type ConnectionRule, type TrustRule } from '../../../base/model.ts';
import type { UncheckedRule } from '../../../base/result/checks.ts';
import { getReasonText, type NotJudgedReason } from '../../../base/result/not-judged.ts';
import { CONNECTION_RULES } from './index.ts';

const TRUST_RULE_SCENARIO = 'long-isolation';

/** Returns the built-in scenario that exercises a rule. A stored result may name a rule that has none. */
function findExercisingScenario(name: string): string | undefined {
  if (name === 'suspicion-ends') return TRUST_RULE_SCENARIO;
  const known = CONNECTION_RULE_NAMES.find((other) => other === name);
  return known && CONNECTION_RULES[known].scenario;
}

export function describeUncheckedRule(
  { name }: ConnectionRule | TrustRule,
  row: string,
  reason: NotJudgedReason,
): UncheckedRule {
  const { why, remedy = `run ${findExercisingScenario(name)}` } = getReasonText(reason);
  return { name, row, why, reason, remedy };
}

/** Gives the reason in place of the advice to run a scenario that has already run. */
export function describeWhatWouldJudge(
  { name, why, reason, remedy }: UncheckedRule,
  scenarioNames: readonly string[],
): string | undefined {
  const needsScenario = reason !== undefined && getReasonText(reason).remedy === undefined;
  const scenario = findExercisingScenario(name);
  return needsScenario && scenario !== undefined && scenarioNames.includes(scenario) ? why : remedy;
}
