/** Figures as files that look the same everywhere. */
import { readFile } from 'node:fs/promises';
import { FlatlineError } from '../../harness/base/util/errors.ts';
import { drawChart } from '../charts/draw.ts';
import { type Colour, dark, light } from '../charts/theme.ts';
import { readFont } from './font.ts';
import { type Size, sizes } from './list.ts';
import { outlineText } from './outline.ts';

/** Text of 11 px becomes 7.2 pt. */
const POINTS_PER_PIXEL = 0.655;
const POINTS_PER_MILLIMETRE = 72 / 25.4;
const WEB_WIDTH = 860;

/** The width that a chart has to be drawn with, pixels. */
export function widthOf(size: Size): number {
  const { millimetres } = sizes[size];
  return millimetres === undefined
    ? WEB_WIDTH
    : Math.floor((millimetres * POINTS_PER_MILLIMETRE) / POINTS_PER_PIXEL);
}

/** Black on white, for printers without colours. */
const paper: Readonly<Record<Colour, string>> = {
  ...light,
  ink: '#000000',
  soft: '#333333',
  best: '#000000',
};

/** Hears of letters that a figure shows as boxes, because no font here has them. */
export type OnMissing = (letters: string) => void;

/** Text becomes outlines, or stays text if no font here has its letters. */
export async function toSvg(spec: object, size: Size): Promise<string> {
  const drawn = await drawChart(spec);
  const outlined = await outlineText(size === 'web' ? drawn : inColours(drawn, paper));
  if (size === 'web') return outlined.replace(/^<svg[^>]*>/, (start) => start + followReader());
  return inPoints(outlined, extentOf(outlined, size));
}

/** Text stays text, in an embedded font. Only letters that it lacks become outlines. */
export async function toPdf(
  spec: object,
  size: Size,
  title: string,
  onMissing: OnMissing,
): Promise<Uint8Array> {
  const [{ default: Document }, { default: addSvg }] = await Promise.all([
    import('pdfkit'),
    import('svg-to-pdfkit'),
  ]);
  const drawn = inColours(await drawChart(spec), size === 'web' ? light : paper);
  const svg = await outlineText(drawn, { foreignOnly: true, onMissing });
  const { width, height } = extentOf(svg, size);
  const [regular, bold] = await Promise.all([readFont('regular'), readFont('bold')]);
  // without a name, it does not load a font of its own
  const document = new Document({ size: [width, height], margin: 0, font: '', info: { Title: title } });
  document.registerFont('regular', regular);
  document.registerFont('bold', bold);
  const parts: Uint8Array[] = [];
  const finished = new Promise((resolve, reject) => {
    document.on('data', (part: Uint8Array) => parts.push(part));
    document.on('end', resolve);
    document.on('error', reject);
  });
  addSvg(document as never, inPoints(svg, { width, height }).replace(/(\d)pt"/g, '$1"'), 0, 0, {
    assumePt: true,
    fontCallback: (_, isBold) => (isBold ? 'bold' : 'regular'),
  });
  document.end();
  await finished;
  return Buffer.concat(parts);
}

const DOTS_PER_INCH = 600;

export async function toPng(spec: object, size: Size, onMissing: OnMissing): Promise<Uint8Array> {
  const { Resvg, initWasm } = await import('@resvg/resvg-wasm').catch((cause: unknown) => {
    throw new FlatlineError('missing-value', 'PNG output needs @resvg/resvg-wasm, which is not installed', {
      where: 'flag --format png',
      fix: 'npm install --save-dev @resvg/resvg-wasm, or choose svg or pdf',
      cause,
    });
  });
  rendering ??= readFile(new URL(import.meta.resolve('@resvg/resvg-wasm/index_bg.wasm'))).then(initWasm);
  await rendering;
  const { millimetres } = sizes[size];
  const value = millimetres === undefined ? 2 * WEB_WIDTH : Math.round((millimetres / 25.4) * DOTS_PER_INCH);
  const drawn = inColours(await drawChart(spec), size === 'web' ? light : paper);
  const svg = await outlineText(drawn, { onMissing });
  const image = new Resvg(svg, { background: '#ffffff', fitTo: { mode: 'width', value } });
  return image.render().asPng();
}

/** The WebAssembly module can be loaded only once. */
let rendering: Promise<void> | undefined;

/** In points. */
function extentOf(svg: string, size: Size): { width: number; height: number } {
  const [, width, height] = /viewBox="0 0 (\S+) (\S+)"/.exec(svg)!.map(Number) as [number, number, number];
  const { millimetres } = sizes[size];
  const scale = millimetres === undefined ? 0.75 : (millimetres * POINTS_PER_MILLIMETRE) / width;
  return { width: round(width * scale), height: round(height * scale) };
}

function inPoints(
  svg: string,
  { width, height }: { readonly width: number; readonly height: number },
): string {
  return svg.replace(/ width="[^"]*" height="[^"]*"/, ` width="${width}pt" height="${height}pt"`);
}

function inColours(svg: string, colours: Readonly<Record<Colour, string>>): string {
  return svg.replace(/var\(--(\w+), #\w+\)/g, (_, name: Colour) => colours[name]);
}

function followReader(): string {
  const variables = Object.entries(dark).map(([name, value]) => `--${name}:${value}`);
  return `<style>svg{color-scheme:light dark}@media(prefers-color-scheme:dark){svg{${variables.join(';')}}}</style>`;
}

function round(value: number): number {
  return Number(value.toFixed(2));
}
