/**
 * Plans the simulation that would settle an open choice between configurations, or finds that none would.
 * Stored findings hold only the minimum length of such a run, from which on `choice.ts` chooses among the
 * configurations that are proven acceptable.
 */

import type { Ms } from '../../../base/model/cluster.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { HOUR } from '../../../base/util/units.ts';
import { meetsBudget } from '../conclusions/choice.ts';
import { type ConfigurationSummary, getRowChecks } from '../totals/summary.ts';
import {
  estimateTimeToDecide,
  findLongestSuggestedRun,
  getTotalScoredTime,
  RUN_LENGTH_MARGIN,
} from './scored.ts';

/**
 * A rate that a run of the needed length leaves open is near the budget. It is worth observing until its interval
 * is within this fraction of the budget. Halving that would take four times as long. A judgement call.
 */
const RATE_RESOLUTION = 0.1;

export type LongerSimulation =
  /** `observe` is the scored time that each scenario needs. */
  | { readonly kind: 'decisive'; readonly observe: Ms }
  /** The run is as long as is useful, and these rates still cannot be told from the budget. */
  | { readonly kind: 'too close to the budget'; readonly configurations: readonly ConfigurationSummary[] }
  /** Even without a false positive, the longest suggested run cannot show that the budget is met. */
  | { readonly kind: 'budget too low' }
  /** Each configuration has a check that the longest suggested run would leave inconclusive. */
  | { readonly kind: 'checks too close'; readonly longest: Ms }
  /** More time would change nothing. */
  | { readonly kind: 'settled' };

/**
 * @param open the configurations that could still be the best
 * @param minimum the scored time that `choice.ts` asks for, or 0
 */
export function planLongerSimulation(
  open: readonly ConfigurationSummary[],
  budget: number,
  minimum: Ms,
): LongerSimulation {
  const unproven = open.filter((configuration) => hasOpenRate(configuration, budget));
  const longest = findMax(open.map(({ rows }) => findLongestSuggestedRun(rows[0]!)));
  const scaleTime = ({ rows }: ConfigurationSummary, factor: number): Ms =>
    factor * findMax(rows.map(getTotalScoredTime));
  // By the rule of three, even a run without a false positive proves a rate only in 3 / rate.
  const isUnprovable = (configuration: ConfigurationSummary): boolean =>
    scaleTime(configuration, (3 * HOUR) / budget / configuration.observedTime) > longest;
  if (unproven.some(isUnprovable)) return { kind: 'budget too low' };
  if (open.length > 0 && open.every(hasUndecidableCheck)) return { kind: 'checks too close', longest };
  const toResolve = unproven.map((other) => {
    const { value, high } = other.perHour;
    const factor = (((high ?? 0) - (value ?? 0)) / (RATE_RESOLUTION * budget)) ** 2;
    return factor > 1 && scaleTime(other, 1) < longest ? scaleTime(other, RUN_LENGTH_MARGIN * factor) : 0;
  });
  const toChoose = findMax([minimum, ...unproven.map(estimateTimeToDecide)]);
  const observe = toChoose > 0 ? toChoose : Math.min(longest, findMax([0, ...toResolve]));
  if (observe > 0) return { kind: 'decisive', observe };
  return unproven.length > 0
    ? { kind: 'too close to the budget', configurations: unproven }
    : { kind: 'settled' };
}

function hasOpenRate(configuration: ConfigurationSummary, budget: number): boolean {
  const upperBound = configuration.perHour.high ?? Number.POSITIVE_INFINITY;
  return configuration.observedTime > 0 && meetsBudget(configuration) === undefined && upperBound > budget;
}

function hasUndecidableCheck({ rows }: ConfigurationSummary): boolean {
  return rows.some((scored) =>
    getRowChecks(scored).some(
      ({ moreObservedTime }) =>
        (moreObservedTime ?? 0) * getTotalScoredTime(scored) > findLongestSuggestedRun(scored),
    ),
  );
}
