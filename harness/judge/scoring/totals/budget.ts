/**
 * The false-positive budget: how many false positives per link-hour a configuration may have and still be
 * chosen.
 */
import { findOtherBudget } from '../../../base/fit.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { ScenarioIdentity } from '../../../base/model/scenario-identity.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { findMin } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';

/**
 * The default budget, in false positives per link-hour. A judgement call: by the rule of three, three
 * link-hours without a false positive are enough to show that a configuration meets it.
 */
export const DEFAULT_BUDGET_PER_LINK_HOUR = 1;

/**
 * Returns the false-positive budget per link-hour: the requested budget if there is one, or else the
 * strictest threshold on `false_positive_rate`, or else the default.
 */
export function resolveFalsePositiveBudget({
  scenarios,
}: {
  readonly scenarios: readonly ScenarioResult[];
}): number {
  return chooseBudget(scenarios, findRateLimits);
}

export function findConfigurationBudget({
  rows,
}: {
  readonly rows: readonly { readonly scenario: ScenarioResult }[];
}): number {
  return resolveFalsePositiveBudget({ scenarios: rows.map(({ scenario }) => scenario) });
}

/** Returns the budget by which planned scenarios will be ranked. */
export function resolvePlannedBudget(scenarios: readonly PlannedScenario[]): number {
  return chooseBudget(scenarios, listPlannedRateLimits);
}

/** Returns the budget by which one row will be ranked, which differs in a fit to several budgets. */
export function resolvePlannedRowBudget(planned: PlannedScenario, label: string): number {
  return findOtherBudget(planned, label)?.budget ?? resolvePlannedBudget([planned]);
}

function listPlannedRateLimits({ checks }: PlannedScenario): number[] {
  return checks.thresholds
    .filter(({ metric, tags }) => metric === 'false_positive_rate' && Object.keys(tags).length === 0)
    .flatMap(({ op, value }) => (op.startsWith('<') && value > 0 ? value : []));
}

function chooseBudget<S extends ScenarioIdentity>(
  scenarios: readonly S[],
  listRateLimits: (scenario: S) => readonly number[],
): number {
  const requested = scenarios.flatMap(({ budget }) => budget ?? []);
  const limits = requested.length > 0 ? requested : scenarios.flatMap(listRateLimits);
  return limits.length > 0 ? findMin(limits) : DEFAULT_BUDGET_PER_LINK_HOUR;
}

const findRateLimits = memoizeWeak(({ checks }: ScenarioResult): readonly number[] => [
  ...new Set(checks.filter(isFalsePositiveBudgetCheck).map(({ measured }) => measured!.limit)),
]);

/** Returns whether the user set a scenario's budget, directly or as a threshold. */
export function hasWrittenBudget(planned: PlannedScenario): boolean {
  return planned.budget !== undefined || listPlannedRateLimits(planned).length > 0;
}

/** Returns whether the user wrote a check as a threshold on false positives or query accuracy. */
export function isFalsePositiveCheck({ metric = '' }: Pick<CheckResult, 'metric'>): boolean {
  return metric.startsWith('false_positive') || metric.startsWith('query_accuracy');
}

/**
 * Returns whether a check is an upper limit on `false_positive_rate` that can serve as the run's
 * false-positive budget. A threshold that applies only to some detectors or to one phase cannot serve as the
 * budget.
 */
export function isFalsePositiveBudgetCheck({ metric, tags, measured }: CheckResult): boolean {
  return metric === 'false_positive_rate' && tags === undefined && (measured?.limit ?? 0) > 0;
}
