/** The false-positive budget: how many false positives per link-hour a configuration may have and still be chosen. */
import type { Check, ScenarioResult } from '../../base/result.ts';
import { least } from '../../base/stats/arrays.ts';
import { oncePer } from '../../base/stats/once.ts';

/** Per link-hour. Three link-hours without a false positive are enough to show it. */
const DEFAULT_BUDGET = 1;

/** The budget that was asked for, or else the strictest threshold on `false_positive_rate`, or else the default. */
export function budgetOf({ scenarios }: { readonly scenarios: readonly ScenarioResult[] }): number {
  const requested = scenarios.flatMap(({ budget }) => budget ?? []);
  const limits = requested.length > 0 ? requested : scenarios.flatMap(rateLimitsIn);
  return limits.length > 0 ? least(limits) : DEFAULT_BUDGET;
}

const rateLimitsIn = oncePer(({ checks }: ScenarioResult): readonly number[] => [
  ...new Set(checks.filter(isBudgetCheck).map(({ measured }) => measured!.limit)),
]);

/** A threshold that selects some detectors or one phase is no budget for the whole run. */
export function isBudgetCheck({ condition, phase, measured }: Check): boolean {
  return /^false_positive_rate\s*</.test(condition) && phase === null && (measured?.limit ?? 0) > 0;
}
