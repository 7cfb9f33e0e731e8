/** The top of the page: the budget selector, the trade-off, the frontier, and a panel for each scenario. */

import { pluralize } from '../../../harness/base/util/text.ts';
import { budgetOf } from '../../../harness/judge/scoring/budget.ts';
import { type Sweep, sweepsOf } from '../../../harness/judge/scoring/frontier.ts';
import { hasDetectionTimes, tradeoffData, trafficData } from '../../charts/tradeoff/data.ts';
import { isNoneSeen } from '../../charts/tradeoff/frame.ts';
import type { TradeoffData } from '../../charts/tradeoff/model.ts';
import { showHeartbeatInterval } from '../../quantities.ts';
import { type Html, html } from '../markup.ts';
import { budgetsAround } from './budget.ts';
import { budgetSelector, budgetStatement } from './budget-selector.ts';
import { chartHeight, frontierFigure, lanesFigure, tradeoffFigure, trafficFigure } from './chart-figures.ts';
import type { RunPage, ShownGroup } from './page.ts';
import { scenarioPanels } from './scenario-panels.ts';

/** The charts of further projects are collapsed. */
const MAX_OPEN_GROUPS = 2;
/** A run with hundreds of projects would make the page slow. */
const MAX_GROUPS = 12;

export async function chartsSection(page: RunPage): Promise<Html> {
  // a single configuration without crashes has one number, which the headline gives
  const groups = page.mainGroups.filter((group) => hasDetectionTimes(group) || group.settings.length > 1);
  if (groups.length === 0) return html``;
  const drawn = groups.slice(0, MAX_GROUPS);
  const parts = await Promise.all(
    drawn.map(async (group, index) => {
      const sweep = sweepsOf(page.result.scenarios).find(({ main }) => main.scenarios === group.scenarios);
      const charts = await groupCharts(group, sweep, index === 0, page);
      if (groups.length === 1) return charts;
      const title = sweep?.title ?? group.title;
      const statement = budgetStatement(group);
      return index < MAX_OPEN_GROUPS
        ? html`<h2 class="group">${title}</h2>${statement}${charts}`
        : html`<details><summary><b>${title}</b></summary>${statement}${charts}</details>`;
    }),
  );
  const omitted = groups.length - drawn.length;
  return html`<section class="charts" aria-label="Trade-off">${budgetSelector(drawn)}
${parts}${omitted > 0 && html`<p class="aside">Charts are omitted for ${omitted} more. The tables below have their values.</p>`}</section>`;
}

async function groupCharts(
  group: ShownGroup,
  sweep: Sweep | undefined,
  isFirst: boolean,
  page: RunPage,
): Promise<Html> {
  const level = page.mainGroups.length === 1 ? 2 : 3;
  const data = tradeoffData(group, budgetsAround(budgetOf(group)));
  const second = await secondFigure(group, sweep, data, level);
  const main = await tradeoffFigure(group, data, { level, isAlone: second === undefined });
  const panels = await scenarioPanels(group, data, page);
  const shownPanels =
    isFirst || panels.text === ''
      ? panels
      : html`<details><summary>${pluralize(group.scenarios.length, 'scenario')}</summary>${panels}</details>`;
  return html`<div class="chart-row${second === undefined && ' alone'}">${main}${second}</div>
${shownPanels}${sweep && (await otherIntervals(sweep))}`;
}

/** So many points in one row cannot all have labels. */
const MIN_POINTS_FOR_LANES = 6;

function secondFigure(
  group: ShownGroup,
  sweep: Sweep | undefined,
  data: TradeoffData,
  level: 2 | 3,
): Promise<Html> | undefined {
  if (!hasDetectionTimes(group)) return undefined;
  if (sweep && group.settings.some(({ traffic }) => traffic))
    return frontierFigure(sweep, chartHeight(data), level);
  const traffic = trafficData(group, data);
  if (traffic) return trafficFigure(group, traffic, level);
  const needsLanes = data.points.length >= MIN_POINTS_FOR_LANES && data.points.every(isNoneSeen);
  return needsLanes ? lanesFigure(group, data, level) : undefined;
}

async function otherIntervals({ groups, main }: Sweep): Promise<Html> {
  const others = groups.filter((group) => group !== main).slice(0, MAX_GROUPS);
  const details = others.map(async (group) => {
    const data = tradeoffData(group, budgetsAround(budgetOf(group)));
    const figure = await tradeoffFigure(group, data, { level: 3, isAlone: false });
    const interval = showHeartbeatInterval(group.scenarios[0]!.interval);
    return html`<details><summary>The trade-off with a heartbeat every ${interval}</summary>${budgetStatement(group)}<div class="chart-row">${figure}</div></details>`;
  });
  return html`${await Promise.all(details)}`;
}
