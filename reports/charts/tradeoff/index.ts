/**
 * The entry point of the trade-off charts. The HTML page of a run, `--figure` and report sections all draw
 * the same layers.
 */
import { resolveFalsePositiveBudget } from '../../../harness/judge/scoring/budget.ts';
import type { ScenarioGroup } from '../../../harness/judge/scoring/summary.ts';
import { WIDTH } from '../theme.ts';
import { hasDetectionTimes, statisticOf, tradeoffData } from './data.ts';
import { tradeoffSheet } from './sheet.ts';

export const RATE_TITLE = 'False positives per link-hour';

/** Builds a trade-off chart with one panel per group. Returns undefined if no group has detection times. */
export function tradeoffChart(groups: readonly ScenarioGroup[]): object | undefined {
  const panels = groups.filter(hasDetectionTimes).map((group) => ({
    title: group.title ?? '',
    xTitle: `Detection time, ${statisticOf(group)}`,
    yTitle: RATE_TITLE,
    data: tradeoffData(group, [resolveFalsePositiveBudget(group)]),
  }));
  return panels.length > 0 ? tradeoffSheet(panels, WIDTH) : undefined;
}
