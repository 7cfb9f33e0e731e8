/**
 * Lets readers switch between the budgets of a fit without JavaScript. CSS hides the content of each budget whose
 * radio button is not checked.
 */
import type { Result } from '../../../harness/base/result.ts';
import { listGroupsByFittedBudget } from '../../../harness/judge/scoring/fitted-budgets.ts';
import { groupScenarios, type ScenarioGroup } from '../../../harness/judge/scoring/summary.ts';
import { formatGroupBudget } from '../../sections/fitted-budgets.ts';
import { type Html, html } from '../markup.ts';

export function renderFittedBudgetSwitch(main: ScenarioGroup, result: Result): Html {
  const groups = listGroupsByFittedBudget(main);
  if (groups.length === 0) return html``;
  const buttons = groups.map(
    (group, index) =>
      html`<label><input type="radio" name="fitted:${getKey(main, result, 0)}" id="fitted:${getKey(main, result, index)}"${group === main && html` checked`}>${formatGroupBudget(group)}</label>`,
  );
  return html`<div role="radiogroup" aria-label="Budget"><b>Budget</b><span class="buttons">${buttons}</span></div>`;
}

/** Renders content for each budget of a fit, or once if the group has no other budget. */
export async function renderAtEachFittedBudget(
  main: ScenarioGroup,
  result: Result,
  render: (group: ScenarioGroup) => Html | Promise<Html>,
): Promise<Html> {
  const groups = listGroupsByFittedBudget(main);
  if (groups.length === 0) return render(main);
  const versions = groups.map(
    async (group, index) =>
      html`<div data-fitted="${getKey(main, result, index)}">${await render(group)}</div>`,
  );
  return html`${await Promise.all(versions)}`;
}

export function buildFittedBudgetVisibilityCss(result: Result): string {
  return groupScenarios(result.scenarios)
    .flatMap((main) => listGroupsByFittedBudget(main).map((_, index) => getKey(main, result, index)))
    .map((key) => `main:has([id="fitted:${key}"]:not(:checked)) [data-fitted="${key}"]{display:none}`)
    .join('\n');
}

function getKey(main: ScenarioGroup, { scenarios }: Result, budgetIndex: number): string {
  return `${scenarios.findIndex(({ id }) => id === main.scenarios[0]!.id)}.${budgetIndex}`;
}
