/** The figure of detection time against traffic. */
import type { ScenarioResult } from '../../harness/base/result.ts';
import { findIntervalSweeps } from '../../harness/judge/scoring/conclusions/frontier.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import {
  buildHeartbeatIntervalPoints,
  buildTradeoffData,
  buildTrafficTradeoffData,
  describeSweepTrafficAxis,
  describeTrafficAxis,
  hasDetectionTimes,
} from '../charts/tradeoff/data.ts';
import { buildStandaloneFrontierChart, buildStandaloneTradeoffChart } from '../charts/tradeoff/sheet.ts';
import { capitalizeFirstLetter } from '../wording/text.ts';

/**
 * Builds the figure of detection time against traffic. Shows the best configuration per heartbeat interval if
 * the run swept intervals, and otherwise all configurations. Returns undefined if all configurations cause
 * the same traffic.
 */
export function buildTrafficFrontierFigure(
  scenarios: readonly ScenarioResult[],
  width: number,
): object | undefined {
  const frontiers = findIntervalSweeps(scenarios).map((sweep) => ({
    title: sweep.title ?? '',
    xTitle: 'Mean detection time',
    yTitle: capitalizeFirstLetter(describeSweepTrafficAxis(sweep).title),
    data: buildHeartbeatIntervalPoints(sweep),
  }));
  if (frontiers.length > 0) return buildStandaloneFrontierChart(frontiers, width);

  const panels = groupScenarios(scenarios)
    .filter(hasDetectionTimes)
    .flatMap((group) => {
      const data = buildTrafficTradeoffData(group, buildTradeoffData(group));
      const xTitle = 'Mean detection time';
      const yTitle = capitalizeFirstLetter(describeTrafficAxis(group.configurations).title);
      return data ? [{ title: group.title ?? '', xTitle, yTitle, data }] : [];
    });
  return panels.length > 0
    ? buildStandaloneTradeoffChart(panels, width, { x: 'seconds', y: 'bytes per second' })
    : undefined;
}
