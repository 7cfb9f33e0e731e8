/** The figure of detection time against traffic. */
import type { ScenarioResult } from '../../harness/base/result.ts';
import { budgetOf } from '../../harness/judge/scoring/budget.ts';
import { sweepsOf } from '../../harness/judge/scoring/frontier.ts';
import { groupsOf } from '../../harness/judge/scoring/summary.ts';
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

/** The frontier of a sweep of intervals, or else all configurations if they differ in traffic. undefined if nothing differs in traffic. */
export function frontierFigure(scenarios: readonly ScenarioResult[], width: number): object | undefined {
  const frontiers = sweepsOf(scenarios).map((sweep) => ({
    title: sweep.title ?? '',
    xTitle: `Detection time, ${statisticOf(...sweep.groups)}`,
    yTitle: sentence(trafficAxisOf(sweep.main.settings).title),
    data: intervalPoints(sweep, budgetOf(sweep.main)),
  }));
  if (frontiers.length > 0) return frontierSheet(frontiers, width);

  const panels = groupsOf(scenarios)
    .filter(hasDetectionTimes)
    .flatMap((group) => {
      const data = trafficData(group, tradeoffData(group, [budgetOf(group)]));
      const xTitle = `Detection time, ${statisticOf(group)}`;
      const yTitle = sentence(trafficAxisOf(group.settings).title);
      return data ? [{ title: group.title ?? '', xTitle, yTitle, data }] : [];
    });
  return panels.length > 0
    ? tradeoffSheet(panels, width, { x: 'seconds', y: 'bytes per second' })
    : undefined;
}
