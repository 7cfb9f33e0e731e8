/** Finds, before a run, by which factor its trials must grow for its budget and its thresholds. */

import type { Threshold } from '../../../base/model/checks.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { findMax, findMin, sumBy } from '../../../base/stats/arrays.ts';
import { isDetector } from '../../../base/subject.ts';
import { isJudgedOnAssumedCrashes, limitsBothKindsOfCrash } from '../assumed-crashes/scenarios.ts';
import { isBudgetDecidedByCalculation, isThresholdDecidedByCalculation } from '../calculation/coverage.ts';
import { estimatePlannedSampleSize } from '../checks/planned-sample.ts';
import { resolvePlannedBudget } from '../totals/budget.ts';
import { groupLinksByFaults } from '../totals/link-groups.ts';
import type { PlannedSampleSizes } from '../totals/metric.ts';
import { computeLengthFactor, findRateNeed, findThresholdNeed } from './needs.ts';

export function computeBudgetFactor(members: readonly PlannedScenario[]): number {
  return members.every(isBudgetDecidedByCalculation) ? 0 : computeCountingFactor(members);
}

/** Returns the factor that the budget needs if it is counted. The scenarios grow alike, and keep their weights. */
export function computeCountingFactor(members: readonly PlannedScenario[]): number {
  const total = sumBy(members, (planned) => estimateWholeSample(planned).observedTime);
  const need = findRateNeed(resolvePlannedBudget(members));
  return computeLengthFactor(need, { observedTime: total / members.length });
}

export function computeThresholdsFactor(
  planned: PlannedScenario,
  thresholds: readonly Threshold[] = planned.checks.thresholds,
): number {
  const factors = thresholds
    .filter((threshold) => !isThresholdDecidedByCalculation(planned, threshold))
    .filter((threshold) => limitsBothKindsOfCrash(planned) || !isJudgedOnAssumedCrashes(planned, threshold))
    .map((threshold) => {
      const sample = estimateWholeSample(planned, threshold.tags.phase);
      return computeLengthFactor(findThresholdNeed(threshold), sample) / findJudgedShare(planned, threshold);
    });
  // No number of trials helps a threshold on a phase without crashes or scored time.
  return findMax([0, ...factors.filter(Number.isFinite)]);
}

/** A limit on the rate per link holds for each group of links, so the smallest group needs the whole sample. */
function findJudgedShare(
  { candidates, planOf }: PlannedScenario,
  { metric, clusterLinks }: Threshold,
): number {
  if (
    metric !== 'false_positive_rate' ||
    clusterLinks ||
    candidates.some(({ pattern }) => !isDetector(pattern))
  )
    return 1;
  const plan = planOf(0);
  return findMin(groupLinksByFaults(plan).map(({ length }) => length)) / plan.links.length;
}

/** A shard runs only some of the trials, but must come to the same length as every other. */
function estimateWholeSample({ scenario, planOf }: PlannedScenario, phase?: string): PlannedSampleSizes {
  const trials = Array.from({ length: scenario.trials }, (_, i) => i);
  return estimatePlannedSampleSize({ trials, planOf }, phase);
}
