/**
 * Builds the trade-off chart for report sections. The HTML page of a run and `--figure` draw the same
 * Vega-Lite layers.
 */

import { formatRateUnitName } from '../../../harness/base/util/rate.ts';
import type { ScenarioGroup } from '../../../harness/judge/scoring/totals/summary.ts';
import { DEFAULT_CHART_WIDTH_PX } from '../theme.ts';
import { noteCalculatedRatesInAxisTitle } from './calculated-line.ts';
import { buildTradeoffData, hasDetectionTimes } from './data.ts';
import { buildStandaloneTradeoffChart } from './sheet.ts';

/**
 * Builds a trade-off chart with one panel per scenario group. Returns undefined if no group has detection
 * times.
 */
export function buildTradeoffChart(groups: readonly ScenarioGroup[]): object | undefined {
  const panels = groups.filter(hasDetectionTimes).map((group) => ({
    title: group.title ?? '',
    xTitle: 'Mean detection time',
    yTitle: `False positives per ${formatRateUnitName(group.rateUnit)}`,
    data: buildTradeoffData(group),
  }));
  return panels.length > 0
    ? buildStandaloneTradeoffChart(panels.map(noteCalculatedRatesInAxisTitle), DEFAULT_CHART_WIDTH_PX)
    : undefined;
}
