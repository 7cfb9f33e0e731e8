/**
 * Logarithmic axes with an optional shaded strip at one end. The strip holds values that a logarithmic scale
 * cannot show, such as zero false positives.
 */

import { themeColour } from './theme.ts';

export interface AxisScale {
  /**
   * The range of the whole axis, including the shaded strip for values that a logarithmic scale cannot show.
   */
  readonly domain: readonly [number, number];
  /** The lowest and the highest value on the logarithmic part of the axis. */
  readonly values: readonly [low: number, high: number];
  /**
   * The placeholder value for points that a logarithmic scale cannot show, such as zero false positives. It
   * lies at the centre of the shaded strip at one end of the axis.
   */
  readonly beyond: number;
  /**
   * The start and the end of the shaded strip for values such as zero, in pixels from the start of the axis.
   */
  readonly strip: readonly [from: number, until: number];
  /** Converts a value to pixels from the start of the axis. */
  at(value: number): number;
  readonly ticks: readonly number[];
}

/** The space between the logarithmic part of an axis and the shaded strip for values such as zero. */
const STRIP_GAP_PX = 8;

/**
 * Creates a logarithmic scale from `low` to `high`.
 * @param length The length of the axis in pixels.
 * @param strip The width in pixels of the shaded strip for values such as zero, or 0 for no strip.
 * @param side The end of the axis that has the strip.
 */
export function createLogScale(
  [low, high]: readonly [number, number],
  length: number,
  strip: number,
  side: 'low' | 'high',
): AxisScale {
  const room = strip === 0 ? 0 : strip + STRIP_GAP_PX;
  const perPixel = Math.log(high / low) / (length - room);
  const domain: [number, number] =
    side === 'low' ? [low * Math.exp(-room * perPixel), high] : [low, high * Math.exp(room * perPixel)];
  const from = side === 'low' ? 0 : length - strip;
  return {
    domain,
    values: [low, high],
    beyond: domain[0] * Math.exp((from + strip / 2) * perPixel),
    strip: [from, from + strip],
    at: (value) => Math.log(value / domain[0]) / perPixel,
    ticks: chooseLogTicks(low, high, (length - room) / TICK_LABEL_WIDTH_PX),
  };
}

/** Returns the Vega-Lite encoding that plots a field on a logarithmic scale. */
export function encodeLogField(field: string, { domain }: AxisScale, axis: object) {
  return { field, type: 'quantitative', scale: { type: 'log', domain, nice: false }, axis };
}

/**
 * Returns a Vega-Lite grid colour that hides the grid line at `beyond`, the placeholder tick for values such
 * as "none".
 */
export function buildGridLineColour(beyond: number) {
  return {
    condition: { test: `datum.value == ${beyond}`, value: 'transparent' },
    value: themeColour('line'),
  };
}

/** The room that the label of one tick needs. */
const TICK_LABEL_WIDTH_PX = 34;

/**
 * Returns round ticks for a logarithmic axis: 1, 2, 5, 10 and so on. If that exceeds `maxCount`, returns 1,
 * 3, 10 and so on, or only the powers of ten.
 */
export function chooseLogTicks(low: number, high: number, maxCount: number): number[] {
  const choices = [[1, 2, 5], [1, 3], [1]].map((steps) => {
    const ticks: number[] = [];
    for (let power = Math.floor(Math.log10(low)); 10 ** power <= high; power++)
      for (const step of steps) ticks.push(Number(`${step}e${power}`));
    return ticks.filter((tick) => tick >= low && tick <= high);
  });
  return choices.find((ticks) => ticks.length <= maxCount) ?? choices.at(-1)!;
}
