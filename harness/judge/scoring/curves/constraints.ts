/** Finds what rules out the settings of a trade-off curve that are within the budget on average. */

import { type FitConstraint, findFittedSetting } from '../../../base/fit.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { meetsBudget } from '../conclusions/choice.ts';
import { resolveFalsePositiveBudget } from '../totals/budget.ts';
import { isLinkGroupOverLimit } from '../totals/link-groups.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../totals/summary.ts';
import { isSameStep } from './points.ts';
import { listCurvesAtBudget, type PooledCurve, type PooledCurvePoint } from './pool.ts';

/** Consecutive settings of a curve. One constraint rules out those whose average is within the budget. */
export type RuledOutRange = DecidingTrials & {
  readonly constraint: FitConstraint;
  /** The mean detection time at which the range begins. */
  readonly from: Ms;
  /** The mean detection time of the first setting after the range. */
  readonly until: Ms;
};

/** The trials of the curve can differ from the tuning trials by chance. */
type DecidingTrials =
  | { readonly trials: 'tuning' }
  /** `provenRate` is a lower bound on the rate of the worst links, per hour, for every setting in the range. */
  | { readonly trials: 'curve'; readonly provenRate: number };

/**
 * Lists the ruled-out parts of a curve, the fastest first. After a fit, its tuning trials have ruled out what is
 * faster than the fitted setting. Other settings are judged on their groups of links, as a row is.
 */
export function listRuledOutRanges(curve: PooledCurve, group: ScenarioGroup): RuledOutRange[] {
  const { configurations, points } = curve;
  const budget = resolveFalsePositiveBudget(group);
  const byFit = findCostliestFitConstraint(configurations[0]!, group)?.constraint;
  const fittedMean = byFit ? configurations[0]!.mean! : 0;
  const ranges: RuledOutRange[] = [];
  if (byFit && points[0]!.mean < fittedMean)
    ranges.push({ constraint: byFit, trials: 'tuning', from: points[0]!.mean, until: fittedMean });
  const isOverBudget = ({ perHour }: PooledCurvePoint): boolean => (perHour.value ?? 0) > budget;
  for (const [i, point] of points.entries()) {
    const { mean, worstLinks } = point;
    if (mean < fittedMean || isOverBudget(point)) continue;
    if (!worstLinks || !isLinkGroupOverLimit(worstLinks, budget)) continue;
    if (configurations.some((configuration) => isClearedBy(configuration, point))) continue;
    // The line crosses the budget between a setting above it and this one.
    const previous = points[i - 1];
    const from = previous && isOverBudget(previous) ? Math.max(previous.mean, fittedMean) : mean;
    const last = ranges.at(-1);
    const continued = last?.trials === 'curve' && last.until >= from ? last : undefined;
    if (continued) ranges.pop();
    ranges.push({
      constraint: 'group of links',
      trials: 'curve',
      provenRate: Math.min(worstLinks.low, continued?.provenRate ?? Infinity),
      from: continued?.from ?? from,
      until: (points[i + 1] ?? point).mean,
    });
  }
  return ranges;
}

/**
 * Whether a row that keeps the budget on its links vouches for a setting, because that is slower or on its step.
 * The row decides, since a curve estimates its bounds from other blocks of time, and maybe from fewer trials.
 */
function isClearedBy(configuration: ConfigurationSummary, { mean, perHour }: PooledCurvePoint): boolean {
  if (configuration.flaw !== undefined || meetsBudget(configuration) === false) return false;
  const isSlower = mean >= (configuration.mean ?? Infinity);
  return isSlower || isSameStep(perHour.value ?? 0, configuration.perHour.value ?? 0);
}

/**
 * Returns the constraint that slowed a fitted setting most, and the mean detection time without it. The cost
 * of milder networks comes from the fit, because they may also have changed parameters that the curve does
 * not vary.
 */
export function findCostliestFitConstraint(
  configuration: ConfigurationSummary,
  group: ScenarioGroup,
): { constraint: FitConstraint; time: Ms } | undefined {
  const { label, mean, rows } = configuration;
  const outcome = findFittedSetting(rows[0]!.scenario, label)?.outcome;
  if (!outcome || outcome.kind === 'not fitted' || !mean) return undefined;
  const { limitedBy, decidedBy } = outcome;
  const own = listCurvesAtBudget(group, 'average').find(({ curve }) =>
    curve.configurations.includes(configuration),
  );
  const atBudget = own?.point.mean ?? mean;
  const withoutVariants = decidedBy && mean / (1 + decidedBy.slowdown);
  if (withoutVariants && (withoutVariants < atBudget || !limitedBy))
    return { constraint: 'milder networks', time: withoutVariants };
  return limitedBy && { constraint: limitedBy, time: atBudget };
}
