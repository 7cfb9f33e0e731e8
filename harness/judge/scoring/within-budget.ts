/**
 * Finds the fastest configuration within any false-positive budget, which may differ from the budget that the
 * run used.
 */

import type { CheckResult } from '../../base/result/checks.ts';
import type { BudgetVerdict } from '../../base/result/row.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import { hasAbsentFault } from './absent-faults.ts';
import { findEligibleConfigurations } from './answer.ts';
import { isFalsePositiveBudgetCheck, resolveFalsePositiveBudget } from './budget.ts';
import { chooseBestConfiguration, estimateTimeToDecide, meetsBudget } from './choice.ts';
import { type ConfigurationSummary, groupScenarios, type ScenarioGroup } from './summary.ts';

/** The fastest configuration within a false-positive budget, and how certain that choice is. */
export interface FastestWithinBudget {
  readonly verdict: BudgetVerdict;
  /** The chosen configuration of the group. Absent only if the verdict is `none eligible`. */
  readonly setting?: ConfigurationSummary;
  /**
   * The other configurations that the run cannot rule out: they are about as fast, or faster and possibly
   * within the budget.
   */
  readonly rivals: readonly ConfigurationSummary[];
  /**
   * The configurations that are the best together, in the order of the headline. Empty unless the choice is a
   * tie. Reports must then not present `setting`, which is one of them, as the only winner.
   */
  readonly tied: readonly ConfigurationSummary[];
  /**
   * The scored time in ms that each scenario would need for the run to decide. Absent if a longer run would
   * not help.
   */
  readonly observe?: number;
}

const NONE_ELIGIBLE: FastestWithinBudget = { verdict: 'none eligible', rivals: [], tied: [] };

const getChoiceCache = memoizeWeak((_: ScenarioGroup) => new Map<number, FastestWithinBudget>());

export function findFastestWithinBudget(group: ScenarioGroup, budget: number): FastestWithinBudget {
  const choices = getChoiceCache(group);
  if (!choices.has(budget)) choices.set(budget, chooseWithin(group, budget));
  return choices.get(budget)!;
}

/**
 * Returns whether the run is too short to name the fastest configuration. This includes the case where one
 * configuration is within the budget while a faster configuration is still undecided.
 */
export function isRunTooShortToChoose({ verdict, observe }: FastestWithinBudget): boolean {
  return verdict === 'undecided' || (verdict === 'within budget' && observe !== undefined);
}

const TRAFFIC_METRICS = ['messages_sent', 'bytes_sent', 'wire_bytes_sent', 'peak_messages'];

export function isTrafficCheck({ metric }: Pick<CheckResult, 'metric'>): boolean {
  return metric !== undefined && TRAFFIC_METRICS.includes(metric);
}

/**
 * Chooses the fastest configuration within the false-positive budget. In a sweep over heartbeat intervals,
 * traffic thresholds can rule out every configuration of a short interval. The choice is then repeated
 * without those thresholds, so that the report can show how fast that interval would be.
 */
function chooseWithin(group: ScenarioGroup, budget: number): FastestWithinBudget {
  const choice = chooseWithChecks(group, budget, () => true);
  const isExcluded = choice.verdict === 'none eligible' || choice.verdict === 'over budget';
  if (!isExcluded || group.scenarios.every(({ sweep }) => sweep === undefined)) return choice;
  return chooseWithChecks(group, budget, (check) => !isTrafficCheck(check));
}

function chooseWithChecks(
  group: ScenarioGroup,
  budget: number,
  shouldCount: (check: CheckResult) => boolean,
): FastestWithinBudget {
  if (hasAbsentFault(group.scenarios)) return NONE_ELIGIBLE;
  const findOriginal = ({ label }: ConfigurationSummary): ConfigurationSummary =>
    group.configurations.find((configuration) => configuration.label === label)!;
  const judged = applyBudget(group, budget, shouldCount);
  // If a run has only one configuration, `findEligibleConfigurations` returns it even after a failed check or
  // a persistent suspicion. Exclude it here.
  const eligible = findEligibleConfigurations(judged).filter(
    ({ flaw }) => flaw === undefined || flaw === 'on a cliff',
  );
  if (eligible.length === 0) {
    const closest = findClosestOverBudget(judged);
    return closest
      ? { ...NONE_ELIGIBLE, verdict: 'over budget', setting: findOriginal(closest) }
      : NONE_ELIGIBLE;
  }
  const choice = chooseBestConfiguration(eligible);
  const open =
    choice.kind === 'nobody'
      ? [eligible.reduce((a, b) => (b.falsePositives < a.falsePositives ? b : a))]
      : choice.configurations;
  const best = open.find(meetsBudget) ?? open[0]!;
  const within = meetsBudget(best);
  const observe =
    choice.kind === 'too short' ? choice.observe : within === undefined ? estimateTimeToDecide(best) : 0;
  const faster = (choice.kind === 'chosen' && choice.undecided) || [];
  const isTie = choice.kind === 'chosen' && choice.leastWrong === undefined && open.length > 1;
  return {
    verdict: within === undefined ? 'undecided' : within ? 'within budget' : 'over budget',
    setting: findOriginal(best),
    rivals: [...faster, ...open].filter((configuration) => configuration !== best).map(findOriginal),
    tied: isTie ? open.map(findOriginal) : [],
    ...(observe > 0 && { observe }),
  };
}

/** A cliff makes a configuration ineligible. If it also exceeds the budget, that is the reason to report. */
function findClosestOverBudget({ configurations }: ScenarioGroup): ConfigurationSummary | undefined {
  return configurations
    .filter(
      ({ isComparable, flaw, modelOf }) => isComparable && flaw === 'on a cliff' && modelOf === undefined,
    )
    .filter((configuration) => meetsBudget(configuration) === false)
    .toSorted((a, b) => a.falsePositives - b.falsePositives)[0];
}

/**
 * Returns the results of a group of scenarios as if the run had used this false-positive budget. Only the
 * checks that `shouldCount` accepts are kept.
 */
function applyBudget(
  group: ScenarioGroup,
  budget: number,
  shouldCount: (check: CheckResult) => boolean,
): ScenarioGroup {
  const isRunBudget = budget === resolveFalsePositiveBudget(group);
  const applies = (check: CheckResult): boolean =>
    shouldCount(check) && (isRunBudget || !isFalsePositiveBudgetCheck(check));
  if (isRunBudget && group.scenarios.every(({ checks }) => checks.every(applies))) return group;
  const scenarios = group.scenarios.map((scenario) => ({
    ...scenario,
    ...(!isRunBudget && { budget }),
    checks: scenario.checks.filter(applies),
  }));
  return groupScenarios(scenarios)[0]!;
}
