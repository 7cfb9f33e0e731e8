/** Lets a calculated rate decide the limits that the user wrote: the budget, and the thresholds on the rate. */
import type { Ms } from '../../../base/model/cluster.ts';
import type {
  CalculatedFalsePositiveRate,
  CalculatedPass,
  CalculationReach,
} from '../../../base/result/calculation.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import type { Estimate, Interval } from '../../../base/stats/intervals.ts';
import {
  formatDurationCoarse,
  formatDurationSpaced,
  formatMeasuredSeconds,
} from '../../../base/util/format-time.ts';
import {
  formatCalculatedRate,
  formatRateUnitName,
  RATE_UNITS,
  toRateScale,
} from '../../../base/util/rate.ts';
import { formatThreeDigits, HOUR } from '../../../base/util/units.ts';
import { isFalsePositiveBudgetCheck } from '../totals/budget.ts';
import { formatLinkCount } from '../totals/prose.ts';
import { isHighestSearchedLoss } from './fixed-rate.ts';
import { MAX_TIMEOUT_INTERVALS } from './link-model.ts';

/** Whether both bounds of a calculated rate lie on one side of a limit. */
export function doBoundsDecideLimit({ low, high }: Interval, limit: number): boolean {
  return high < limit || low > limit;
}

/** Converts the bounds of a calculated rate to an estimate, whose value is the high bound. */
export function toCalculatedEstimate({ low, high }: Interval): Estimate {
  return { value: high, low, high, isCalculated: true };
}

/** Returns a row whose `figures.perHour` is the rate that decides the budget. Stored rows keep their count. */
export function withBudgetDecidingRate(row: Row, scenario: ScenarioResult, budget: number): Row {
  const { calculated, figures } = row;
  if (!calculated) return row;
  // The default budget is always counted.
  if (scenario.budget === undefined && !scenario.checks.some(isFalsePositiveBudgetCheck)) return row;
  if (calculated.kind === 'contradicted')
    return { ...row, figures: { ...figures, perHour: { value: figures.perHour.value, low: 0, high: null } } };
  if (!doBoundsDecideLimit(calculated, budget)) return row;
  return { ...row, figures: { ...figures, perHour: toCalculatedEstimate(calculated) } };
}

/** Replaces the verdict of a count on a threshold on the rate. Other checks are returned unchanged. */
export function decideCheckByCalculation(
  check: CheckResult,
  rate: CalculatedFalsePositiveRate | undefined,
): CheckResult {
  const { measured } = check;
  if (!rate || !measured || check.metric !== 'false_positive_rate') return check;
  if (measured.value === null || check.endless) return check;
  const { moreObservedTime: _, ...unhinted } = check;
  const scale = toRateScale(measured);
  const size = measured.clusterLinks ? ` (${formatLinkCount(measured.clusterLinks)})` : '';
  const figure = `${formatCalculatedRate(rate, scale)} per ${formatRateUnitName(scale)}${size}`;
  if (rate.kind === 'contradicted') {
    const why = `the count contradicts the calculated ${figure}, so neither is trusted`;
    return { ...unhinted, verdict: 'inconclusive', why };
  }
  if (!doBoundsDecideLimit(rate, measured.limit)) {
    const reason = rate.beyond ? describeReach(rate.beyond) : `The calculated ${figure} cannot decide it`;
    return { ...check, why: `${check.why}. ${reason}` };
  }
  const pass = rate.passes.find(({ limit }) => limit === measured.limit);
  const conditions = pass
    ? `, if these are the only faults. ${describePassConditions(pass, rate.toleratedOutage)}`
    : '';
  // Drop the link to the row's metric, which holds the counted rate and not the calculated one.
  const { metric: _metric, ...limit } = measured;
  return {
    ...unhinted,
    verdict: pass ? 'pass' : 'fail',
    why: `${figure} by calculation${conditions}`,
    measured: { ...limit, value: rate.high, low: rate.low, high: rate.high, isCalculated: true },
  };
}

/** Says why a timeout is not calculated, in a sentence without the final full stop. */
export function describeReach({ timeout, limitedBy }: CalculationReach): string {
  const reason =
    limitedBy === 'intervals'
      ? `which is ${MAX_TIMEOUT_INTERVALS} intervals`
      : 'because a longer one can span two pauses';
  return `The calculation reaches only to a timeout of ${formatDurationSpaced(timeout)}, ${reason}`;
}

/** Says which loss and outage would break a calculated limit, in two sentences without the final full stop. */
export function describePassConditions({ limit, maxLoss }: CalculatedPass, toleratedOutage: Ms): string {
  const loss =
    maxLoss < MIN_SHOWN_LOSS
      ? `Even a loss of ${formatMaxLoss(MIN_SHOWN_LOSS)} breaks the limit`
      : `The limit holds ${describeMaxLoss(maxLoss)}`;
  const outage =
    toleratedOutage > 0 ? `An outage above ${formatMeasuredSeconds(toleratedOutage)}` : 'One lost heartbeat';
  return `${loss}. ${outage} can trip the setting, and the limit allows each link one false positive in ${formatRecurrence(HOUR / limit)}`;
}

function formatRecurrence(time: Ms): string {
  const years = time / RATE_UNITS.year.ms;
  return years < 2
    ? formatDurationCoarse(time)
    : `${Number(years.toPrecision(2)).toLocaleString('en')} years`;
}

const MIN_SHOWN_LOSS = 1e-5;

/** Formats the highest packet loss at which a limit holds, as in `2.04%`, `< 0.001%` or `≥ 50%`. */
export function formatMaxLoss(loss: number): string {
  const percentage = `${formatThreeDigits(100 * Math.max(loss, MIN_SHOWN_LOSS))}%`;
  if (loss < MIN_SHOWN_LOSS) return `< ${percentage}`;
  return isHighestSearchedLoss(loss) ? `≥ ${percentage}` : percentage;
}

/** Says in words that follow "holds" up to which packet loss a limit does. */
export function describeMaxLoss(loss: number): string {
  return isHighestSearchedLoss(loss)
    ? `even at a loss of ${formatThreeDigits(100 * loss)}%`
    : `up to a loss of ${formatMaxLoss(loss)}`;
}
