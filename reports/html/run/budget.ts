/**
 * Lets readers switch between false-positive budgets without JavaScript. Content that depends on the budget
 * is rendered once per budget, and CSS shows the version whose radio button is checked.
 */
import { type Html, html } from '../markup.ts';

/**
 * The false-positive budgets that the reader can select, as multiples of the run's budget. The radio buttons
 * select a factor instead of a rate, because projects may have different budgets.
 */
export const SELECTABLE_BUDGET_FACTORS = [100, 10, 1, 0.1] as const;
/** The position of the run's own budget (factor 1) in `SELECTABLE_BUDGET_FACTORS`. */
export const DEFAULT_BUDGET_INDEX: number = SELECTABLE_BUDGET_FACTORS.indexOf(1);

/** Returns the selectable budgets in false positives per link-hour, in the order of the radio buttons. */
export function listSelectableBudgets(runBudget: number): number[] {
  return SELECTABLE_BUDGET_FACTORS.map((factor) =>
    factor === 1 ? runBudget : Number((factor * runBudget).toPrecision(12)),
  );
}

/** Returns the CSS classes that make an element visible only while one of the given budgets is selected. */
export function budgetVisibilityClasses(...indexes: readonly number[]): string {
  return ['per-budget', ...indexes.map((index) => `b${index}`)].join(' ');
}

/** Renders one element per selectable budget. Budgets with identical content share an element. */
export function renderForEachBudget(
  tag: 'span' | 'div' | 'p' | 'tbody',
  runBudget: number,
  render: (budget: number, index: number) => Html,
): Html {
  const versions = listSelectableBudgets(runBudget).map((budget, index) => ({
    index,
    content: render(budget, index),
  }));
  const distinct = [...Map.groupBy(versions, ({ content }) => content.text).values()];
  return html`${distinct.map((duplicates) => {
    const classes = budgetVisibilityClasses(...duplicates.map(({ index }) => index));
    return html`<${tag} class="${classes}">${duplicates[0]!.content}</${tag}>`;
  })}`;
}

export function budgetRadioId(index: number): string {
  return `budget:${index}`;
}

const otherIndexes = [...SELECTABLE_BUDGET_FACTORS.keys()].filter((index) => index !== DEFAULT_BUDGET_INDEX);

function checkedBudgetSelector(index: number): string {
  return `main:has([id="${budgetRadioId(index)}"]:checked)`;
}

/**
 * Hides the content of unselected budgets. Pages without the radio buttons, and browsers without `:has()`,
 * show the run's own budget.
 */
export const budgetVisibilityCss: string = `
${otherIndexes.map((index) => `${checkedBudgetSelector(index)} .per-budget:not(.b${index})`).join()}{display:none!important}
main:not(:has(.budget .other:checked)) .per-budget:not(.b${DEFAULT_BUDGET_INDEX}){display:none!important}
@supports not selector(:has(a)){.per-budget:not(.b${DEFAULT_BUDGET_INDEX}),.budget{display:none!important}}
`;
