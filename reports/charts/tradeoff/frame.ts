/** The two logarithmic axes of a trade-off chart. */
import { greatest, least } from '../../../harness/base/stats/arrays.ts';
import type { Point } from '../labels.ts';
import { along, gridColour, logScale, type Scale } from '../scale.ts';
import type { PlotSize, TradeoffData, TradeoffPoint } from './model.ts';

export interface PlotFrame extends PlotSize {
  readonly x: Scale;
  readonly y: Scale;
  /** The Vega-Lite encodings of the fields `x` and `y`. */
  readonly encoding: Readonly<Record<'x' | 'y', object>>;
}

/** What the ticks of an axis show. `none`: the axis is hidden. */
type TickFormat = 'seconds' | 'number' | 'bytes per second' | 'none';

export interface AxisFormats {
  readonly x: TickFormat;
  readonly y: TickFormat;
}

/** Pixels at the right, for configurations without a detection time. */
const MISSED_STRIP = 44;
/** Pixels at the bottom, for a value of 0 that has no upper bound. */
const NONE_STRIP = 24;
/** How far the axis reaches beyond the lowest and the highest budget, as a factor. */
const BUDGET_MARGIN = 2;
/** A shorter axis would make small differences look large. */
const MIN_TIME_RATIO = 5;
const MIN_AMOUNT_RATIO = 10;
/** A configuration that suspects peers all the time detects in 0 s, and must not squeeze the others. */
const MAX_TIME_RATIO = 10_000;

/** Where a point is on the vertical axis. "None seen" is at its upper bound, never at 0. */
export function plottedAmount({ y }: Pick<TradeoffPoint, 'y'>): number | undefined {
  return y.value || y.high || undefined;
}

export function isNoneSeen({ y }: Pick<TradeoffPoint, 'y'>): boolean {
  return y.value === 0;
}

/**
 * @param charts all that share these axes
 * @param drawn those of them that the frame is for; it shows the strip for missed crashes only if they need it
 */
export function frameOf(
  charts: readonly TradeoffData[],
  size: PlotSize,
  formats: AxisFormats,
  drawn = charts,
): PlotFrame {
  const { width, height } = size;
  const points = charts.flatMap((chart) => chart.points);
  const budgets = charts.flatMap(({ views }) => views.flatMap(({ budget }) => budget ?? []));
  const missedStrip = points.some(({ x }) => x.value === null) ? Math.min(MISSED_STRIP, width / 6) : 0;
  const noneStrip = points.some((point) => plottedAmount(point) === undefined) ? NONE_STRIP : 0;

  const times = points.flatMap(({ x }) => x.value || []);
  const plottedTimes = times.filter((time) => time >= greatest(times) / MAX_TIME_RATIO);
  const sideMargin = Math.min(56, 0.1 * width) / (width - missedStrip);
  const timeRange = padded(plottedTimes, MIN_TIME_RATIO, sideMargin, sideMargin);

  // the margins hold the name of the highest curve and the label of the choice
  const amounts = points.flatMap((point) => plottedAmount(point) ?? []);
  const below = Math.min(38, 0.16 * height);
  const above = Math.min(26, 0.14 * height);
  const budgetSpan = budgets.flatMap((budget) => [budget / BUDGET_MARGIN, budget * BUDGET_MARGIN]);
  const amountRange = padded(amounts, MIN_AMOUNT_RATIO, below / height, above / height, budgetSpan);

  const sharedX = logScale(timeRange, width, missedStrip, 'high');
  const hasMissed = drawn.some((chart) => chart.points.some((point) => point.x.value === null));
  const x: Scale = hasMissed ? sharedX : { ...sharedX, strip: [width, width] };
  const y = logScale(amountRange, height, noneStrip, 'low');
  const lastTick = valueAt(x, width, hasMissed ? x.strip[0] - 28 : width - 6);
  const xTicks = roundTicks(timeRange[0], lastTick, x, 40);
  const yTicks = roundTicks(...amountRange, y, Math.min(22, height / 5));
  return {
    width,
    height,
    x,
    y,
    encoding: {
      x: along('x', x, axisOf(x, xTicks, formats.x, 'missed')),
      y: along('y', y, axisOf(y, yTicks, formats.y, 'none')),
    },
  };
}

/**
 * The margins are shares of the whole axis.
 * @param alsoCovered values that need no margin
 */
function padded(
  values: readonly number[],
  minRatio: number,
  lowMargin: number,
  highMargin: number,
  alsoCovered: readonly number[] = [],
): [number, number] {
  if (values.length === 0) return [0.1, 10];
  const all = [...values, ...alsoCovered];
  const ratio = (greatest(all) / least(all)) ** (1 / (1 - lowMargin - highMargin));
  const low = least([least(values) / ratio ** lowMargin, ...alsoCovered]);
  const paddedHigh = greatest([greatest(values) * ratio ** highMargin, ...alsoCovered]);
  // an axis that ends just short of a power of ten would leave its largest values without a tick
  const nextPower = 1.02 * 10 ** Math.ceil(Math.log10(paddedHigh));
  const high = nextPower < paddedHigh * ratio ** 0.05 ? nextPower : paddedHigh;
  const widening = Math.max(1, Math.sqrt((minRatio * low) / high));
  return [low / widening, high * widening];
}

/** Leading digits, and every how many powers of ten they appear. The densest first. */
const TICK_STEPS = [
  { digits: [1, 1.5, 2, 3, 5, 7], powers: 1 },
  { digits: [1, 2, 5], powers: 1 },
  { digits: [1, 3], powers: 1 },
  ...[1, 2, 3, 6].map((powers) => ({ digits: [1], powers })),
];
const ENOUGH_TICKS = 4;

/** The roundest numbers of which there are enough, at least `spacing` pixels apart. */
function roundTicks(low: number, high: number, scale: Scale, spacing: number): number[] {
  const choices = TICK_STEPS.map(({ digits, powers }) => {
    const ticks: number[] = [];
    for (let power = Math.floor(Math.log10(low)); 10 ** power <= high; power++) {
      if (power % powers === 0) ticks.push(...digits.map((digit) => Number(`${digit}e${power}`)));
    }
    return ticks.filter((tick) => tick >= low && tick <= high);
  });
  const fits = (ticks: readonly number[]): boolean =>
    ticks.slice(1).every((tick, index) => scale.at(tick) - scale.at(ticks[index]!) >= spacing);
  const fitting = choices.filter(fits);
  // leaving out powers of ten is only for axes that have no room for them
  const preferred = fitting.filter((ticks) => TICK_STEPS[choices.indexOf(ticks)]!.powers === 1);
  return preferred.findLast((ticks) => ticks.length >= ENOUGH_TICKS) ?? fitting[0] ?? [];
}

const TICK_TEXT: Readonly<Record<Exclude<TickFormat, 'none'>, string>> = {
  seconds: "format(datum.value, '~r') + ' s'",
  number: "format(datum.value, datum.value >= 1000 ? '~s' : datum.value < 0.001 ? '.0e' : '~r')",
  'bytes per second':
    "replace(format(datum.value, datum.value < 1 ? '~r' : '~s') + 'B/s', /([kMGT]?B)/, ' $1')",
};

/** @param stripWord stands at the strip, if the scale has one */
function axisOf(scale: Scale, ticks: readonly number[], format: TickFormat, stripWord: string): object {
  const plain = { title: null, aria: false, labelFlush: false, labelOverlap: false };
  if (format === 'none') return { ...plain, labels: false, grid: false };
  if (scale.strip[0] === scale.strip[1]) return { ...plain, values: ticks, labelExpr: TICK_TEXT[format] };
  return {
    ...plain,
    values: [...ticks, scale.beyond],
    labelExpr: `datum.value == ${scale.beyond} ? '${stripWord}' : ${TICK_TEXT[format]}`,
    gridColor: gridColour(scale.beyond),
  };
}

function clamped({ values: [low, high] }: Scale, value: number): number {
  return Math.min(high, Math.max(low, value));
}

/** Pixels from the left edge. */
export function pixelX({ x }: PlotFrame, seconds: number | null): number {
  return x.at(seconds === null ? x.beyond : clamped(x, seconds));
}

/** Pixels from the top edge. */
export function pixelY({ y, height }: PlotFrame, amount: number | undefined): number {
  return height - y.at(amount === undefined ? y.beyond : clamped(y, amount));
}

/** The values on both axes at a pixel. */
export function valuesAt(frame: PlotFrame, pixel: Point): Point {
  return {
    x: Number(valueAt(frame.x, frame.width, pixel.x).toPrecision(6)),
    y: Number(valueAt(frame.y, frame.height, frame.height - pixel.y).toPrecision(6)),
  };
}

function valueAt({ domain: [low, high] }: Scale, length: number, pixel: number): number {
  return low * (high / low) ** (pixel / length);
}
