/** Renders a small trade-off chart for each scenario, all with the same axes. */
import type { ScenarioResult } from '../../../harness/base/result.ts';
import { findMax } from '../../../harness/base/stats/arrays.ts';
import { formatRateUnitName } from '../../../harness/base/util/rate.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import {
  getScenarioObservedTime,
  groupScenarios,
  lacksLivePeers,
  type ScenarioGroup,
} from '../../../harness/judge/scoring/totals/summary.ts';
import {
  buildScenarioTradeoffData,
  hasDetectionTimes,
  summarizePointFlaws,
} from '../../charts/tradeoff/data.ts';
import { buildPlotFrame, hasZeroYValue } from '../../charts/tradeoff/frame.ts';
import { buildDetectorLaneLayers } from '../../charts/tradeoff/lanes.ts';
import { chooseCurveLooks } from '../../charts/tradeoff/looks.ts';
import type { TradeoffData } from '../../charts/tradeoff/model.ts';
import { buildScatterPlot } from '../../charts/tradeoff/scatter.ts';
import { formatObservedLinkTime, formatRoundedNumber } from '../../wording/quantities.ts';
import { formatFailureCount, nameTimedFailure } from '../../wording/timed-failure.ts';
import { type Html, html } from '../markup.ts';
import { computePlotAreaSize, type PlotMargins, renderPlotSvg } from '../plot.ts';
import type { DisplayedScenarioGroup, RunPageContext } from './page.ts';

/** The width of a scenario's panel in pixels, if there are at most three panels. They then share one row. */
const WIDE_PANEL_WIDTH = 346;
/** The width of a panel in pixels if there are more than three. Five such panels fit in a row. */
const NARROW_PANEL_WIDTH = 196;
/**
 * The minimum height of a panel in pixels. The height grows with the number of detectors, because each may
 * need a row of its own.
 */
const MIN_HEIGHT = 140;
const MAX_HEIGHT = 260;
const HEIGHT_PER_CURVE = 18;
const MAX_WIDE_PANELS = 3;
/** Panels beyond this number are collapsed. */
const MAX_OPEN_PANELS = 10;
/** Limits the number of panels, because a run with hundreds of seeds or traces would make the page slow. */
const MAX_PANELS = 30;
const MARGINS: PlotMargins = { left: 34, right: 10, top: 6, bottom: 20 };

interface Panel {
  readonly scenario: ScenarioResult;
  /** A scenario group that contains only this panel's scenario. */
  readonly alone: ScenarioGroup;
  readonly data: TradeoffData;
}

export async function renderScenarioPanels(
  group: DisplayedScenarioGroup,
  overall: TradeoffData,
  page: RunPageContext,
): Promise<Html> {
  if (group.scenarios.length < 2) return html``;
  const panels = group.ranked.slice(0, MAX_PANELS).map((scenario) => ({
    scenario,
    alone: groupScenarios([scenario])[0]!,
    data: buildScenarioTradeoffData(scenario, group, overall),
  }));
  const isWide = panels.length <= MAX_WIDE_PANELS;
  const looks = chooseCurveLooks(overall.points);
  const height = Math.min(MAX_HEIGHT, Math.max(MIN_HEIGHT, HEIGHT_PER_CURVE * looks.size));
  const size = computePlotAreaSize(
    { width: isWide ? WIDE_PANEL_WIDTH : NARROW_PANEL_WIDTH, height },
    MARGINS,
  );
  const noun = nameTimedFailure(group);
  const charts = panels.map(({ data }) => data);
  const x = hasDetectionTimes(group) ? 'seconds' : 'none';

  const figures = await Promise.all(
    panels.map(async (panel) => {
      const { scenario, alone, data } = panel;
      const hasNoFalsePositives = lacksLivePeers(alone) || data.points.every(hasZeroYValue);
      const frame = buildPlotFrame(charts, size, { x, y: hasNoFalsePositives ? 'none' : 'number' }, [data]);
      const layers = hasNoFalsePositives
        ? buildDetectorLaneLayers(data, frame, { looks, isSmall: true })
        : buildScatterPlot(data, frame, { looks, isSmall: true }).layers;
      const { rates, times } = formatCaptions(panel, hasNoFalsePositives, group);
      const flaws = summarizePointFlaws(data, noun);
      const hasValues = data.points.length > 0 && (!hasNoFalsePositives || hasDetectionTimes(alone));
      const drawing = hasValues
        ? html`<div class="chart" role="img" aria-label="${scenario.title}: ${rates}; ${times}">${await renderPlotSvg(layers, size, MARGINS)}</div><p class="chart-key"><span class="x-title">${times} →</span>${flaws !== '' && html`<span>✕ ${flaws}</span>`}</p>`
        : html`<p class="nothing">no ${noun.many} and no false positives</p>`;
      return html`<figure><figcaption><h3><a href="#${page.anchorOf(scenario)}">${formatPanelTitle(scenario)}</a></h3> <p>${rates}</p></figcaption>${drawing}</figure>
`;
    }),
  );
  const renderGrid = (gridFigures: readonly Html[]): Html =>
    html`<div class="scenario-panels${isWide && ' few'}">${gridFigures}</div>`;
  const collapsed = figures.slice(MAX_OPEN_PANELS);
  const omitted = group.scenarios.length - panels.length;
  return html`${renderGrid(figures.slice(0, MAX_OPEN_PANELS))}${
    collapsed.length > 0 &&
    html`<details><summary>${pluralize(collapsed.length + omitted, 'more scenario')}</summary>${renderGrid(collapsed)}${omitted > 0 && html`<p class="aside">Panels are omitted for ${omitted} more. Their values are under “All metrics”.</p>`}</details>`
  }`;
}

/**
 * Returns the scenario's title without the project and the swept interval, which the main chart already
 * names.
 */
function formatPanelTitle({ title, project, sweep }: ScenarioResult): string {
  const shortTitle = project === undefined ? title : title.replace(`${project} › `, '');
  return sweep ? shortTitle.replace(/, every [^,]+/, '') : shortTitle;
}

function formatCaptions(
  { scenario, alone, data }: Panel,
  hasNoFalsePositives: boolean,
  group: ScenarioGroup,
) {
  const noun = nameTimedFailure(group);
  const bound = findMax(data.points.map(({ y }) => y.high ?? 0));
  const measured =
    hasNoFalsePositives && bound > 0 && !data.points.some(({ y }) => y.isCalculated)
      ? `none seen: < ${formatRoundedNumber(bound)}/${formatRateUnitName(group.rateUnit)}`
      : formatObservedLinkTime(getScenarioObservedTime(scenario), group.rateUnit);
  const rates = lacksLivePeers(alone) ? 'detection only' : measured;
  if (!hasDetectionTimes(alone))
    return {
      rates,
      times: hasDetectionTimes(group) ? `no ${noun.many}; pooled mean` : `no ${noun.many}`,
    };
  const crashes = findMax(alone.configurations.map((configuration) => configuration.crashes));
  const sample = crashes > 0 ? ` of ${formatFailureCount(crashes, nameTimedFailure(alone))}` : '';
  return { rates, times: `mean${sample}` };
}
