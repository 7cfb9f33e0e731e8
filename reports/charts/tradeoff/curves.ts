/** Groups the points of a chart into one curve per detector, and gives each curve its symbol. */
import type { Point } from '../labels.ts';
import { type Colour, colour } from '../theme.ts';
import { isNoneSeen, type PlotFrame, pixelX, pixelY, plottedAmount } from './frame.ts';
import type { ChartMark } from './marks.ts';
import type { TradeoffPoint } from './model.ts';

export interface PlacedPoint extends TradeoffPoint {
  readonly at: Point;
}

export interface ChartCurve {
  readonly name: string;
  /** Its position among all curves of the report, which decides its symbol. */
  readonly rank: number;
  /** The fastest first. */
  readonly points: readonly PlacedPoint[];
  /** The points that the line joins. */
  readonly joined: readonly PlacedPoint[];
}

/** In flat stretches, chance makes a slower configuration a little worse. The line still joins it. */
const FLAT_TOLERANCE = 1.2;

export function curveNamesOf(points: readonly Pick<TradeoffPoint, 'curve'>[]): string[] {
  return [...new Set(points.map(({ curve }) => curve))];
}

/** @param order the names of all curves of the report */
export function curvesOf(
  points: readonly TradeoffPoint[],
  frame: PlotFrame,
  order: readonly string[],
): ChartCurve[] {
  const placed = points
    .map((point) => ({
      ...point,
      at: { x: pixelX(frame, point.x.value), y: pixelY(frame, plottedAmount(point)) },
    }))
    .sort((a, b) => a.at.x - b.at.x || a.at.y - b.at.y);
  return [...Map.groupBy(placed, ({ curve }) => curve)]
    .map(([name, own]) => ({ name, rank: order.indexOf(name), points: own, joined: joinedPoints(own) }))
    .sort((a, b) => a.rank - b.rank);
}

/** The detector's Pareto front, up to its first "none seen": beyond that, the run cannot tell rates apart. */
function joinedPoints(fastestFirst: readonly PlacedPoint[]): PlacedPoint[] {
  const joined: PlacedPoint[] = [];
  let lowest = Number.POSITIVE_INFINITY;
  for (const point of fastestFirst) {
    const amount = point.y.value ?? 0;
    if (point.isOffCurve || point.x.value === null || amount > FLAT_TOLERANCE * lowest) continue;
    joined.push(point);
    if (isNoneSeen(point)) break;
    lowest = Math.min(lowest, amount);
  }
  return joined;
}

/** Pixels. Closer symbols look like one. */
const SAME_PLACE = 2.5;

export function coincide(a: ChartCurve, b: ChartCurve): boolean {
  const first = pathOf(a);
  const second = pathOf(b);
  return (
    first.length === second.length &&
    first.every(({ at }, index) => distanceBetween(at, second[index]!.at) < SAME_PLACE)
  );
}

/** The points that the name of a curve may stand beside. */
export function pathOf({ joined, points }: ChartCurve): readonly PlacedPoint[] {
  return joined.length > 0 ? joined : points;
}

/** `fixed 650ms` becomes `650ms`. */
export function nameWithoutCurve({ name, curve }: TradeoffPoint): string {
  return name.startsWith(`${curve} `) ? name.slice(curve.length + 1) : name;
}

export function distanceBetween(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

/** Leaves out points that are closer than `distance` pixels to an earlier one. */
export function spacedOut(points: readonly PlacedPoint[], distance: number): PlacedPoint[] {
  const kept: PlacedPoint[] = [];
  for (const point of points) {
    if (kept.every(({ at }) => distanceBetween(at, point.at) >= distance)) kept.push(point);
  }
  return kept;
}

/** The factors make the shapes look equally large. ▽ and ✕ have meanings of their own. */
const SHAPES = [
  { shape: 'circle', area: 1 },
  { shape: 'square', area: 0.8 },
  { shape: 'diamond', area: 1.5 },
  { shape: 'triangle-up', area: 1.4 },
  { shape: 'cross', area: 1.3 },
  { shape: 'triangle-right', area: 1.4 },
  { shape: 'triangle-left', area: 1.4 },
] as const;

const CROSS = 'M-1,-1L1,1M-1,1L1,-1';

export function inkOf(
  { name, rank }: Pick<ChartCurve, 'name' | 'rank'>,
  highlighted: readonly string[],
): Colour {
  if (highlighted.includes(name)) return 'best';
  return rank % 2 === 0 ? 'soft' : 'muted';
}

/** The lighter grey has too little contrast for text. */
export function textInkOf(ink: Colour): Colour {
  return ink === 'best' ? 'best' : 'ink';
}

/** @param size the area of a circle's bounding box, square pixels */
export function symbolStyle(rank: number, ink: Colour, size: number, isHollow = false): ChartMark['style'] {
  const { shape, area } = SHAPES[rank % SHAPES.length]!;
  const paint = isHollow
    ? { fill: colour('paper'), stroke: colour(ink), strokeWidth: 1.25 }
    : { filled: true, color: colour(ink) };
  return { type: 'point', opacity: 1, shape, size: Math.round(size * area), ...paint };
}

export function noneSeenStyle(ink: Colour, size: number): ChartMark['style'] {
  return {
    type: 'point',
    opacity: 1,
    shape: 'triangle-down',
    size: Math.round(2.4 * size),
    fill: colour('paper'),
    stroke: colour(ink),
    strokeWidth: 1.5,
  };
}

export function flawedStyle(size: number): ChartMark['style'] {
  return { type: 'point', opacity: 1, shape: CROSS, size, stroke: colour('bad'), strokeWidth: 1.75 };
}
