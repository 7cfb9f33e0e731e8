/**
 * Builds standalone trade-off charts, as for a paper, with panel titles and a legend. The HTML page of a run
 * does not use this module, because it writes its titles and legend in HTML.
 */
import { buildSmallPanelTitle, computePanelLayout, themeColour, VEGA_THEME_CONFIG } from '../theme.ts';
import { estimateTextWidth } from './callouts.ts';
import { type AxisTickFormats, buildPlotFrame, type PlotFrame } from './frame.ts';
import { buildIntervalFrontierPlot, type HeartbeatIntervalPoint } from './frontier.ts';
import {
  buildRuledOutSymbolStyle,
  buildSymbolStyle,
  chooseCurveLooks,
  createPlainCurveLook,
} from './looks.ts';
import type { ChartMark } from './marks.ts';
import type { TitledPanel, TradeoffData } from './model.ts';
import { describeRuledOutParts, RULED_OUT_OPACITY } from './ruled-out.ts';
import { buildScatterPlot } from './scatter.ts';

const HEIGHT_TO_WIDTH = 0.72;
/** The most curves that a legend lists. A longer legend would take the place of the chart. */
const MAX_CURVES_IN_LEGEND = 12;

/**
 * Builds a standalone Vega-Lite chart from trade-off panels.
 * @param panels The panels, which share their axes. Each panel must have data for exactly one false-positive
 * budget.
 */
export function buildStandaloneTradeoffChart(
  panels: readonly TitledPanel<TradeoffData>[],
  width: number,
  formats: AxisTickFormats = { x: 'seconds', y: 'number' },
): object {
  const size = computePanelLayout(panels.length, width - extraMargin(formats), HEIGHT_TO_WIDTH);
  const charts = panels.map(({ data }) => data);
  const points = charts.flatMap((chart) => chart.points);
  const frames = charts.map((chart) => buildPlotFrame(charts, size, formats, [chart]));
  const looks = chooseCurveLooks(points);
  const scatters = charts.map((chart, index) =>
    buildScatterPlot(chart, frames[index]!, { looks, isSmall: false }),
  );
  const views = charts.flatMap((chart) => chart.views);
  const unlabelled = [...new Set(scatters.flatMap((scatter) => scatter.unlabelled))];
  const legend: LegendEntry[] = [
    ...(points.some(({ flaw }) => flaw !== undefined)
      ? [{ text: 'ruled out', style: buildRuledOutSymbolStyle('soft', 42) }]
      : []),
    ...describeRuledOutParts(
      charts.flatMap(({ lines, views }) => (lines?.length ? (views[0]!.ruledOut ?? []) : [])),
    ).map((text) => ({
      text,
      style: { ...buildRuledOutSymbolStyle('ink', 100), shape: 'M-1,0H1', opacity: RULED_OUT_OPACITY },
    })),
    ...(views.some(({ hollow = [] }) => hollow.length > 0)
      ? [
          {
            text: 'over the false-positive budget',
            style: buildSymbolStyle(createPlainCurveLook('soft'), 42, true),
          },
        ]
      : []),
    ...unlabelled
      .slice(0, MAX_CURVES_IN_LEGEND)
      .map((name) => ({ text: name, style: buildSymbolStyle(looks.get(name)!, 60) })),
  ];
  const specs = panels.map((panel, index) => buildPanelSpec(panel, frames[index]!, scatters[index]!.layers));
  return assembleSheet(panels, specs, size, legend);
}

export function buildStandaloneFrontierChart(
  panels: readonly TitledPanel<readonly HeartbeatIntervalPoint[]>[],
  width: number,
): object {
  const size = computePanelLayout(panels.length, width - BYTE_TICKS_MARGIN_PX, HEIGHT_TO_WIDTH);
  const specs = panels.map((panel) => {
    const { frame, layers } = buildIntervalFrontierPlot([panel.data], size);
    return buildPanelSpec(panel, frame, layers);
  });
  return assembleSheet(panels, specs, size, []);
}

/** The extra margin for tick labels such as "500 kB/s", which are wider than a panel normally allows. */
const BYTE_TICKS_MARGIN_PX = 18;

function extraMargin({ y }: AxisTickFormats): number {
  return y === 'bytes per second' ? BYTE_TICKS_MARGIN_PX : 0;
}

function buildPanelSpec(
  { title, xTitle, yTitle }: TitledPanel<unknown>,
  frame: PlotFrame,
  layers: readonly object[],
) {
  const { width, height } = frame;
  const axisTitle = {
    data: { values: [{}] },
    mark: { type: 'text', text: xTitle, align: 'center', fontSize: 11, color: themeColour('soft') },
    encoding: { x: { value: width / 2 }, y: { value: height + 31 } },
  };
  return {
    width,
    height,
    title: title === '' ? buildSmallPanelTitle(yTitle) : { text: title, subtitle: yTitle },
    layer: [...layers, axisTitle],
  };
}

function assembleSheet(
  panels: readonly TitledPanel<unknown>[],
  specs: readonly object[],
  size: ReturnType<typeof computePanelLayout>,
  legend: readonly LegendEntry[],
): object {
  const { columns, spacing, bounds, padding } = size.layout;
  const { xTitle, yTitle } = panels[0]!;
  const legendWidth = columns * (size.width + spacing.column) - spacing.column;
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: `${xTitle} against ${yTitle}; lower left is better.`,
    padding,
    bounds,
    // The spacing below the legend leaves room for the title of the first panel.
    spacing: panels.some(({ title }) => title !== '') ? 54 : 32,
    vconcat: [
      ...(legend.length > 0 ? [buildLegendSpec(legend, legendWidth)] : []),
      { columns, spacing, bounds, concat: specs },
    ],
    config: VEGA_THEME_CONFIG,
  };
}

interface LegendEntry {
  readonly text: string;
  readonly style: ChartMark['style'];
}

const LEGEND_ROW_HEIGHT_PX = 17;

/** Builds the legend: symbols with their meanings, wrapped into as many rows as needed. */
function buildLegendSpec(entries: readonly LegendEntry[], width: number): object {
  let left = 0;
  let row = 0;
  const layer = entries.flatMap(({ text, style }) => {
    const length = 14 + estimateTextWidth({ text, size: 11 });
    if (left > 0 && left + length > width) {
      left = 0;
      row++;
    }
    const label = {
      type: 'text',
      text,
      align: 'left',
      baseline: 'middle',
      fontSize: 11,
      color: themeColour('soft'),
    };
    const layers = [style, label].map((mark) => ({
      data: { values: [{}] },
      mark,
      encoding: {
        x: { value: left + (mark === style ? 5 : 14) },
        y: { value: LEGEND_ROW_HEIGHT_PX * (row + 0.5) },
      },
    }));
    left += length + 8;
    return layers;
  });
  return { width, height: LEGEND_ROW_HEIGHT_PX * (row + 1), layer };
}
