/** Says why a rule was not judged, and what would judge it. */
import { type Invariant, RULE_NAMES } from '../../../base/model/rules.ts';
import type { UncheckedRule } from '../../../base/result/checks.ts';
import { getReasonText } from '../../../base/result/not-judged.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { getRuleDefinition } from './index.ts';
import type { RuleNotJudged } from './outcome.ts';
import { describeOutcomeReason, isCodedReason } from './reasons.ts';

/** Returns the built-in scenario that exercises a rule. A stored result may name a rule that has none. */
function findExercisingScenario(name: string): string | undefined {
  const known = RULE_NAMES.find((other) => other === name);
  return known && getRuleDefinition(known).scenario;
}

export function describeNotJudged({ reason, neededCalm }: RuleNotJudged): string {
  const why = describeOutcomeReason(reason);
  return neededCalm === undefined ? why : `${why} for more than ${formatDurationSpaced(neededCalm)}`;
}

export function describeUncheckedRule(
  { name }: Invariant,
  row: string,
  outcome: RuleNotJudged,
): UncheckedRule {
  const { reason } = outcome;
  const why = describeNotJudged(outcome);
  if (!isCodedReason(reason)) return { name, row, why };
  const { remedy = `run ${getRuleDefinition(name).scenario}` } = getReasonText(reason);
  return { name, row, why, reason, remedy };
}

/** Never advises a scenario that has already run, or that does not apply to the system. */
export function describeWhatWouldJudge(
  { name, why, reason, remedy }: UncheckedRule,
  scenarioNames: readonly string[],
  skippedNames: readonly string[] = [],
  canSimulate = true,
): string | undefined {
  const needsScenario = reason !== undefined && getReasonText(reason).remedy === undefined;
  const scenario = findExercisingScenario(name);
  if (!needsScenario || scenario === undefined) return remedy;
  if (scenarioNames.includes(scenario)) return why;
  if (skippedNames.includes(scenario)) return `${scenario} was skipped`;
  if (!getRuleDefinition(name).needsSimulation) return remedy;
  return canSimulate ? `run ${scenario} --simulate` : 'commands cannot be simulated';
}
