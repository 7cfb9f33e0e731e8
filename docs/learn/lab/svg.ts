/** Builds basic SVG elements as strings. The `kind` argument is the element's CSS class. */

export type Place = readonly [x: number, y: number];

const roundToTenth = (value: number): number => Math.round(10 * value) / 10;
/** Formats a point as "x y" for the `d` attribute of a path. */
export const point = ([x, y]: Place): string => `${roundToTenth(x)} ${roundToTenth(y)}`;

/** Interpolates linearly between two points: a `fraction` of 0 gives the first point, and 1 the second. */
export const between = ([x1, y1]: Place, [x2, y2]: Place, fraction: number): Place => [
  x1 + (x2 - x1) * fraction,
  y1 + (y2 - y1) * fraction,
];

export const path = (kind: string, d: string): string => (d ? `<path class="${kind}" d="${d}"/>` : '');

export const line = (kind: string, from: Place, to: Place): string =>
  path(kind, `M${point(from)}L${point(to)}`);

export const circle = (kind: string, [x, y]: Place, radius: number): string =>
  `<circle class="${kind}" cx="${roundToTenth(x)}" cy="${roundToTenth(y)}" r="${roundToTenth(radius)}"/>`;

export const box = (kind: string, [x, y]: Place, width: number, height: number, corner = 2): string =>
  `<rect class="${kind}" x="${roundToTenth(x)}" y="${roundToTenth(y)}" width="${roundToTenth(width)}" height="${roundToTenth(height)}" rx="${corner}"/>`;

export const text = (kind: string, [x, y]: Place, content: string, anchor = 'start'): string =>
  `<text class="${kind}" x="${roundToTenth(x)}" y="${roundToTenth(y)}" text-anchor="${anchor}">${content}</text>`;

export const moved = (to: Place, parts: readonly string[]): string =>
  `<g transform="translate(${point(to)})">${parts.join('')}</g>`;

/**
 * Wraps `parts` in an `<svg>` element.
 * @param label the description for screen readers
 */
export const picture = (width: number, height: number, label: string, parts: readonly string[]): string =>
  `<svg class="drawn" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${label}">${parts.join('')}</svg>`;
