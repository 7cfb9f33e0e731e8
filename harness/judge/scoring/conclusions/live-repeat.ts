/** Compares simulated scenarios with their live repeats, which rerun them on real processes. */

import type { Finding, LiveAgreement, LiveRepeatFigures } from '../../../base/result/findings.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import type { Deviation } from '../../../base/stats/permutation-test.ts';
import { getRatePeriod } from '../../../base/util/rate.ts';
import { resolveFalsePositiveBudget } from '../totals/budget.ts';
import {
  type ConfigurationSummary,
  groupScenarios,
  isLiveRepeat,
  isSimulatedShortForm,
  type ScenarioGroup,
} from '../totals/summary.ts';
import { decide } from './decision.ts';
import { findLiveDeviations } from './live-deviations.ts';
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
  // Invalid simulations are compared too, because a live repeat is meant to expose a wrong simulator.
  const shortForms = crossChecks
    .filter(isSimulatedShortForm)
    .map((scenario) => ({ ...scenario, invalid: [] }));
  const planned = crossChecks.filter((scenario) => !isSimulatedShortForm(scenario));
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
  const winnersFirst = [...decide(group).winners, ...configurations, ...(repeated?.configurations ?? [])];
  const labels = [...new Set(winnersFirst.map(({ label }) => label))];
  const repeats = valid.flatMap((live) => {
    const simulated = simulation?.scenarios.find(
      ({ name, seed }) => live.name === name && live.seed === seed,
    );
    return simulated ? { live, simulated } : [];
  });
  const deviations = findLiveDeviations(repeats, labels);
  const isHarsher = planned.some((scenario) => scenario.isHarsher);
  return [
    {
      kind: 'repeated live',
      ...(title !== undefined && { group: title }),
      scenarios: valid.length,
      planned: planned.length,
      ...(reason !== undefined && { reason }),
      ...(wasBusy && { busy: true }),
      trials: {
        simulated: findMaxTrialCount(simulation?.scenarios ?? scenarios),
        live: findMaxTrialCount(planned),
      },
      budget,
      ...(isHarsher && { isHarsher }),
      ...(getRatePeriod(group.rateUnit) !== 'hour' && { rateUnit: getRatePeriod(group.rateUnit) }),
      settings: labels.flatMap((label) => {
        const simulated = findFigures(label, simulation?.configurations);
        const live = findFigures(label, repeated?.configurations);
        if (!simulated || !live) return [];
        const deviation = deviations.get(label);
        // A short run without false positives is compatible with almost any low rate.
        const isBudgetOpen =
          !isHarsher && (simulated.perHour.value ?? 0) <= budget && (live.perHour.high ?? Infinity) > budget;
        const agreement = judgeAgreement(deviation?.falsePositives, isBudgetOpen);
        const detection = deviation && DETECTION_DISAGREEMENTS[deviation.detectionTime];
        return [{ candidate: label, simulated, live, agreement, ...(detection && { detection }) }];
      }),
    },
  ];
}

const DETECTION_DISAGREEMENTS = { higher: 'slower live', lower: 'faster live', none: undefined } as const;

function judgeAgreement(deviation: Deviation | undefined, isBudgetOpen: boolean): LiveAgreement {
  if (deviation === undefined) return 'no interval';
  if (deviation !== 'none') return `${deviation} live`;
  return isBudgetOpen ? 'too short' : 'compatible';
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
