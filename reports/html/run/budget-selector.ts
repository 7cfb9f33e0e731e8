/**
 * The radio buttons that switch the false-positive budget, and the sentence that names the best configuration
 * for each budget.
 */

import { countUntimedCrashes } from '../../../harness/base/result/row.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { formatRateUnitName } from '../../../harness/base/util/rate.ts';
import { hasAbsentFault } from '../../../harness/judge/scoring/absent-faults.ts';
import { resolveFalsePositiveBudget } from '../../../harness/judge/scoring/budget.ts';
import { reliesOnThresholds } from '../../../harness/judge/scoring/choice.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../../harness/judge/scoring/summary.ts';
import {
  findFastestWithinBudget,
  isRunTooShortToChoose,
} from '../../../harness/judge/scoring/within-budget.ts';
import { hasDetectionTimes, isSystemMeasuredOverBudget } from '../../charts/tradeoff/data.ts';
import { ranInDifferentScenarios } from '../../findings/ruled-out.ts';
import { formatFalsePositiveRate, formatRateValue } from '../../quantities.ts';
import {
  ABSENT_FAULT_PHRASE,
  findTiedConfigurations,
  formatTooBriefToRank,
  isRuledOut,
  isTooBriefToRank,
} from '../../ranking.ts';
import { formatAbbreviatedList } from '../../text.ts';
import { type Html, html } from '../markup.ts';
import {
  budgetRadioId,
  DEFAULT_BUDGET_INDEX,
  listSelectableBudgets,
  renderForEachBudget,
  SELECTABLE_BUDGET_FACTORS,
} from './budget.ts';

/** Renders the radio buttons, with other content beside them. */
export function renderBudgetSelector(groups: readonly ScenarioGroup[], beside: Html | false): Html {
  const groupBudgets = [...new Set(groups.map(resolveFalsePositiveBudget))];
  const { rateUnit } = groups[0]!;
  const isShared = groupBudgets.length === 1 && groups.every((group) => group.rateUnit === rateUnit);
  const labels = isShared
    ? listSelectableBudgets(groupBudgets[0]!).map((budget) => formatRateValue(budget, rateUnit))
    : SELECTABLE_BUDGET_FACTORS.map((factor) => `×${factor}`);
  const buttons = labels.map((label, index) => {
    const state = index === DEFAULT_BUDGET_INDEX ? html`checked` : html`class="other"`;
    return html`<label><input type="radio" name="budget" id="${budgetRadioId(index)}" ${state}>${label}</label>`;
  });
  const unit = isShared
    ? `false positives per ${formatRateUnitName(rateUnit)}`
    : 'of each chart’s own budget';
  // Fitted settings suit only the budget that they were tuned to, so a fit has buttons of its own.
  const isFitted = groups.some(({ scenarios }) => scenarios.some(({ fit }) => fit));
  const selector = html`<div role="radiogroup" aria-label="Budget, ${unit}"><b>Budget</b><span class="buttons">${buttons}</span><span class="unit">${unit}</span></div>`;
  return html`<div class="budget">${!isFitted && selector}${beside}</div>`;
}

/**
 * Renders the sentence that names the fastest configuration within budget, once for each selectable budget.
 */
export function renderBudgetStatement(group: ScenarioGroup): Html {
  if (!hasDetectionTimes(group)) return html``;
  const versions = renderForEachBudget(
    'span',
    resolveFalsePositiveBudget(group),
    (budget) => html`${renderBudgetChoice(group, budget)}${noteOtherConditions(group, budget)}`,
  );
  return html`<p class="budget-choice" aria-live="polite">${versions}</p>`;
}

/**
 * Returns a caveat if a configuration passes the selected budget only by calculation, and the run had another
 * budget. A run stores the conditions of a calculated pass only for its own limits.
 */
function noteOtherConditions(group: ScenarioGroup, budget: number): string {
  const { verdict, setting } = findFastestWithinBudget(group, budget);
  const isCalculatedPass = verdict === 'within budget' && setting?.perHour.isCalculated;
  return isCalculatedPass && budget !== resolveFalsePositiveBudget(group)
    ? ' Calculated for exactly these faults; run with this budget for its reserve.'
    : '';
}

function renderBudgetChoice(group: ScenarioGroup, budget: number): Html {
  const fastest = findFastestWithinBudget(group, budget);
  const { verdict, setting: configuration, rivals } = fastest;
  if (ranInDifferentScenarios(group)) return html`Not ranked: the configurations ran in different scenarios.`;
  if (hasAbsentFault(group.scenarios)) return html`No winner: ${ABSENT_FAULT_PHRASE}.`;
  if (!configuration) return html`<b class="bad">Every configuration is ruled out.</b>`;
  const tied = findTiedConfigurations(group, budget);
  if (tied.length > 0)
    return html`Tied: <b class="chosen">${formatAbbreviatedList(tied.map(({ name }) => name))}</b>.`;
  const { name, perHour, rateUnit } = configuration;
  if (verdict === 'over budget') {
    const worst = describeWorstScenario(configuration, budget);
    const rate =
      (perHour.low ?? 0) > budget || !worst
        ? `${formatFalsePositiveRate(perHour, rateUnit)} per ${formatRateUnitName(rateUnit)}`
        : worst;
    return group.configurations.length === 1
      ? html`<b class="bad">Over budget:</b> ${name} has ${rate}.`
      : html`<b class="bad">None is within budget.</b> The closest eligible configuration, ${name}, has ${rate}.`;
  }
  if (verdict === 'undecided') {
    if (isSystemMeasuredOverBudget(group, configuration, budget))
      return html`<b>This run is too short to decide.</b>`;
    const isBoundOverBudget = typeof perHour.high === 'number' && perHour.high > budget;
    const reason = isBoundOverBudget
      ? `may have up to ${formatRateValue(perHour.high!, rateUnit)} per ${formatRateUnitName(rateUnit)}`
      : 'may be within budget';
    return html`<b>This run is too short to decide:</b> ${name} ${reason}.`;
  }
  if (isTooBriefToRank(group)) return html`<b>${formatTooBriefToRank(group, '')}</b>`;
  const time = `mean ${formatMeasuredSeconds(configuration.mean)}`;
  const limit =
    budget === resolveFalsePositiveBudget(group) && reliesOnThresholds(configuration)
      ? 'the thresholds'
      : 'budget';
  if (isRunTooShortToChoose(fastest)) {
    const rival = rivals.length === 1 ? rivals[0]!.name : `one of ${rivals.length} others`;
    return html`<b>This run is too short to decide:</b> ${name} is within ${limit}, but a longer run may prefer ${rival}.`;
  }
  const undecided = rivals.filter((rival) => rival.mean! < configuration.mean!).map((rival) => rival.name);
  if (undecided.length > 0)
    return html`Fastest proven within ${limit}: <b class="chosen">${name}</b>, ${time}. Faster, but undecided: ${formatAbbreviatedList(undecided)}.`;
  const lead = `${group.configurations.length === 1 ? 'Within' : 'Fastest within'} ${limit}`;
  return html`${lead}: <b class="chosen">${name}</b>, ${time}.${explainFasterRival(group, configuration, budget)}`;
}

/**
 * Explains why a configuration that looks better on the chart (faster, and within budget) was not chosen.
 * Returns an empty string if there is nothing to explain.
 */
function explainFasterRival(group: ScenarioGroup, chosen: ConfigurationSummary, budget: number): string {
  const getTime = ({ mean }: ConfigurationSummary): number => mean ?? Number.POSITIVE_INFINITY;
  const [fastestRival] = group.configurations
    .filter((configuration) => !isRuledOut(configuration) && countUntimedCrashes(configuration) === 0)
    .filter((configuration) => (configuration.perHour.high ?? Number.POSITIVE_INFINITY) <= budget)
    .filter(
      (configuration) =>
        formatMeasuredSeconds(getTime(configuration)) !== formatMeasuredSeconds(getTime(chosen)) &&
        getTime(configuration) < getTime(chosen),
    )
    .sort((a, b) => getTime(a) - getTime(b));
  if (!fastestRival) return '';
  const worst = describeWorstScenario(fastestRival, budget);
  return worst === undefined ? '' : ` ${fastestRival.name} is faster, but has ${worst}.`;
}

/**
 * Describes the worst scenario that exceeds the budget with 95% confidence, as in "420 per link-hour in
 * gc-pause". Returns undefined if no scenario does.
 */
function describeWorstScenario({ rows, rateUnit }: ConfigurationSummary, budget: number): string | undefined {
  const [worst] = rows
    .filter(({ row }) => (row.figures.perHour.low ?? 0) > budget)
    .sort((a, b) => b.row.figures.perHour.value! - a.row.figures.perHour.value!);
  return (
    worst &&
    `${formatFalsePositiveRate(worst.row.figures.perHour, rateUnit)} per ${formatRateUnitName(rateUnit)} in ${worst.scenario.name}`
  );
}
