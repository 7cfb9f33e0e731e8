/**
 * Explains which constraint kept `--fit` from choosing a faster setting, and how much detection time that
 * cost.
 */

import type { FitConstraint } from '../../harness/base/fit.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatList } from '../../harness/base/util/text.ts';
import { findCostliestFitConstraint } from '../../harness/judge/scoring/curves/constraints.ts';
import { listCurvesAtBudget } from '../../harness/judge/scoring/curves/pool.ts';
import type { ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';

/** A setting counts as clearly faster if it saves more than this fraction of the mean detection time. */
export const MIN_CLEAR_TIME_SAVING_SHARE = 0.1;

const CONSTRAINT_CLAUSES: Readonly<Record<FitConstraint, string>> = {
  budget: 'exceed the budget, or leave too little reserve to prove it',
  'milder networks': 'exceed the budget on a milder network',
  'group of links': 'exceed the budget on the worst group of links',
  cliff: 'lie beside a cliff',
  thresholds: 'violate a threshold',
  'tolerated pause': 'tolerate too short a pause',
  'persistent suspicion': 'keep a live peer suspected',
};

interface LimitedSetting {
  readonly name: string;
  readonly mean: Ms;
  readonly constraint: FitConstraint;
  /** The mean detection time that the detector would have without the constraint, if that is clearly shorter. */
  readonly unconstrained: Ms | undefined;
}

/** Returns a sentence for each constraint that kept the fit from choosing a faster setting. */
export function explainFitConstraints(group: ScenarioGroup): string[] {
  return [...Map.groupBy(listLimitedSettings(group), ({ constraint }) => constraint).values()].map(
    explainConstraint,
  );
}

/**
 * Returns a sentence for each constraint of a fit that clearly lengthened detection. It names the fitted
 * settings, but not their detection times.
 */
export function summarizeSlowingFitConstraints(group: ScenarioGroup): string[] {
  const distant = listLimitedSettings(group).filter(({ unconstrained }) => unconstrained !== undefined);
  return [...Map.groupBy(distant, ({ constraint }) => constraint).values()].map((settings) =>
    explainConstraint(settings.map((setting) => ({ ...setting, unconstrained: undefined }))),
  );
}

/** Returns a sentence if a constraint has clearly slowed the detector that would otherwise be the fastest. */
export function explainCostlyFitConstraint(group: ScenarioGroup): string[] {
  const settings = listLimitedSettings(group);
  const [fastestCurve] = listCurvesAtBudget(group, 'average');
  const getTime = ({ unconstrained, mean }: LimitedSetting): Ms => unconstrained ?? mean;
  const [fastest] = settings.toSorted((a, b) => getTime(a) - getTime(b));
  if (fastest?.unconstrained === undefined) return [];
  return fastest.unconstrained <= (fastestCurve?.point.mean ?? Infinity)
    ? [explainConstraint([fastest])]
    : [];
}

/**
 * Returns the sentence that says why the settings could not be faster. They must all have the same
 * constraint.
 */
function explainConstraint(settings: readonly LimitedSetting[]): string {
  const names = settings.map(({ name, mean, unconstrained }) =>
    unconstrained === undefined
      ? name
      : `${name} (${formatMeasuredSeconds(unconstrained)} instead of ${formatMeasuredSeconds(mean)})`,
  );
  return `A faster setting of ${formatList(names, 'or')} would ${CONSTRAINT_CLAUSES[settings[0]!.constraint]}.`;
}

function listLimitedSettings(group: ScenarioGroup): LimitedSetting[] {
  return group.configurations.flatMap((configuration) => {
    const { name, mean } = configuration;
    const cost = findCostliestFitConstraint(configuration, group);
    if (!cost || !mean) return [];
    const unconstrained = cost.time < (1 - MIN_CLEAR_TIME_SAVING_SHARE) * mean ? cost.time : undefined;
    return { name, mean, constraint: cost.constraint, unconstrained };
  });
}
