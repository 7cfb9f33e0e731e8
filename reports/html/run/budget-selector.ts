/** The radio buttons that switch the budget, and what each budget means for the choice. */

import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { budgetOf } from '../../../harness/judge/scoring/budget.ts';
import { reliesOnThresholds } from '../../../harness/judge/scoring/choice.ts';
import type { Group, Setting } from '../../../harness/judge/scoring/summary.ts';
import { fastestWithin, isTooShort } from '../../../harness/judge/scoring/within-budget.ts';
import { detectionTimeOf, hasDetectionTimes, statisticOf } from '../../charts/tradeoff/data.ts';
import { showFalsePositiveRate, showNumber } from '../../quantities.ts';
import { type Html, html } from '../markup.ts';
import { BUDGET_FACTORS, budgetId, budgetsAround, forEachBudget, OWN_BUDGET_INDEX } from './budget.ts';

/** With one group, the statement on its choice stands beside the buttons. */
export function budgetSelector(groups: readonly Group[]): Html {
  const ownBudgets = [...new Set(groups.map(budgetOf))];
  const isShared = ownBudgets.length === 1;
  const labels = isShared
    ? budgetsAround(ownBudgets[0]!).map(showNumber)
    : BUDGET_FACTORS.map((factor) => `×${factor}`);
  const buttons = labels.map((label, index) => {
    const state = index === OWN_BUDGET_INDEX ? html`checked` : html`class="other"`;
    return html`<label><input type="radio" name="budget" id="${budgetId(index)}" ${state}>${label}</label>`;
  });
  const unit = isShared ? 'false positives per link-hour' : 'of each chart’s own budget';
  return html`<div class="budget"><div role="radiogroup" aria-label="Budget, ${unit}"><b>Budget</b><span class="buttons">${buttons}</span><span class="unit">${unit}</span></div>
${groups.length === 1 && budgetStatement(groups[0]!)}</div>`;
}

export function budgetStatement(group: Group): Html {
  if (!hasDetectionTimes(group)) return html``;
  const versions = forEachBudget('span', budgetOf(group), (budget) => statementOf(group, budget));
  return html`<p class="budget-choice" aria-live="polite">${versions}</p>`;
}

function statementOf(group: Group, budget: number): Html {
  const fastest = fastestWithin(group, budget);
  const { verdict, setting, rivals } = fastest;
  if (!setting) return html`<b class="bad">Every configuration is ruled out.</b>`;
  const { name, perHour } = setting;
  if (verdict === 'over budget') {
    const worst = worstScenario(setting, budget);
    const rate =
      (perHour.low ?? 0) > budget || !worst ? `${showFalsePositiveRate(perHour)} per link-hour` : worst;
    return group.settings.length === 1
      ? html`<b class="bad">Over budget:</b> ${name} has ${rate}.`
      : html`<b class="bad">None is within budget.</b> The closest eligible configuration, ${name}, has ${rate}.`;
  }
  if (verdict === 'undecided') {
    const bound = typeof perHour.high === 'number' && perHour.high > budget;
    const reason = bound
      ? `may have up to ${showNumber(perHour.high!)} per link-hour`
      : 'may be within budget';
    return html`<b>This run is too short to decide:</b> ${name} ${reason}.`;
  }
  const statistic = statisticOf(group);
  const time = `${statistic} ${formatMeasuredSeconds(detectionTimeOf(setting, statistic))}`;
  const names = rivals.length === 1 ? rivals[0]!.name : `${rivals.length} others`;
  const limit = budget === budgetOf(group) && reliesOnThresholds(setting) ? 'the thresholds' : 'budget';
  if (isTooShort(fastest)) {
    const rival = rivals.length === 1 ? names : `one of ${names}`;
    return html`<b>This run is too short to decide:</b> ${name} is within ${limit}, but a longer run may prefer ${rival}.`;
  }
  const tie = rivals.length > 0 && ` Tied with ${names}.`;
  const lead = `${group.settings.length === 1 ? 'Within' : 'Fastest within'} ${limit}`;
  return html`${lead}: <b class="chosen">${name}</b>, ${time}.${tie || passedOver(group, setting, budget)}`;
}

/** Explains a point that is below the line and left of the ring, and still not the choice. */
function passedOver(group: Group, chosen: Setting, budget: number): string {
  const statistic = statisticOf(group);
  const timeOf = (setting: Setting): number =>
    detectionTimeOf(setting, statistic) ?? Number.POSITIVE_INFINITY;
  const [leftmost] = group.settings
    .filter(
      ({ flaw, unnoticed, isComparable, modelOf }) => !flaw && unnoticed === 0 && isComparable && !modelOf,
    )
    .filter((setting) => (setting.perHour.high ?? Number.POSITIVE_INFINITY) <= budget)
    .filter(
      (setting) =>
        formatMeasuredSeconds(timeOf(setting)) !== formatMeasuredSeconds(timeOf(chosen)) &&
        timeOf(setting) < timeOf(chosen),
    )
    .sort((a, b) => timeOf(a) - timeOf(b));
  if (!leftmost) return '';
  const worst = worstScenario(leftmost, budget);
  if (worst !== undefined) return ` ${leftmost.name} is faster, but has ${worst}.`;
  if (leftmost.mean! < chosen.mean!) return '';
  return ` ${leftmost.name} has a lower ${statistic}, but configurations are ranked by mean detection time.`;
}

/** `420 per link-hour in gc-pause`, if a scenario exceeds the budget with 95% confidence. */
function worstScenario({ rows }: Setting, budget: number): string | undefined {
  const [worst] = rows
    .filter(({ row }) => (row.figures.perHour.low ?? 0) > budget)
    .sort((a, b) => b.row.figures.perHour.value! - a.row.figures.perHour.value!);
  return (
    worst && `${showFalsePositiveRate(worst.row.figures.perHour)} per link-hour in ${worst.scenario.name}`
  );
}
