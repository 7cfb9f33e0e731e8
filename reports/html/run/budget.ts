/**
 * Lets readers switch between false-positive budgets without JavaScript. Content that depends on the budget
 * is rendered once per budget, and CSS shows the version whose radio button is checked.
 */
import { resolveFalsePositiveBudget } from '../../../harness/judge/scoring/totals/budget.ts';
import { buildRepeatCommand, formatBudgetFlag, replaceBudgetFlag } from '../../findings/next-run.ts';
import { formatFalsePositiveBudget } from '../../wording/quantities.ts';
import { renderCopyableCode } from '../blocks.ts';
import { budgetVisibilityClasses } from '../compact-svg.ts';
import { type Html, html } from '../markup.ts';
import type { RunPage, RunPageContext } from './page.ts';

export function renderBudgetSwitch({ budgets, budgetUnit, own }: RunPage): Html {
  if (budgets.length === 1) return explainSingleFit(own);
  const buttons = budgets.map(
    ({ label, page }, index) =>
      html`<label><input type="radio" name="budget" id="budget:${index}" value="${label}"${page === own && html` checked`}>${label}</label>`,
  );
  return html`<div role="radiogroup" aria-label="Budget, ${budgetUnit}"><b>Budget</b><span class="buttons">${buttons}</span><span class="unit">${budgetUnit}</span></div>`;
}

function explainSingleFit({ groups: [group], result }: RunPageContext): Html {
  const budget = resolveFalsePositiveBudget(group!);
  const flag = formatBudgetFlag([10 * budget, budget], group!.rateUnit);
  const rerun = result.scenarios
    .filter(({ repeats }) => repeats === undefined)
    .map(({ fit, ...scenario }) => ({
      ...scenario,
      again: replaceBudgetFlag(fit?.command ?? scenario.again, flag),
    }));
  const command = buildRepeatCommand(rerun);
  const how = command?.endsWith(flag)
    ? html`run ${renderCopyableCode(command)}`
    : html`add <code>${flag}</code>`;
  return html`<details><summary><b>Budget</b> ${formatFalsePositiveBudget(budget, group!.rateUnit)}. <span class="unit">The settings are fitted to it.</span></summary>For a choice of budgets, ${how}</details>`;
}

/** Renders one element per selectable budget. Budgets with identical content share an element. */
export function renderForEachBudget(
  run: RunPage,
  render: (page: RunPageContext) => Html,
  tag: 'div' | 'span' | 'tbody' = 'div',
): Html {
  return joinBudgetVersions(
    run,
    run.budgets.map(({ page }) => render(page)),
    tag,
  );
}

export async function renderForEachBudgetAsync(
  run: RunPage,
  render: (page: RunPageContext) => Promise<Html>,
): Promise<Html> {
  return joinBudgetVersions(run, await Promise.all(run.budgets.map(({ page }) => render(page))), 'div');
}

/** The run's own budget comes first, for readers of the file that ignore its styles. */
function joinBudgetVersions(run: RunPage, contents: readonly Html[], tag: string): Html {
  const order = new Set([findOwnIndex(run), ...contents.keys()]);
  const versions = [...Map.groupBy(order, (index) => contents[index]!.text).values()];
  if (versions.length === 1 && tag !== 'tbody') return contents[0]!;
  return html`${versions.map((indexes) => {
    const content = contents[indexes[0]!]!;
    return (
      content.text !== '' && html`<${tag} class="${budgetVisibilityClasses(...indexes)}">${content}</${tag}>`
    );
  })}`;
}

function findOwnIndex({ budgets, own }: RunPage): number {
  return budgets.findIndex(({ page }) => page === own);
}

/** Hides the content of unselected budgets. Browsers without `:has()` show the run's own budget. */
export function buildBudgetVisibilityCss(run: RunPage): string {
  const hidden = run.budgets.map(
    (_, index) => `main:has([id="budget:${index}"]:checked) .per-budget:not(.b${index})`,
  );
  return `
${hidden.join()}{display:none!important}
@supports not selector(:has(a)){.per-budget:not(.b${findOwnIndex(run)}),.switches{display:none!important}}
`;
}
