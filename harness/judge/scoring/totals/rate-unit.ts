/** Chooses the unit in which reports for people show false-positive rates. */

import type { ThresholdCondition } from '../../../base/model/checks.ts';
import type { ScenarioIdentity } from '../../../base/model/scenario-identity.ts';
import { type Rate, type RateScale, toRateScale } from '../../../base/util/rate.ts';

type WithRateUnit = Pick<ScenarioIdentity, 'rateUnit' | 'clusterLinks'>;

/**
 * Returns the fields in which a scenario stores its unit for rates: that of the budget, or else of the
 * strictest limit on a rate. The default, an hour, is not stored.
 */
export function planRateUnit(budget: Rate | undefined, limits: readonly ThresholdCondition[]): WithRateUnit {
  const [strictest] = limits.filter(({ unit }) => unit === '1/h').sort((a, b) => a.value - b.value);
  const rateUnit = budget?.unit ?? strictest?.rateUnit ?? 'hour';
  return rateUnit === 'hour' ? {} : { rateUnit };
}

/**
 * Returns the unit in which to show the rates of several scenarios together: the first that one of them
 * stores. Rates per cluster refer to the largest cluster, whose budget per link is the strictest and so
 * applies to all.
 */
export function resolveRateUnit({ scenarios }: { readonly scenarios: readonly WithRateUnit[] }): RateScale {
  const sizes = scenarios.flatMap(({ clusterLinks }) => clusterLinks ?? []);
  return toRateScale({
    rateUnit: scenarios.find(({ rateUnit }) => rateUnit !== undefined)?.rateUnit,
    clusterLinks: sizes.length > 0 ? Math.max(...sizes) : undefined,
  });
}
