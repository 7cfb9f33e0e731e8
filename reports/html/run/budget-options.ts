/**
 * The false-positive budgets that the reader of a run's page can select. Each comes with the whole result as it
 * would be at that budget, so that every part of the page reads the same decision.
 */
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { unique } from '../../../harness/base/stats/arrays.ts';
import { formatRate, formatRateUnitName } from '../../../harness/base/util/rate.ts';
import { deriveFindings } from '../../../harness/judge/scoring/conclusions/findings.ts';
import { moveToFittedBudget } from '../../../harness/judge/scoring/conclusions/fitted-budgets.ts';
import { resolveFalsePositiveBudget } from '../../../harness/judge/scoring/totals/budget.ts';
import { restateLinkGroupWarnings } from '../../../harness/judge/scoring/totals/link-groups.ts';
import { groupScenarios, type ScenarioGroup } from '../../../harness/judge/scoring/totals/summary.ts';
import { formatBudgetFlag, replaceBudgetFlag } from '../../findings/next-run.ts';
import { formatGroupBudget } from '../../sections/fitted-budgets.ts';
import { formatRateValue } from '../../wording/quantities.ts';

export interface BudgetOptions {
  /** From the loosest to the strictest. One of them has the run's own result. */
  readonly options: readonly { readonly label: string; readonly result: Result }[];
  /** The words that follow a label. */
  readonly unit: string;
}

/** Multiples of the run's budget. They are factors and not rates, because projects may have different budgets. */
const BUDGET_FACTORS = [100, 10, 1, 0.1] as const;

export function listBudgetOptions(result: Result): BudgetOptions {
  const groups = groupScenarios(result.scenarios);
  // Fitted settings suit only the budget that they were tuned to.
  return isFitted(groups) ? listFittedBudgets(result, groups) : listMultiples(result, groups);
}

export function isFitted(groups: readonly ScenarioGroup[]): boolean {
  return groups.some(({ scenarios }) => scenarios.some(({ fit }) => fit));
}

function listMultiples(result: Result, groups: readonly ScenarioGroup[]): BudgetOptions {
  const [first] = groups as [ScenarioGroup];
  const isShared = unique(groups.map(formatGroupBudget)).length === 1;
  const multiply = (group: ScenarioGroup, factor: number): number =>
    Number((factor * resolveFalsePositiveBudget(group)).toPrecision(12));
  const options = BUDGET_FACTORS.map((factor) => {
    const label = isShared ? formatRateValue(multiply(first, factor), first.rateUnit) : `×${factor}`;
    if (factor === 1) return { label, result };
    const moved = mapScenarios(result, (scenario) => {
      const group = groups.find(({ scenarios }) => scenarios.includes(scenario));
      return group ? moveToBudget(scenario, multiply(group, factor), group) : scenario;
    });
    return { label, result: moved };
  });
  const unit = `false positives per ${formatRateUnitName(first.rateUnit)}`;
  return { options, unit: isShared ? unit : 'of each chart’s own budget' };
}

/** Replaces the budget, as `--budget` does. The checks stay, so what failed one wins at no budget. */
function moveToBudget(scenario: ScenarioResult, budget: number, { rateUnit }: ScenarioGroup): ScenarioResult {
  // The conditions of a calculated pass hold only for the limit for which they were calculated.
  const limits = scenario.checks.map(({ measured }) => measured?.limit);
  const rows = scenario.rows.map((row) => {
    const { calculated } = row;
    if (calculated?.kind !== 'consistent') return row;
    const passes = calculated.passes.filter(({ limit }) => limits.includes(limit));
    return { ...row, calculated: { ...calculated, passes } };
  });
  const again = replaceBudgetFlag(scenario.again, formatBudgetFlag(budget, rateUnit));
  return { ...scenario, budget, rows, again, warnings: restateLinkGroupWarnings(scenario, budget) };
}

function listFittedBudgets(result: Result, groups: readonly ScenarioGroup[]): BudgetOptions {
  const fits = result.scenarios.flatMap(({ fit }) => fit?.otherBudgets ?? []);
  const looser = Map.groupBy(
    fits.toSorted((a, b) => b.budget - a.budget),
    ({ budget }) => budget,
  );
  const options = [...looser].map(([budget, [fit]]) => {
    const moved = mapScenarios(result, (scenario) => {
      const index = scenario.fit?.otherBudgets?.findIndex((other) => other.budget === budget) ?? -1;
      return index < 0 ? scenario : moveToFittedBudget(scenario, index);
    });
    const group = groupScenarios(moved.scenarios).find(
      (other) => resolveFalsePositiveBudget(other) === budget,
    );
    return { label: group ? formatGroupBudget(group) : formatRate(budget, fit!.rateUnit), result: moved };
  });
  const [own, another] = unique(groups.map(formatGroupBudget));
  const scope = groups.every(({ rateUnit }) => typeof rateUnit === 'string') ? 'link' : 'cluster';
  return {
    options: [...options, { label: another === undefined ? own! : 'strictest', result }],
    unit: `false positives per ${scope}`,
  };
}

function mapScenarios(result: Result, move: (scenario: ScenarioResult) => ScenarioResult): Result {
  const moved = { ...result, scenarios: result.scenarios.map(move) };
  return { ...moved, findings: deriveFindings(moved) };
}
