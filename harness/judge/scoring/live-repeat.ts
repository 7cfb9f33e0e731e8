/** Compares the live repeats of simulated scenarios with the simulation. Their exposures differ a hundredfold, so only rates compare. */

import type { Finding, LiveAgreement, Repeated, ScenarioResult } from '../../base/result.ts';
import { greatest } from '../../base/stats/arrays.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import { winnersOf } from './answer.ts';
import { budgetOf } from './budget.ts';
import { type Group, groupsOf, isRepeat, type Setting } from './summary.ts';
import { BUSY } from './warnings.ts';

export function repeatedIn(group: Group, all: readonly ScenarioResult[]): Finding[] {
  const { title, scenarios, settings, repeated } = group;
  const planned = all.filter((one) => isRepeat(one, scenarios));
  const valid = repeated?.scenarios ?? [];
  const reason = planned.flatMap((one) => one.invalid)[0];
  // The run was interrupted before any live repeat ended.
  if (valid.length === 0 && reason === undefined) return [];
  // Scenarios differ in their rates, so the simulated side leaves out those without a valid live repeat.
  const [simulation] = groupsOf(scenarios.filter(({ id }) => valid.some(({ repeats }) => repeats === id)));
  const budget = budgetOf(group);
  const wasBusy = valid.some(({ warnings }) => warnings.some(({ id }) => BUSY.includes(id)));
  const winnersFirst = [...new Set([...winnersOf(group), ...settings])];
  return [
    {
      kind: 'repeated live',
      ...(title !== undefined && { group: title }),
      scenarios: valid.length,
      planned: planned.length,
      ...(reason !== undefined && { reason }),
      ...(wasBusy && { busy: true }),
      trials: { simulated: mostTrials(scenarios), live: mostTrials(planned) },
      budget,
      settings: winnersFirst.flatMap(({ label }) => {
        const simulated = figuresOf(label, simulation?.settings);
        const live = figuresOf(label, repeated?.settings);
        if (!simulated || !live) return [];
        const agreement = compareRates(simulated.perHour, live.perHour, budget);
        return [{ candidate: label, simulated, live, agreement }];
      }),
    },
  ];
}

/**
 * Two rates disagree if their 95% intervals do not overlap. That happens by chance in under 1% of comparisons, so a run can compare
 * dozens of configurations.
 */
export function compareRates(simulated: Estimate, live: Estimate, budget: number): LiveAgreement {
  if (simulated.value === null || live.value === null) return 'no interval';
  if ((live.low ?? 0) > upperBound(simulated)) return 'higher live';
  if (upperBound(live) < (simulated.low ?? 0)) return 'lower live';
  // A missing bound lies beyond the value, so intervals that overlap without it surely do.
  const overlaps =
    (live.low ?? live.value) <= (simulated.high ?? simulated.value) &&
    (simulated.low ?? simulated.value) <= (live.high ?? live.value);
  if (!overlaps) return 'no interval';
  // A short run without false positives is compatible with almost any low rate.
  const isBudgetOpen = simulated.value <= budget && upperBound(live) > budget;
  return isBudgetOpen ? 'too short' : 'compatible';
}

function upperBound({ high }: Estimate): number {
  return high ?? Number.POSITIVE_INFINITY;
}

function figuresOf(label: string, settings: readonly Setting[] = []): Required<Repeated> | undefined {
  const setting = settings.find((one) => one.label === label);
  if (!setting) return undefined;
  const { typical, falsePositives, perHour, observedTime, crashes } = setting;
  return { typical, falsePositives, perHour, observedTime, crashes };
}

function mostTrials(scenarios: readonly ScenarioResult[]): number {
  return greatest(scenarios.map(({ trialCount }) => trialCount.completed));
}
