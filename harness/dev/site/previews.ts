/** Renders the site's icon, and the Open Graph images that chat apps show next to a link. */
import { readFile } from 'node:fs/promises';
import { initWasm, Resvg } from '@resvg/resvg-wasm';
import {
  OBSERVER_GAME_WINDOW,
  simulateObserverGameRound,
} from '../../../docs/learn/lab/2-failure-detection.ts';
import { drawEcgLine } from '../../../docs/learn/lab/game.ts';
import { LIGHT_PALETTE } from '../../../reports/charts/theme.ts';
import { FONT_WEIGHTS, readFullInterFont } from '../../../reports/figures/font.ts';
import type { BuiltSitePage } from './pages.ts';
import { siteCss } from './style.ts';
import {
  escapeHtmlAttribute,
  LINK_PREVIEW_IMAGE_SIZE,
  linkPreviewImagePath,
  SITE_LANDING_PAGE_PATHS,
} from './template.ts';

export const siteIconSvg: string = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="7" fill="${LIGHT_PALETTE.ink}"/><path d="M3 19h3l3.5-12 4 18 2.5-6h13" fill="none" stroke="${LIGHT_PALETTE.paper}" stroke-width="2.6" stroke-linecap="round" stroke-linejoin="round"/></svg>`;

/**
 * Renders the site's PNG files, keyed by site path: the icon and the link preview images. Each landing page
 * gets a preview, and so does each page with a picture of its own.
 */
export async function renderLinkPreviewImages(
  pages: readonly BuiltSitePage[],
): Promise<Map<string, Uint8Array>> {
  await initWasm(readFile(new URL(import.meta.resolve('@resvg/resvg-wasm/index_bg.wasm'))));
  const font = {
    fontBuffers: await Promise.all(FONT_WEIGHTS.map(readFullInterFont)),
    defaultFontFamily: 'Inter',
  };
  const png = (svg: string, value: number): Uint8Array =>
    new Resvg(svg, { font, fitTo: { mode: 'width', value } }).render().asPng();
  const flat = await drawFlatLine();
  const style = stillCss();
  const files = pages
    .filter(({ path, picture }) => picture !== undefined || SITE_LANDING_PAGE_PATHS.includes(path))
    .map(({ path, title, picture = flat }): [string, Uint8Array] => [
      linkPreviewImagePath(path),
      png(previewSvg(title, picture, style), LINK_PREVIEW_IMAGE_SIZE.width),
    ]);
  return new Map([...files, ['icon.png', png(siteIconSvg, 180)]]);
}

/** Draws the default link preview picture: an ECG line that goes flat, as in the game on the front page. */
async function drawFlatLine(): Promise<string> {
  const { heard, crash } = await simulateObserverGameRound(0);
  const shown = { from: crash - 6000, until: Math.min(OBSERVER_GAME_WINDOW.until, crash + 5000) };
  const x = (at: number): number => (700 * (at - shown.from)) / (shown.until - shown.from);
  return `<svg viewBox="0 0 708 220">${drawEcgLine(heard, shown, x, 160, 150)}<circle class="tip" cx="700" cy="160" r="6"/></svg>`;
}

/**
 * Extracts the site's fill and stroke rules with the light theme's colours inlined, because resvg supports
 * neither CSS variables nor media queries.
 */
function stillCss(): string {
  const unconditionalCss = siteCss
    .replace(/\/\*.*?\*\//gs, '')
    .replace(/@[^{]*\{(?:[^{}]*\{(?:[^{}]*\{[^{}]*\})*[^{}]*\})*\s*\}/g, '');
  const colour = (name: string): string => new RegExp(`--${name}:(#\\w+)`).exec(siteCss)?.[1] ?? 'none';
  return (unconditionalCss.match(/[^{}]+\{[^{}]*\}/g) ?? [])
    .filter((rule) => /^[\s\w.,>-]+\{.*\b(fill|stroke)/s.test(rule))
    .join('')
    .replace(/var\(--[\w-]+,(var\([^)]*\))\)/g, '$1')
    .replace(/var\(--([\w-]+)\)/g, (_, name: string) => colour(name));
}

function previewSvg(heading: string, picture: string, style: string): string {
  const { width, height } = LINK_PREVIEW_IMAGE_SIZE;
  const [title = '', subtitle] = heading.split(': ', 2);
  // Shrink the title to fit. A character in Inter is about 0.56 times as wide as the font size.
  const size = Math.min(subtitle ? 64 : 104, Math.floor((width - 128) / (0.56 * title.length)));
  const line = (text: string, y: number, css: string): string =>
    `<text x="64" y="${y}" style="${css}">${escapeHtmlAttribute(text)}</text>`;
  const placed = picture.replace(
    /^<svg[^>]*>/,
    (start) =>
      `${start.replace(/ (width|height|style)="[^"]*"/g, '').slice(0, -1)} x="64" y="190" width="${width - 128}" height="350" overflow="visible">`,
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" font-family="Inter" font-size="12"><style>${style}</style><rect width="${width}" height="${height}" fill="${LIGHT_PALETTE.paper}"/>
${line(title, subtitle ? 104 : 140, `font-size:${size}px;font-weight:600`)}${line(subtitle ?? '', 154, `font-size:34px;fill:${LIGHT_PALETTE.soft}`)}
${placed}${line('flatline · failure detectors, measured', height - 40, `font-size:26px;fill:${LIGHT_PALETTE.soft}`)}</svg>`;
}
