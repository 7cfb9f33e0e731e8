/** The fastest configuration within a false-positive budget, which need not be the budget of the run. */
import type { BudgetVerdict, Check } from '../../base/result.ts';
import { oncePer } from '../../base/stats/once.ts';
import { eligibleIn } from './answer.ts';
import { budgetOf, isBudgetCheck } from './budget.ts';
import { choiceOf, meetsBudget, timeToDecide } from './choice.ts';
import { type Group, groupsOf, type Setting } from './summary.ts';

export interface BudgetChoice {
  readonly verdict: BudgetVerdict;
  /** One of the group's settings. Absent only with the verdict `none eligible`. */
  readonly setting?: Setting;
  /** Others that the run cannot rule out: they are about as fast, or faster and perhaps within the budget. */
  readonly rivals: readonly Setting[];
  /** If a longer run would decide between them: the scored time that each scenario needs. */
  readonly observe?: number;
}

const choicesOf = oncePer((_: Group) => new Map<number, BudgetChoice>());

export function fastestWithin(group: Group, budget: number): BudgetChoice {
  const choices = choicesOf(group);
  if (!choices.has(budget)) choices.set(budget, chooseWithin(group, budget));
  return choices.get(budget)!;
}

/** Whether the run is too short to name the fastest. One configuration may be within the budget while a faster one is still open. */
export function isTooShort({ verdict, observe }: BudgetChoice): boolean {
  return verdict === 'undecided' || (verdict === 'within budget' && observe !== undefined);
}

export function isTrafficCheck({ condition }: Pick<Check, 'condition'>): boolean {
  return /^(?:messages_|bytes_|wire_bytes_|peak_messages)/.test(condition);
}

/** In a sweep, an interval that the thresholds on traffic exclude still has a fastest configuration: it shows what the limit costs. */
function chooseWithin(group: Group, budget: number): BudgetChoice {
  const choice = chooseBy(group, budget, () => true);
  const isExcluded = choice.verdict === 'none eligible' || choice.verdict === 'over budget';
  if (!isExcluded || group.scenarios.every(({ sweep }) => sweep === undefined)) return choice;
  return chooseBy(group, budget, (check) => !isTrafficCheck(check));
}

function chooseBy(group: Group, budget: number, counts: (check: Check) => boolean): BudgetChoice {
  // a configuration without rivals is eligible whatever its flaws
  const eligible = eligibleIn(underBudget(group, budget, counts)).filter(
    ({ flaw }) => flaw === undefined || flaw === 'on a cliff',
  );
  if (eligible.length === 0) return { verdict: 'none eligible', rivals: [] };
  const choice = choiceOf(eligible);
  const open =
    choice.kind === 'nobody'
      ? [eligible.reduce((a, b) => (b.falsePositives < a.falsePositives ? b : a))]
      : choice.settings;
  const best = open.find(meetsBudget) ?? open[0]!;
  const original = ({ label }: Setting): Setting =>
    group.settings.find((setting) => setting.label === label)!;
  const within = meetsBudget(best);
  const observe =
    choice.kind === 'too short' ? choice.observe : within === undefined ? timeToDecide(best) : 0;
  return {
    verdict: within === undefined ? 'undecided' : within ? 'within budget' : 'over budget',
    setting: original(best),
    rivals: open.filter((setting) => setting !== best).map(original),
    ...(observe > 0 && { observe }),
  };
}

/** The group as if it had run under this budget, with only the checks that count. */
function underBudget(group: Group, budget: number, counts: (check: Check) => boolean): Group {
  const isOwn = budget === budgetOf(group);
  const applies = (check: Check): boolean => counts(check) && (isOwn || !isBudgetCheck(check));
  if (isOwn && group.scenarios.every(({ checks }) => checks.every(applies))) return group;
  const scenarios = group.scenarios.map((scenario) => ({
    ...scenario,
    ...(!isOwn && { budget }),
    checks: scenario.checks.filter(applies),
  }));
  return groupsOf(scenarios)[0]!;
}
