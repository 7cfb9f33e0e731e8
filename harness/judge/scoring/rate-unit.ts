/** Chooses the unit in which reports for people show false-positive rates. */

import type { ThresholdCondition } from '../../base/model/checks.ts';
import type { ScenarioIdentity } from '../../base/model/scenario-identity.ts';
import type { Rate, RateUnit } from '../../base/util/rate.ts';

type WithRateUnit = Pick<ScenarioIdentity, 'rateUnit'>;

/**
 * Returns the field that stores the unit of the budget, or else of the strictest limit on a rate. The default,
 * an hour, is not stored.
 */
export function planRateUnit(budget: Rate | undefined, limits: readonly ThresholdCondition[]): WithRateUnit {
  const [strictest] = limits.filter(({ unit }) => unit === '1/h').sort((a, b) => a.value - b.value);
  const rateUnit = budget?.unit ?? strictest?.rateUnit ?? 'hour';
  return rateUnit === 'hour' ? {} : { rateUnit };
}

/** Returns the one unit for scenarios that are shown together: the first that one of them stores. */
export function resolveRateUnit({ scenarios }: { readonly scenarios: readonly WithRateUnit[] }): RateUnit {
  return scenarios.find(({ rateUnit }) => rateUnit !== undefined)?.rateUnit ?? 'hour';
}
