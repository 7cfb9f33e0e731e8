/** Shows a group that was fitted to several budgets as one group for each. */
import type { ScenarioResult } from '../../../base/result.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { groupScenarios, type ScenarioGroup } from '../totals/summary.ts';

/**
 * Returns the results at each budget, from the loosest to the strictest, which is the group itself. Each has
 * the settings that were fitted to its budget. The list is empty unless there are several.
 */
export const listGroupsByFittedBudget: (group: ScenarioGroup) => readonly ScenarioGroup[] = memoizeWeak(
  (group) => {
    const others = group.scenarios[0]!.fit?.otherBudgets ?? [];
    if (others.length === 0) return [];
    const looser = others.map((_, index) => ({
      ...groupScenarios(group.scenarios.map((scenario) => moveToFittedBudget(scenario, index)))[0]!,
      title: group.title,
    }));
    return [...looser.toReversed(), group];
  },
);

/** Returns a scenario with only the rows that were fitted to one of its `otherBudgets`. */
export function moveToFittedBudget({ fit, ...scenario }: ScenarioResult, index: number): ScenarioResult {
  const { otherBudgets, ...shared } = fit!;
  const { rateUnit, ...own } = otherBudgets![index]!;
  const labels = own.settings.flatMap(({ label, defaultsLabel }) => [label, defaultsLabel]);
  return {
    ...scenario,
    budget: own.budget,
    rateUnit,
    fit: { ...shared, ...own },
    rows: scenario.rows.filter(({ label }) => labels.includes(label)),
  };
}
