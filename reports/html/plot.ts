/** Renders the layers of a trade-off chart as inline SVG. */
import { renderChartToSvg } from '../charts/draw.ts';
import { VEGA_THEME_CONFIG } from '../charts/theme.ts';
import type { PlotSize } from '../charts/tradeoff/model.ts';
import { compactSvg } from './compact-svg.ts';
import { Html } from './markup.ts';

export interface PlotMargins {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** Returns the size of the plot area: the size of the image minus its margins. */
export function computePlotAreaSize(outer: PlotSize, { left, right, top, bottom }: PlotMargins): PlotSize {
  return { width: outer.width - left - right, height: outer.height - top - bottom };
}

/**
 * Renders Vega-Lite layers as compact SVG.
 * @param size The size of the plot area, without margins.
 */
export async function renderPlotSvg(
  layers: readonly object[],
  size: PlotSize,
  margins: PlotMargins,
): Promise<Html> {
  const { width, height } = size;
  const spec = {
    width,
    height,
    padding: margins,
    autosize: 'none',
    config: VEGA_THEME_CONFIG,
    layer: layers,
  };
  return new Html(compactSvg(await renderChartToSvg(spec)));
}
