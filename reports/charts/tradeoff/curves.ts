/** Groups the points of a chart into one curve per detector, and gives each curve its look. */
import type { Point2D } from '../labels.ts';
import { type ThemeColourName, themeColour } from '../theme.ts';
import { getPlottedYValue, hasZeroYValue, type PlotFrame, toPixelX, toPixelY } from './frame.ts';
import type { ChartMark } from './marks.ts';
import type { TradeoffPoint } from './model.ts';

/** A point of a trade-off chart, with its position in pixels. */
export interface PositionedTradeoffPoint extends TradeoffPoint {
  readonly at: Point2D;
}

export interface ChartCurve {
  readonly name: string;
  /** The curve's index among all curves of the report, which determines its colour, dashes and symbol. */
  readonly rank: number;
  /** All points of the curve, ordered from fastest to slowest detection. */
  readonly points: readonly PositionedTradeoffPoint[];
  /** The subset of the points that the curve's line connects. */
  readonly joined: readonly PositionedTradeoffPoint[];
}

/**
 * A curve's line skips a point that is both slower and more than this factor higher than an earlier point.
 * Smaller rises are tolerated, because in the flat part of a curve they are due to chance.
 */
const FLAT_TOLERANCE = 1.2;

export function listCurveNames(points: readonly Pick<TradeoffPoint, 'curve'>[]): string[] {
  return [...new Set(points.map(({ curve }) => curve))];
}

/**
 * Computes the pixel position of each point, and groups the points into curves.
 * @param order The names of all curves of the report. A curve's index in this list determines its look.
 */
export function groupPointsIntoCurves(
  points: readonly TradeoffPoint[],
  frame: PlotFrame,
  order: readonly string[],
): ChartCurve[] {
  const placed = points
    .map((point) => ({
      ...point,
      at: { x: toPixelX(frame, point.x.value), y: toPixelY(frame, getPlottedYValue(point)) },
    }))
    .sort((a, b) => a.at.x - b.at.x || a.at.y - b.at.y);
  return [...Map.groupBy(placed, ({ curve }) => curve)]
    .map(([name, curvePoints]) => ({
      name,
      rank: order.indexOf(name),
      points: curvePoints,
      joined: selectJoinedPoints(curvePoints),
    }))
    .sort((a, b) => a.rank - b.rank);
}

/**
 * Selects the points that a curve's line connects: roughly the detector's Pareto front, up to its first point
 * without false positives. Beyond that point, the run cannot tell rates apart.
 */
function selectJoinedPoints(fastestFirst: readonly PositionedTradeoffPoint[]): PositionedTradeoffPoint[] {
  const joined: PositionedTradeoffPoint[] = [];
  let lowest = Number.POSITIVE_INFINITY;
  for (const point of fastestFirst) {
    const amount = point.y.value ?? 0;
    if (point.isOffCurve || point.x.value === null || amount > FLAT_TOLERANCE * lowest) continue;
    joined.push(point);
    if (hasZeroYValue(point)) break;
    lowest = Math.min(lowest, amount);
  }
  return joined;
}

/** Symbols that are closer together than this look like a single symbol. */
const MIN_VISIBLE_DISTANCE_PX = 2.5;

/** Returns whether two curves would be drawn on top of each other. */
export function areCurvesCoincident(a: ChartCurve, b: ChartCurve): boolean {
  const first = getCurveLabelAnchors(a);
  const second = getCurveLabelAnchors(b);
  return (
    first.length === second.length &&
    first.every(({ at }, index) => distanceBetweenPoints(at, second[index]!.at) < MIN_VISIBLE_DISTANCE_PX)
  );
}

/** Returns whether a curve has a symbol that looks as if it were at the given position. */
export function hasPointAt(curve: ChartCurve, position: Point2D): boolean {
  return getCurveLabelAnchors(curve).some(
    ({ at }) => distanceBetweenPoints(at, position) < MIN_VISIBLE_DISTANCE_PX,
  );
}

/** Returns whether two curves coincide, entirely or between two neighbouring points. */
export function doCurvesOverlap(a: ChartCurve, b: ChartCurve): boolean {
  const isShared = a.joined.map(({ at }) => hasPointAt(b, at));
  return areCurvesCoincident(a, b) || isShared.some((shared, index) => shared && isShared[index + 1]);
}

/**
 * Returns the points beside which a curve's label may be placed: those on its line, or all points if the line
 * is empty.
 */
export function getCurveLabelAnchors({ joined, points }: ChartCurve): readonly PositionedTradeoffPoint[] {
  return joined.length > 0 ? joined : points;
}

/** Removes the curve's name from the start of a point's name, so that `fixed 650ms` becomes `650ms`. */
export function stripCurveNamePrefix({ name, curve }: TradeoffPoint): string {
  return name.startsWith(`${curve} `) ? name.slice(curve.length + 1) : name;
}

export function distanceBetweenPoints(a: Point2D, b: Point2D): number {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

/** Drops every point that is closer than `distance` pixels to an earlier point that was kept. */
export function dropCrowdedPoints(
  points: readonly PositionedTradeoffPoint[],
  distance: number,
): PositionedTradeoffPoint[] {
  const kept: PositionedTradeoffPoint[] = [];
  for (const point of points) {
    if (kept.every(({ at }) => distanceBetweenPoints(at, point.at) >= distance)) kept.push(point);
  }
  return kept;
}

/**
 * The symbols of the curves. The `area` factors make the shapes look equally large. Two shapes are reserved:
 * ▽ for a configuration without false positives, and ✕ for one that is ruled out.
 */
const SHAPES = [
  { shape: 'circle', area: 1, glyph: '●' },
  { shape: 'square', area: 0.8, glyph: '■' },
  { shape: 'diamond', area: 1.5, glyph: '◆' },
  { shape: 'triangle-up', area: 1.4, glyph: '▲' },
  { shape: 'cross', area: 1.3, glyph: '✚' },
  { shape: 'triangle-right', area: 1.4, glyph: '►' },
  { shape: 'triangle-left', area: 1.4, glyph: '◄' },
] as const;

const CROSS_SVG_PATH = 'M-1,-1L1,1M-1,1L1,-1';

/**
 * The colours of the curves. The numbers of colours, dash patterns and symbols have no common factor, so 42
 * curves differ even without colour, and 210 differ with it.
 */
const CURVE_COLOURS: readonly ThemeColourName[] = ['soft', 'green', 'purple', 'olive', 'pink'];

/** The dash patterns of the curves, in pixels. Dots alone are reserved for the line that leads to a ▽. */
const CURVE_DASHES = [undefined, [8, 3], [8, 3, 2, 3], [18, 3], [5, 5], [8, 3, 2, 3, 2, 3]] as const;

/** Returns the dash pattern of a curve's line, or undefined for a solid line. */
export function chooseCurveDashes(rank: number): readonly number[] | undefined {
  return CURVE_DASHES[rank % CURVE_DASHES.length];
}

/** Returns the character that looks like a curve's symbol, for a legend in text. */
export function chooseCurveGlyph(rank: number): string {
  return SHAPES[rank % SHAPES.length]!.glyph;
}

/** Returns the colour of a curve, which is blue if the curve is highlighted. */
export function chooseCurveColour(
  { name, rank }: Pick<ChartCurve, 'name' | 'rank'>,
  highlighted: readonly string[],
): ThemeColourName {
  if (highlighted.includes(name)) return 'best';
  return CURVE_COLOURS[rank % CURVE_COLOURS.length]!;
}

/** Returns the colour of a curve's label. A grey curve gets a dark label, because values are grey too. */
export function chooseCurveLabelColour(ink: ThemeColourName): ThemeColourName {
  return ink === 'soft' ? 'ink' : ink;
}

/**
 * Returns the Vega-Lite style of a curve's symbol.
 * @param size The area of a circle's bounding box, in square pixels.
 */
export function buildCurveSymbolStyle(
  rank: number,
  ink: ThemeColourName,
  size: number,
  isHollow = false,
): ChartMark['style'] {
  const { shape, area } = SHAPES[rank % SHAPES.length]!;
  const paint = isHollow
    ? { fill: themeColour('paper'), stroke: themeColour(ink), strokeWidth: 1.25 }
    : { filled: true, color: themeColour(ink) };
  return { type: 'point', opacity: 1, shape, size: Math.round(size * area), ...paint };
}

/** Returns the style of the hollow ▽ that marks a configuration without false positives. */
export function buildNoFalsePositivesSymbolStyle(ink: ThemeColourName, size: number): ChartMark['style'] {
  return {
    type: 'point',
    opacity: 1,
    shape: 'triangle-down',
    size: Math.round(2.4 * size),
    fill: themeColour('paper'),
    stroke: themeColour(ink),
    strokeWidth: 1.5,
  };
}

/** Returns the style of the ✕ that marks a configuration that is ruled out. */
export function buildRuledOutSymbolStyle(size: number): ChartMark['style'] {
  return {
    type: 'point',
    opacity: 1,
    shape: CROSS_SVG_PATH,
    size,
    stroke: themeColour('bad'),
    strokeWidth: 1.75,
  };
}
