/** The figure of detection time against traffic. */
import type { ScenarioResult } from '../../harness/base/result.ts';
import { resolveFalsePositiveBudget } from '../../harness/judge/scoring/budget.ts';
import { findIntervalSweeps } from '../../harness/judge/scoring/frontier.ts';
import { groupScenarios } from '../../harness/judge/scoring/summary.ts';
import {
  hasDetectionTimes,
  intervalPoints,
  statisticOf,
  tradeoffData,
  trafficAxisOf,
  trafficData,
} from '../charts/tradeoff/data.ts';
import { frontierSheet, tradeoffSheet } from '../charts/tradeoff/sheet.ts';
import { sentence } from '../text.ts';

/**
 * Builds the figure of detection time against traffic. Shows the best configuration per heartbeat interval if
 * the run swept intervals, and otherwise all configurations. Returns undefined if all configurations cause
 * the same traffic.
 */
export function frontierFigure(scenarios: readonly ScenarioResult[], width: number): object | undefined {
  const frontiers = findIntervalSweeps(scenarios).map((sweep) => ({
    title: sweep.title ?? '',
    xTitle: `Detection time, ${statisticOf(...sweep.groups)}`,
    yTitle: sentence(trafficAxisOf(sweep.main.configurations).title),
    data: intervalPoints(sweep, resolveFalsePositiveBudget(sweep.main)),
  }));
  if (frontiers.length > 0) return frontierSheet(frontiers, width);

  const panels = groupScenarios(scenarios)
    .filter(hasDetectionTimes)
    .flatMap((group) => {
      const data = trafficData(group, tradeoffData(group, [resolveFalsePositiveBudget(group)]));
      const xTitle = `Detection time, ${statisticOf(group)}`;
      const yTitle = sentence(trafficAxisOf(group.configurations).title);
      return data ? [{ title: group.title ?? '', xTitle, yTitle, data }] : [];
    });
  return panels.length > 0
    ? tradeoffSheet(panels, width, { x: 'seconds', y: 'bytes per second' })
    : undefined;
}
