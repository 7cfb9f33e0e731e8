/** Renders figures as SVG, PDF and PNG files that look the same on every machine. */
import { readFile } from 'node:fs/promises';
import { FlatlineError } from '../../harness/base/util/errors.ts';
import { renderChartToSvg } from '../charts/draw.ts';
import { DARK_PALETTE, LIGHT_PALETTE, type ThemeColourName } from '../charts/theme.ts';
import { readBundledFont } from './font.ts';
import { FIGURE_SIZES, type FigureSize } from './list.ts';
import { convertSvgTextToOutlines } from './outline.ts';

/** The scale of printed figures, at which 11 px text becomes 7.2 pt. */
const POINTS_PER_PIXEL = 0.655;
const POINTS_PER_MILLIMETRE = 72 / 25.4;
const WEB_WIDTH_PX = 860;

/**
 * Returns the width in pixels at which to draw a chart for the given `--size`, such as one column of a paper.
 */
export function getFigureWidthPx(size: FigureSize): number {
  const { millimetres } = FIGURE_SIZES[size];
  return millimetres === undefined
    ? WEB_WIDTH_PX
    : Math.floor((millimetres * POINTS_PER_MILLIMETRE) / POINTS_PER_PIXEL);
}

/** The palette of printed figures: black on white, for monochrome printers. */
const PRINT_PALETTE: Readonly<Record<ThemeColourName, string>> = {
  ...LIGHT_PALETTE,
  ink: '#000000',
  soft: '#333333',
  best: '#000000',
  blue: '#000000',
  orange: '#505050',
  green: '#707070',
  purple: '#333333',
  olive: '#707070',
  pink: '#505050',
};

/** A callback that receives the characters that no installed font has. The figure shows them as boxes. */
export type MissingGlyphsCallback = (letters: string) => void;

/** Renders a chart as SVG. Text is converted to outlines, unless no installed font has its characters. */
export async function renderSvgFigure(spec: object, size: FigureSize): Promise<string> {
  const drawn = await renderChartToSvg(spec);
  const outlined = await convertSvgTextToOutlines(
    size === 'web' ? drawn : applyPalette(drawn, PRINT_PALETTE),
  );
  if (size === 'web') return addDarkMode(outlined);
  return setSizeInPoints(outlined, computeSizeInPoints(outlined, size));
}

/** Renders a chart as SVG in the reader's fonts, which saves loading the bundled one. */
export async function renderWebImage(spec: object): Promise<string> {
  return addDarkMode(await renderChartToSvg(spec));
}

/**
 * Renders a chart as PDF. Text stays selectable, in an embedded font. Only text with characters that this
 * font lacks is converted to outlines.
 */
export async function renderPdfFigure(
  spec: object,
  size: FigureSize,
  title: string,
  onMissing: MissingGlyphsCallback,
): Promise<Uint8Array> {
  const [{ default: Document }, { default: addSvg }] = await Promise.all([
    import('pdfkit'),
    import('svg-to-pdfkit'),
  ]);
  const drawn = applyPalette(await renderChartToSvg(spec), size === 'web' ? LIGHT_PALETTE : PRINT_PALETTE);
  const svg = await convertSvgTextToOutlines(drawn, { foreignOnly: true, onMissing });
  const { width, height } = computeSizeInPoints(svg, size);
  const [regular, bold] = await Promise.all([readBundledFont('regular'), readBundledFont('bold')]);
  // An empty font name stops PDFKit from loading its default font.
  const document = new Document({ size: [width, height], margin: 0, font: '', info: { Title: title } });
  document.registerFont('regular', regular);
  document.registerFont('bold', bold);
  const parts: Uint8Array[] = [];
  const finished = new Promise((resolve, reject) => {
    document.on('data', (part: Uint8Array) => parts.push(part));
    document.on('end', resolve);
    document.on('error', reject);
  });
  addSvg(document as never, setSizeInPoints(svg, { width, height }).replace(/(\d)pt"/g, '$1"'), 0, 0, {
    assumePt: true,
    fontCallback: (_, isBold) => (isBold ? 'bold' : 'regular'),
  });
  document.end();
  await finished;
  return Buffer.concat(parts);
}

const DOTS_PER_INCH = 600;

export async function renderPngFigure(
  spec: object,
  size: FigureSize,
  onMissing: MissingGlyphsCallback,
): Promise<Uint8Array> {
  const { Resvg, initWasm } = await import('@resvg/resvg-wasm').catch((cause: unknown) => {
    throw new FlatlineError('missing-value', 'PNG output needs @resvg/resvg-wasm, which is not installed', {
      where: 'flag --format png',
      fix: 'npm install --save-dev @resvg/resvg-wasm, or choose svg or pdf',
      cause,
    });
  });
  wasmInitialization ??= readFile(new URL(import.meta.resolve('@resvg/resvg-wasm/index_bg.wasm'))).then(
    initWasm,
  );
  await wasmInitialization;
  const { millimetres } = FIGURE_SIZES[size];
  const value =
    millimetres === undefined ? 2 * WEB_WIDTH_PX : Math.round((millimetres / 25.4) * DOTS_PER_INCH);
  const drawn = applyPalette(await renderChartToSvg(spec), size === 'web' ? LIGHT_PALETTE : PRINT_PALETTE);
  const svg = await convertSvgTextToOutlines(drawn, { onMissing });
  const image = new Resvg(svg, { background: '#ffffff', fitTo: { mode: 'width', value } });
  return image.render().asPng();
}

/** The initialization of resvg's WebAssembly module, cached because the module can be loaded only once. */
let wasmInitialization: Promise<void> | undefined;

/** Returns the width and height of the finished figure, in points. */
function computeSizeInPoints(svg: string, size: FigureSize): { width: number; height: number } {
  const [, width, height] = /viewBox="0 0 (\S+) (\S+)"/.exec(svg)!.map(Number) as [number, number, number];
  const { millimetres } = FIGURE_SIZES[size];
  const scale = millimetres === undefined ? 0.75 : (millimetres * POINTS_PER_MILLIMETRE) / width;
  return { width: round(width * scale), height: round(height * scale) };
}

function setSizeInPoints(
  svg: string,
  { width, height }: { readonly width: number; readonly height: number },
): string {
  return svg.replace(/ width="[^"]*" height="[^"]*"/, ` width="${width}pt" height="${height}pt"`);
}

function applyPalette(svg: string, colours: Readonly<Record<ThemeColourName, string>>): string {
  return svg.replace(/var\(--(\w+), #\w+\)/g, (_, name: ThemeColourName) => colours[name]);
}

function addDarkMode(svg: string): string {
  const variables = Object.entries(DARK_PALETTE).map(([name, value]) => `--${name}:${value}`);
  const style = `<style>svg{color-scheme:light dark}@media(prefers-color-scheme:dark){svg{${variables.join(';')}}}</style>`;
  return svg.replace(/^<svg[^>]*>/, (start) => start + style);
}

function round(value: number): number {
  return Number(value.toFixed(2));
}
