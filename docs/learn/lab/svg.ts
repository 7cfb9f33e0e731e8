/** Builds basic SVG elements as strings. The `kind` argument is the element's CSS class. */

export type SvgPoint = readonly [x: number, y: number];

const roundToTenth = (value: number): number => Math.round(10 * value) / 10;
/** Formats a point as "x y" for the `d` attribute of a path. */
export const formatSvgPoint = ([x, y]: SvgPoint): string => `${roundToTenth(x)} ${roundToTenth(y)}`;

/** Interpolates linearly between two points: a `fraction` of 0 gives the first point, and 1 the second. */
export const interpolatePoints = ([x1, y1]: SvgPoint, [x2, y2]: SvgPoint, fraction: number): SvgPoint => [
  x1 + (x2 - x1) * fraction,
  y1 + (y2 - y1) * fraction,
];

export const svgPath = (kind: string, d: string): string => (d ? `<path class="${kind}" d="${d}"/>` : '');

export const svgLine = (kind: string, from: SvgPoint, to: SvgPoint): string =>
  svgPath(kind, `M${formatSvgPoint(from)}L${formatSvgPoint(to)}`);

export const svgCircle = (kind: string, [x, y]: SvgPoint, radius: number): string =>
  `<circle class="${kind}" cx="${roundToTenth(x)}" cy="${roundToTenth(y)}" r="${roundToTenth(radius)}"/>`;

export const svgRect = (kind: string, [x, y]: SvgPoint, width: number, height: number, corner = 2): string =>
  `<rect class="${kind}" x="${roundToTenth(x)}" y="${roundToTenth(y)}" width="${roundToTenth(width)}" height="${roundToTenth(height)}" rx="${corner}"/>`;

export const svgText = (kind: string, [x, y]: SvgPoint, content: string, anchor = 'start'): string =>
  `<text class="${kind}" x="${roundToTenth(x)}" y="${roundToTenth(y)}" text-anchor="${anchor}">${content}</text>`;

export const svgTranslatedGroup = (to: SvgPoint, parts: readonly string[]): string =>
  `<g transform="translate(${formatSvgPoint(to)})">${parts.join('')}</g>`;

/**
 * Wraps `parts` in an `<svg>` element.
 * @param label the description for screen readers
 */
export const svgRootElement = (
  width: number,
  height: number,
  label: string,
  parts: readonly string[],
): string =>
  `<svg class="drawn" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${label}">${parts.join('')}</svg>`;
