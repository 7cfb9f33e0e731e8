/**
 * Chooses and places the labels of a trade-off chart. In order of importance, they show the chosen configurations,
 * the budget, the configurations outside the chart, the names of curves, and the other configurations.
 */
import { distanceBetweenPoints, dropCrowdedItems, type Point2D, samplePolyline } from '../geometry.ts';
import { type StyledTextLine, wrapLabelText } from './callouts.ts';
import { type ChartCurve, type PositionedTradeoffPoint, stripCurveNamePrefix } from './curves.ts';
import { toPixelPosition } from './frame.ts';
import type { ChartMark, ChartTextStyle } from './marks.ts';
import type { ScatterDrawingContext } from './scene.ts';

/** With at most this many points, each gets a label, even if the label must move away from its point. */
const MAX_FULLY_LABELLED_POINTS = 10;
/**
 * The limit on detailed labels in a crowded chart. It applies separately to points outside the chart and to
 * points that are ruled out.
 */
const MAX_EXPLAINED_POINTS = 3;
/** The plot area that each label needs for the chart to stay readable, in square pixels. */
const AREA_PER_LABEL = 9000;

export function placeScatterLabels(scene: ScatterDrawingContext): {
  marks: ChartMark[];
  unlabelled: string[];
} {
  const { curves, chosen, isSmall } = scene;
  const all = curves.flatMap(({ points }) => points);
  const isFew = all.length <= MAX_FULLY_LABELLED_POINTS;
  const others = isSmall ? [] : all.filter((point) => !chosen.includes(point));
  const { pinned = [], inside = [] } = Object.groupBy(others, ({ beyond }) => (beyond ? 'pinned' : 'inside'));
  const marks: ChartMark[] = [];
  const named = new Set<string>();
  const add = (curve: string, placed: readonly ChartMark[]): void => {
    marks.push(...placed);
    if (placed.length > 0) named.add(curve);
  };

  for (const point of isSmall ? [] : chosen) add(point.curve, labelChoice(point, scene));
  marks.push(...placeBudgetCaption(scene));
  const explained = isFew ? pinned : dropCrowdedItems(pinned, 40).slice(0, MAX_EXPLAINED_POINTS);
  for (const point of explained) add(point.curve, labelPinnedPoint(point, scene));
  const lines = curves.map(({ paths }) => paths.flatMap(samplePolyline));
  const namedLines = new Set<string>();
  for (const [i, curve] of curves.entries()) {
    const isLone = lines[i]!.length === 0;
    if (isLone && !isSmall && curve.points.length === 1) continue;
    const placed = labelCurve(curve, lines[i]!, lines, !named.has(curve.name), scene);
    add(curve.name, placed);
    if (placed.length > 0) namedLines.add(curve.name);
  }

  // Label the points of unnamed curves first, because nothing else identifies them. Ruled-out points follow,
  // the lowest first, because those look best.
  const rank = ({ curve, flaw }: PositionedTradeoffPoint): number => (named.has(curve) ? (flaw ? 1 : 2) : 0);
  const unnamed = inside
    .filter(({ name, curve, flaw }) => flaw !== undefined || name !== curve || !namedLines.has(curve))
    .sort((a, b) => rank(a) - rank(b) || b.at.y - a.at.y);
  const maxLabels = Math.ceil((scene.frame.width * scene.frame.height) / AREA_PER_LABEL);
  const flawed = unnamed
    .filter(({ flaw }) => flaw !== undefined)
    .slice(0, isFew ? undefined : MAX_EXPLAINED_POINTS);
  for (const point of isFew ? unnamed : unnamed.slice(0, maxLabels)) {
    const isEssential = isFew || !named.has(point.curve);
    const text = isEssential ? point.name : shortenName(point);
    add(point.curve, labelPoint(point, text, flawed.includes(point), isEssential, scene));
  }
  return { marks, unlabelled: curves.map(({ name }) => name).filter((name) => !named.has(name)) };
}

function wrap(
  text: string,
  style: ChartTextStyle,
  { frame, isSmall }: ScatterDrawingContext,
): StyledTextLine[] {
  return wrapLabelText(text, style, isSmall ? 0.7 * frame.width : Math.min(300, 0.62 * frame.width));
}

function labelChoice(point: PositionedTradeoffPoint, scene: ScatterDrawingContext): ChartMark[] {
  const { view, placer, looks, ringRadius } = scene;
  const { ink } = looks.get(point.curve)!;
  const { note } = view.choices.find(({ id }) => id === point.id)!;
  const values =
    point.values && (point.beyond ? `: ${point.values.x}, ${point.values.y}` : `: ${point.values.x}`);
  const notes = note === undefined ? [] : wrap(note, { ink, size: 12 }, scene);
  const versions = [point.name + (values ?? ''), point.name].map((text) => [
    ...wrap(text, { ink, size: 13, isBold: true }, scene),
    ...notes,
  ]);
  return placer.placeClearest(versions, { anchors: [point.at], gap: ringRadius + 3, isEssential: true });
}

function placeBudgetCaption({ view, frame, placer, isSmall }: ScatterDrawingContext): ChartMark[] {
  const { budget, budgetName = 'budget', budgetCaption = budgetName } = view;
  if (budget === undefined || isSmall || budget < frame.y.values[0] || budget > frame.y.values[1]) return [];
  const line = toPixelPosition(frame, 1, budget).y;
  const places = [line - 4, line + 18].flatMap((y) => [
    { x: frame.width - 4, y, align: 'right' as const },
    { x: 4, y, align: 'left' as const },
  ]);
  const text = frame.width > 500 ? budgetCaption : budgetName;
  return placer.placeCaption({ text, ink: 'soft', size: 12 }, places);
}

function labelPinnedPoint(point: PositionedTradeoffPoint, scene: ScatterDrawingContext): ChartMark[] {
  const { name, values, curve, at, beyond } = point;
  const parts = values ? [`${name}:`, `${values.x}, ${values.y}`] : [name];
  const style = { ink: scene.looks.get(curve)!.ink, size: 12 };
  // Use a wide label only in the rows above and below the curves, where there is room for one.
  const lines =
    beyond!.y < 0 || at.y > scene.frame.height - scene.frame.pinRow
      ? wrapLabelText(parts.join(' '), style, scene.frame.width - 24)
      : parts.flatMap((text) => wrap(text, style, scene));
  const preferredSide = beyond!.x > 0 ? 'left' : 'right';
  const versions = [lines, wrap(name, style, scene)];
  return scene.placer.placeClearest(versions, { anchors: [at], gap: 10, isEssential: true, preferredSide });
}

/** Lines that are never further apart than this look like one. */
const MIN_DISTINCT_DISTANCE_PX = 12;
const MAX_ANCHORS = 24;

/** Places a curve's name where the curve is furthest from the other curves. */
function labelCurve(
  { name, look, points }: ChartCurve,
  line: readonly Point2D[],
  allLines: readonly (readonly Point2D[])[],
  isEssential: boolean,
  scene: ScatterDrawingContext,
): ChartMark[] {
  const { placer, curves, isSmall } = scene;
  const distanceTo = (others: readonly Point2D[], point: Point2D): number =>
    others.reduce((least, other) => Math.min(least, distanceBetweenPoints(point, other)), Infinity);
  const spots = dropCrowdedItems(
    (line.length > 0 ? line : points.map(({ at }) => at)).map((at) => ({ at })),
    20,
  );
  const rivals = allLines
    .filter(
      (other) => other !== line && spots.some(({ at }) => distanceTo(other, at) > MIN_DISTINCT_DISTANCE_PX),
    )
    .flat();
  // Rank the places for the label by their distance from other curves. Beyond 40 pixels more room does not
  // help, and places near the middle of the line win.
  const anchors = spots
    .map(({ at }, i) => ({
      at,
      room: Math.min(40, distanceTo(rivals, at)) - Math.abs(i / spots.length - 0.4),
    }))
    .sort((a, b) => b.room - a.room)
    .slice(0, MAX_ANCHORS)
    .map(({ at }) => at);
  const isProminent = !isSmall && curves.length <= MAX_FULLY_LABELLED_POINTS;
  const lines = wrap(name, { ink: look.ink, size: isProminent ? 13 : 11, isBold: isProminent }, scene);
  const callout = { lines, anchors, rivals, gap: 6, preferredSide: 'right' as const };
  const beside = placer.place({ ...callout, isEssential: false });
  return beside.length > 0 || !isEssential ? beside : placer.place({ ...callout, isEssential });
}

function labelPoint(
  { at, curve, flaw }: PositionedTradeoffPoint,
  text: string,
  showsFlaw: boolean,
  isEssential: boolean,
  scene: ScatterDrawingContext,
): ChartMark[] {
  const lines = [
    ...wrap(text, { ink: scene.looks.get(curve)!.ink, size: 12 }, scene),
    ...(showsFlaw ? wrap(flaw!, { ink: 'soft', size: 11 }, scene) : []),
  ];
  return scene.placer.place({ lines, anchors: [at], gap: 9, isEssential });
}

/** Shortens `fixed 650ms` to `650ms`. A bare number would look like an axis value, so `phi 8` stays. */
function shortenName(point: PositionedTradeoffPoint): string {
  const rest = stripCurveNamePrefix(point);
  return /^[\d.]+$/.test(rest) ? point.name : rest;
}
