/** Finds, after a run, how long it must be to decide what it left open. */

import type { Ms } from '../../../base/model/cluster.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { sumScoredTime } from '../../../base/result/values.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { HOUR } from '../../../base/util/units.ts';
import { poolFalsePositiveRates } from '../aggregation/pooled-rate.ts';
import { findConfigurationBudget } from '../totals/budget.ts';
import { type ConfigurationSummary, getRowChecks, type RowInScenario } from '../totals/summary.ts';
import { COMPARISON_NEED, computeLengthFactor, findRateNeed, NEEDED_FALSE_POSITIVES } from './needs.ts';

/**
 * A run may choose once a rate at the budget would have this many false positives. That tells half the budget
 * from twice the budget: they give 10 and 40, and the 95% Poisson intervals of both exclude 20.
 */
export const DECISIVE_FALSE_POSITIVES = 20;

/** A longer run is not worth the wait. A judgement call. */
export const MAX_SUGGESTED_RUN_MS: Ms = 100 * HOUR;
/** Above this interval, the longest suggested simulation grows with it, because its cost is its heartbeats. */
const REFERENCE_INTERVAL_MS: Ms = 100;

/** The next run may measure a little differently, so it gets 20% more than this one asks for. A judgement call. */
export const RUN_LENGTH_MARGIN = 1.2;

/** Returns the scored time that each scenario needs before a configuration can be chosen, or 0 if it had it. */
export function estimateTimeToDecide(configuration: ConfigurationSummary): Ms {
  return findMax(configuration.rows.map((scored) => estimateScenarioTime(scored, configuration)));
}

/** Like `estimateTimeToDecide`, in trials. */
export function estimateTrialsToDecide(configuration: ConfigurationSummary): number {
  const factors = configuration.rows.map(
    (scored) =>
      (countRowTrials(scored) * estimateScenarioTime(scored, configuration)) / getTotalScoredTime(scored),
  );
  return Math.round(findMax(factors.filter(Number.isFinite)));
}

/** Returns the scored time that would decide an inconclusive check, or undefined if more time would not help. */
export function estimateTimeToDecideCheck(check: CheckResult, scenario: ScenarioResult): Ms | undefined {
  const row = scenario.rows.find(({ label }) => label === check.row);
  return row && check.moreObservedTime
    ? check.moreObservedTime * getTotalScoredTime({ row, scenario })
    : undefined;
}

function estimateScenarioTime(scored: RowInScenario, configuration: ConfigurationSummary): Ms {
  const { figures } = scored.row;
  const soFar = getTotalScoredTime(scored);
  const longest = findLongestSuggestedRun(scored);
  const measuredFactors = [
    figures.crashes > 0 && !figures.assumesCrashes ? computeLengthFactor(COMPARISON_NEED, figures) : 0,
    ...getRowChecks(scored)
      .map(({ moreObservedTime }) => moreObservedTime ?? 0)
      .filter((factor) => factor * soFar <= longest),
  ].filter((factor) => factor > 1);
  const factor = findMax([
    computeRateFactor(scored, configuration),
    ...measuredFactors.map((measured) => RUN_LENGTH_MARGIN * measured),
  ]);
  return factor > 1 && soFar < longest ? Math.min(longest, factor * soFar) : 0;
}

/** Returns 0 if a row's false-positive rate is proven, or was observed for long enough to choose. */
function computeRateFactor(scored: RowInScenario, configuration: ConfigurationSummary): number {
  const { figures } = scored.row;
  const { cluster, clusterLinks } = scored.scenario;
  const budget = findConfigurationBudget(configuration);
  const pooled = poolFalsePositiveRates(configuration.rows.map(({ row }) => row.figures));
  const bound = pooled.high ?? (pooled.value ? Infinity : 0);
  if (figures.perHour.isCalculated || bound <= budget) return 0;
  const factor = computeLengthFactor(findRateNeed(budget), figures);
  const toChoose = (factor * DECISIVE_FALSE_POSITIVES) / NEEDED_FALSE_POSITIVES;
  const isBeyondReach = toChoose * getTotalScoredTime(scored) > findLongestSuggestedRun(scored);
  if (toChoose <= 1 || (clusterLinks && isBeyondReach)) return 0;
  // A simulation gets the length that it would choose by itself. Real time is dear, so it gets the least.
  if (cluster === 'simulated' || cluster === 'live') return factor;
  return RUN_LENGTH_MARGIN * (pooled.value ? toChoose : bound / budget);
}

export function findLongestSuggestedRun({ scenario: { cluster, interval } }: RowInScenario): Ms {
  const isCheaper = cluster === 'simulated' && interval > REFERENCE_INTERVAL_MS;
  return isCheaper ? (MAX_SUGGESTED_RUN_MS * interval) / REFERENCE_INTERVAL_MS : MAX_SUGGESTED_RUN_MS;
}

/** Returns the total duration of the scored phases over all trials of a row. */
export function getTotalScoredTime(scored: RowInScenario): Ms {
  const { phases } = scored.row.timing ?? scored.scenario;
  return sumScoredTime(phases) * countRowTrials(scored);
}

/**
 * Returns the number of trials from which a row was computed. This can be fewer than the scenario's trials,
 * because each protocol runs in its own trials. A long run stores sums over several trials, and the count is
 * then rounded to a whole number of such sums.
 */
export function countRowTrials({ row: { trials }, scenario }: RowInScenario): number {
  const { trialsPerEntry = 1 } = trials?.observed ?? scenario.trials;
  return (trials?.falsePositives.length ?? 1) * trialsPerEntry;
}
