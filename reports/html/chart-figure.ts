/** Draws a trade-off chart for a page, at several widths and with values that can be read. */
import { pluralize } from '../../harness/base/util/text.ts';
import { listCurveNames } from '../charts/tradeoff/curves.ts';
import { type AxisTickFormats, buildPlotFrame } from '../charts/tradeoff/frame.ts';
import { chooseCurveLooks } from '../charts/tradeoff/looks.ts';
import type { PlotSize, TitledPanel, TradeoffData } from '../charts/tradeoff/model.ts';
import { buildScatterPlot } from '../charts/tradeoff/scatter.ts';
import { capitalizeFirstLetter, formatAbbreviatedList } from '../wording/text.ts';
import { type Html, html } from './markup.ts';
import { computePlotAreaSize, type PlotMargins, renderPlotSvg } from './plot.ts';

/**
 * Chart widths in pixels. Each chart is drawn at several widths and CSS picks the best fit, because scaling a
 * single image down would make its text too small on a phone.
 */
const VARIANT_WIDTHS = { full: 1120, main: 680, phone: 350 } as const;

type Variant = keyof typeof VARIANT_WIDTHS;

/** The main chart's height in pixels. With the headline and the price, it fits a screen 900 pixels high. */
const MAIN_HEIGHT = 460;
/** The height of a chart with a single point. */
const SHORT_HEIGHT = 200;
/** The height of a chart that needs room for the labels of many detectors. */
const TALL_HEIGHT = 540;
const MAX_CURVES_AT_USUAL_HEIGHT = 8;

export const RATE_MARGINS: PlotMargins = { left: 38, right: 10, top: 6, bottom: 22 };

export function chooseChartHeight({ points, lines = [] }: TradeoffData, usual: number): number {
  if (points.length === 1 && lines.length === 0) return SHORT_HEIGHT;
  return listCurveNames(points).length > MAX_CURVES_AT_USUAL_HEIGHT ? TALL_HEIGHT : usual;
}

/**
 * Renders the main chart of a page. The headline says what it shows, so only screen readers get its heading.
 * @param xFormat `none` if the configurations have no detection time, and only stand side by side
 */
export async function renderMainChartFigure(
  { title, xTitle, yTitle, data }: TitledPanel<TradeoffData>,
  parts: Pick<FigureParts, 'level' | 'legend' | 'key'>,
  xFormat: AxisTickFormats['x'] = 'seconds',
): Promise<Html> {
  const height = chooseChartHeight(data, MAIN_HEIGHT);
  const formats: AxisTickFormats = { x: xFormat, y: 'number' };
  return renderFigure({
    ...parts,
    heading: title,
    caption: undefined,
    yTitle: `↑ ${yTitle}`,
    xTitle: xFormat === 'none' ? xTitle : `${xTitle} →`,
    alternative: formatAltText(capitalizeFirstLetter(yTitle), data),
    drawings: await drawScatterVariants(data, ['full', 'main', 'phone'], height, formats, RATE_MARGINS),
  });
}

export function formatAltText(quantity: string, { points }: TradeoffData): string {
  const curves = formatAbbreviatedList(listCurveNames(points));
  return `${quantity} against detection time for ${pluralize(points.length, 'configuration')} of ${curves}. The tables below have the values.`;
}

export function drawScatterVariants(
  data: TradeoffData,
  variants: readonly Variant[],
  height: number,
  formats: AxisTickFormats,
  margins: PlotMargins,
): Promise<Html[]> {
  const looks = chooseCurveLooks(data.points);
  return drawVariants(variants, height, margins, (size) => {
    const frame = buildPlotFrame([data], size, formats);
    const options = { looks, isSmall: false, hasTooltips: true };
    const { layers, unlabelled } = buildScatterPlot(data, frame, options);
    const entries = unlabelled.map((name) => {
      const { ink, symbol } = looks.get(name)!;
      return html`<span style="color:var(--${ink})">${symbol.glyph} ${name}</span>`;
    });
    return unlabelled.length === 0
      ? { layers }
      : { layers, legend: html`<p class="chart-key legend"><span>Not labelled:</span>${entries}</p>` };
  });
}

interface Drawing {
  readonly layers: readonly object[];
  readonly legend?: Html;
}

export function drawVariants(
  variants: readonly Variant[],
  height: number,
  margins: PlotMargins,
  draw: (size: PlotSize) => Drawing,
): Promise<Html[]> {
  return Promise.all(
    variants.map(async (variant) => {
      const size = computePlotAreaSize({ width: VARIANT_WIDTHS[variant], height }, margins);
      const { layers, legend } = draw(size);
      return html`<div class="${variant}">${legend}${await renderPlotSvg(layers, size, margins)}</div>`;
    }),
  );
}

interface FigureParts {
  readonly level: 2 | 3;
  readonly heading: string;
  /** The sentence below the heading. If it is undefined, only screen readers get the heading. */
  readonly caption: Html | undefined;
  readonly yTitle: string;
  readonly xTitle: string;
  /** The text alternative for screen readers. */
  readonly alternative: string;
  readonly drawings: readonly Html[];
  /** Follows the title of the vertical axis. */
  readonly legend?: Html;
  readonly key: Html;
}

export function renderFigure(parts: FigureParts): Html {
  const { level, heading, caption, yTitle, xTitle, alternative, drawings, legend, key } = parts;
  return html`<figure><figcaption${!caption && html` class="hidden"`}><h${level}>${heading}</h${level}>${caption && html`<p>${caption}</p>`}</figcaption>
<p class="y-title">${yTitle}${legend}</p><div class="chart" role="img" aria-label="${alternative}">${drawings}</div>
<p class="chart-key"><span class="x-title">${xTitle}</span>${key}</p></figure>
`;
}
