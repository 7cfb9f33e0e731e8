/**
 * Builds standalone trade-off charts, as for a paper, with panel titles and a legend. The HTML page does not
 * use these, because it writes its titles and legend in HTML.
 */
import { colour, config, panelSizes, smallTitle } from '../theme.ts';
import { textWidth } from './callouts.ts';
import { curveNamesOf, flawedStyle, inkOf, noneSeenStyle, symbolStyle } from './curves.ts';
import { type AxisFormats, frameOf, isNoneSeen, type PlotFrame } from './frame.ts';
import { frontierPlot, type IntervalPoint } from './frontier.ts';
import type { ChartMark } from './marks.ts';
import type { TradeoffData } from './model.ts';
import { scatterOf } from './scatter.ts';

export interface Titled<T> {
  /** The title of the panel, or an empty string if the panel needs none. */
  readonly title: string;
  readonly xTitle: string;
  readonly yTitle: string;
  readonly data: T;
}

const HEIGHT_TO_WIDTH = 0.72;
/** The legend lists at most this many curves, because there are only seven symbols. */
const MAX_CURVES_IN_LEGEND = 7;

/**
 * Builds a standalone Vega-Lite chart from trade-off panels.
 * @param panels The panels, which share their axes. Each must have exactly one view.
 */
export function tradeoffSheet(
  panels: readonly Titled<TradeoffData>[],
  width: number,
  formats: AxisFormats = { x: 'seconds', y: 'number' },
): object {
  const size = panelSizes(panels.length, width - extraMargin(formats), HEIGHT_TO_WIDTH);
  const charts = panels.map(({ data }) => data);
  const points = charts.flatMap((chart) => chart.points);
  const frames = charts.map((chart) => frameOf(charts, size, formats, [chart]));
  const curveOrder = curveNamesOf(points);
  const scatters = charts.map((chart, index) =>
    scatterOf(chart, frames[index]!, { curveOrder, isSmall: false }),
  );
  const views = charts.flatMap((chart) => chart.views);
  const highlighted = views.flatMap((view) => view.highlighted);
  const unlabelled = [...new Set(scatters.flatMap((scatter) => scatter.unlabelled))];
  const legend: LegendEntry[] = [
    ...(points.some((point) => isNoneSeen(point) && point.y.high)
      ? [{ text: 'none seen (95% upper bound)', style: noneSeenStyle('soft', 30) }]
      : []),
    ...(points.some(({ flaw }) => flaw !== undefined) ? [{ text: 'ruled out', style: flawedStyle(42) }] : []),
    ...(views.some(({ hollow = [] }) => hollow.length > 0)
      ? [{ text: 'over the false-positive budget', style: symbolStyle(0, 'soft', 42, true) }]
      : []),
    ...unlabelled.slice(0, MAX_CURVES_IN_LEGEND).map((name) => {
      const rank = curveOrder.indexOf(name);
      return { text: name, style: symbolStyle(rank, inkOf({ name, rank }, highlighted), 42) };
    }),
  ];
  const specs = panels.map((panel, index) => buildPanelSpec(panel, frames[index]!, scatters[index]!.layers));
  return assembleSheet(panels, specs, size, legend);
}

export function frontierSheet(panels: readonly Titled<readonly IntervalPoint[]>[], width: number): object {
  const size = panelSizes(panels.length, width - BYTE_TICKS_MARGIN_PX, HEIGHT_TO_WIDTH);
  const specs = panels.map((panel) => {
    const { frame, layers } = frontierPlot([panel.data], size);
    return buildPanelSpec(panel, frame, layers);
  });
  return assembleSheet(panels, specs, size, []);
}

/** The extra margin for tick labels such as "500 kB/s", which are wider than a panel normally allows. */
const BYTE_TICKS_MARGIN_PX = 18;

function extraMargin({ y }: AxisFormats): number {
  return y === 'bytes per second' ? BYTE_TICKS_MARGIN_PX : 0;
}

function buildPanelSpec(
  { title, xTitle, yTitle }: Titled<unknown>,
  frame: PlotFrame,
  layers: readonly object[],
) {
  const { width, height } = frame;
  const axisTitle = {
    data: { values: [{}] },
    mark: { type: 'text', text: xTitle, align: 'center', fontSize: 11, color: colour('soft') },
    encoding: { x: { value: width / 2 }, y: { value: height + 31 } },
  };
  return {
    width,
    height,
    title: title === '' ? smallTitle(yTitle) : { text: title, subtitle: yTitle },
    layer: [...layers, axisTitle],
  };
}

function assembleSheet(
  panels: readonly Titled<unknown>[],
  specs: readonly object[],
  size: ReturnType<typeof panelSizes>,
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
    config,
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
    const length = 14 + textWidth({ text, size: 11 });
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
      color: colour('soft'),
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
