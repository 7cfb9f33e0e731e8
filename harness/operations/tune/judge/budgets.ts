/** Finds the settings that matter on a trace without a target: the fastest one within each of a few budgets. */
import type { Rate, RateUnit } from '../../../base/util/rate.ts';
import { RATE_UNITS } from '../../../base/util/rate.ts';
import { HOUR } from '../../../base/util/units.ts';
import { TIE_RATIO } from '../../../judge/scoring/conclusions/choice.ts';
import { isEligibleForParetoFront } from '../../../judge/tuning/frontier.ts';
import type { ConfigurationReplayResult, TraceCurves } from '../../../judge/tuning/result.ts';

function toRate(count: number, unit: RateUnit): Rate {
  return { perHour: (count * HOUR) / RATE_UNITS[unit].ms, unit, scope: 'link' };
}

/** From the strictest to the loosest. */
const ROUND_BUDGETS: readonly Rate[] = [
  ...(['month', 'week', 'day', 'hour'] as const).map((unit) => toRate(1, unit)),
  ...[10, 100, 1000, 10_000].map((count) => toRate(count, 'hour')),
];
const MAX_BUDGETS = 3;

export interface SettingAtBudget {
  readonly budget: Rate;
  readonly point: ConfigurationReplayResult;
}

/** Starts at the strictest round budget that the upper bound of any setting meets. */
export function listSettingsAtBudgets({ curves, today }: TraceCurves): SettingAtBudget[] {
  const points = [...today, ...curves.flatMap((curve) => curve.points)];
  return ROUND_BUDGETS.flatMap((budget) => {
    const point = findFastestWithinBudget(points, budget);
    return point ? { budget, point } : [];
  }).slice(0, MAX_BUDGETS);
}

/** The fixed timeout wins a tie, because it has the fewest parameters to fit the trace by chance. */
export function findFastestWithinBudget(
  points: readonly ConfigurationReplayResult[],
  { perHour }: Rate,
): ConfigurationReplayResult | undefined {
  const getCost = ({ detector, detection }: ConfigurationReplayResult): number =>
    detection.mean! / (detector === 'fixed' ? TIE_RATIO : 1);
  return points
    .filter((point) => isEligibleForParetoFront(point, 'p99') && point.detection.mean !== null)
    .filter(({ rate }) => (rate.high ?? Infinity) < perHour)
    .toSorted((a, b) => getCost(a) - getCost(b))[0];
}
