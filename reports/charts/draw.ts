/** Draws a Vega-Lite chart as SVG, without a browser. */
export async function renderChartToSvg(spec: object): Promise<string> {
  const vega = await import('vega');
  const { default: stringWidth } = await import('string-width');
  const { compileVegaLite } = await import('./compile.ts');
  // Without a canvas, Vega overestimates the width of text, so its estimate is replaced here.
  const { textMetrics } = vega as unknown as {
    textMetrics: { width(item: { fontSize?: number }, text: unknown): number };
  };
  textMetrics.width = ({ fontSize = 11 }, text) => 0.6 * fontSize * stringWidth(String(text ?? ''));
  const view = new vega.View(vega.parse(compileVegaLite(spec)), { renderer: 'none' });
  const text = await view.toSVG();
  view.finalize();
  return text;
}
