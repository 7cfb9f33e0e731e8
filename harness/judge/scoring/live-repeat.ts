/**
 * Compares simulated scenarios with their live repeats, which rerun them on real processes. A simulation
 * usually covers far more time than its live repeat, so false positives are compared by rate rather than by
 * count.
 */

import type { Finding, LiveAgreement, LiveRepeatFigures } from '../../base/result/findings.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { findMax } from '../../base/stats/arrays.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import { findWinningConfigurations } from './answer.ts';
import { resolveFalsePositiveBudget } from './budget.ts';
import {
  type ConfigurationSummary,
  groupScenarios,
  isLiveRepeat,
  isSimulatedShortForm,
  type ScenarioGroup,
} from './summary.ts';
import { BUSY_HOST_WARNING_IDS } from './warnings.ts';

/**
 * Returns the finding that compares a group's simulated results with their live repeats, or an empty list if
 * no repeat ended.
 */
export function buildLiveRepeatFindings(
  group: ScenarioGroup,
  allScenarios: readonly ScenarioResult[],
): Finding[] {
  const { title, scenarios, configurations, repeated } = group;
  const crossChecks = allScenarios.filter((scenario) => isLiveRepeat(scenario, scenarios));
  const shortForms = crossChecks.filter(isSimulatedShortForm);
  const planned = crossChecks.filter((scenario) => !shortForms.includes(scenario));
  const valid = repeated?.scenarios ?? [];
  const reason = planned.flatMap((scenario) => scenario.invalid)[0];
  // The run was interrupted before any live repeat ended.
  if (valid.length === 0 && reason === undefined) return [];
  // Scenarios differ in their false-positive rates. For a fair comparison, only simulated scenarios that have
  // a valid live repeat are included.
  const [simulation] = groupScenarios(
    (shortForms.length > 0 ? shortForms : scenarios).filter(({ name, seed }) =>
      valid.some((live) => live.name === name && live.seed === seed),
    ),
  );
  const budget = resolveFalsePositiveBudget(group);
  const wasBusy = valid.some(({ warnings }) => warnings.some(({ id }) => BUSY_HOST_WARNING_IDS.includes(id)));
  const winnersFirst = [...new Set([...findWinningConfigurations(group), ...configurations])];
  return [
    {
      kind: 'repeated live',
      ...(title !== undefined && { group: title }),
      scenarios: valid.length,
      planned: planned.length,
      ...(reason !== undefined && { reason }),
      ...(wasBusy && { busy: true }),
      trials: { simulated: findMaxTrialCount(scenarios), live: findMaxTrialCount(planned) },
      budget,
      ...(group.rateUnit !== 'hour' && { rateUnit: group.rateUnit }),
      settings: winnersFirst.flatMap(({ label }) => {
        const simulated = findFigures(label, simulation?.configurations);
        const live = findFigures(label, repeated?.configurations);
        if (!simulated || !live) return [];
        const agreement = compareSimulatedAndLiveRates(simulated.perHour, live.perHour, budget);
        return [{ candidate: label, simulated, live, agreement }];
      }),
    },
  ];
}

/**
 * Compares a simulated and a live false-positive rate. The rates disagree if their 95% CIs do not overlap.
 * That happens by chance in under 1% of comparisons, so a run can compare dozens of configurations.
 */
export function compareSimulatedAndLiveRates(
  simulated: Estimate,
  live: Estimate,
  budget: number,
): LiveAgreement {
  if (simulated.value === null || live.value === null) return 'no interval';
  if ((live.low ?? 0) > getUpperBound(simulated)) return 'higher live';
  if (getUpperBound(live) < (simulated.low ?? 0)) return 'lower live';
  // If a confidence bound is missing, the point estimate is used instead. The true bound lies further out, so
  // an overlap found this way is certain.
  const overlaps =
    (live.low ?? live.value) <= (simulated.high ?? simulated.value) &&
    (simulated.low ?? simulated.value) <= (live.high ?? live.value);
  if (!overlaps) return 'no interval';
  // A short run without false positives is compatible with almost any low rate.
  const isBudgetOpen = simulated.value <= budget && getUpperBound(live) > budget;
  return isBudgetOpen ? 'too short' : 'compatible';
}

function getUpperBound({ high }: Estimate): number {
  return high ?? Number.POSITIVE_INFINITY;
}

function findFigures(
  label: string,
  configurations: readonly ConfigurationSummary[] = [],
): Required<LiveRepeatFigures> | undefined {
  const match = configurations.find((configuration) => configuration.label === label);
  if (!match) return undefined;
  const { typical, falsePositives, perHour, observedTime, crashes } = match;
  return { typical, falsePositives, perHour, observedTime, crashes };
}

function findMaxTrialCount(scenarios: readonly ScenarioResult[]): number {
  return findMax(scenarios.map(({ trialCount }) => trialCount.completed));
}
