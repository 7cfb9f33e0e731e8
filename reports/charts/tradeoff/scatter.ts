/**
 * Draws the trade-off scatter plot: detection time against false positives or traffic, with one curve per
 * detector.
 */
import { findMin } from '../../../harness/base/stats/arrays.ts';
import { type ThemeColourName, themeColour } from '../theme.ts';
import { CalloutPlacer } from './callouts.ts';
import {
  buildCurveSymbolStyle,
  buildNoFalsePositivesSymbolStyle,
  buildRuledOutSymbolStyle,
  type ChartCurve,
  chooseCurveColour,
  chooseCurveDashes,
  doCurvesOverlap,
  dropCrowdedPoints,
  groupPointsIntoCurves,
  hasPointAt,
  type PositionedTradeoffPoint,
} from './curves.ts';
import { hasZeroYValue, type PlotFrame, toPixelX, toPixelY } from './frame.ts';
import { type ChartMark, createHighlightRingMark, createShadedRectMark, marksToVegaLayers } from './marks.ts';
import type { TradeoffData } from './model.ts';
import { placeChosenConfigurationLabels, placeCurveLabels, placePointLabels } from './scatter-labels.ts';
import type { ScatterDrawingContext, ScatterPlotOptions } from './scene.ts';

export interface ScatterPlotLayers {
  readonly layers: readonly object[];
  /** The names of the curves that no label in the chart names. */
  readonly unlabelled: readonly string[];
}

/** The area of a point's symbol, in square pixels. */
const SYMBOL_SIZE = 42;
const PANEL_SYMBOL_SIZE = 20;
/**
 * In a chart with more points than this, overlapping symbols are dropped, and symbols that are not on a
 * curve's line shrink.
 */
const MAX_FULL_SIZE_POINTS = 40;
const MAX_FULL_SIZE_POINTS_IN_PANEL = 12;

export function buildScatterPlot(
  data: TradeoffData,
  frame: PlotFrame,
  options: ScatterPlotOptions,
): ScatterPlotLayers {
  const curves = groupPointsIntoCurves(data.points, frame, options.curveOrder);
  const points = curves.flatMap((curve) => curve.points);
  const ringRadius = options.isSmall ? 7 : 11;
  const unlabelled = new Set<string>();
  const scenes = data.views.map((view) => {
    const choices = view.choices.flatMap(({ id }) => points.find((point) => point.id === id) ?? []);
    const scene: ScatterDrawingContext = {
      ...options,
      frame,
      curves,
      view,
      placer: new CalloutPlacer({ left: 2, right: frame.width + 4, top: -4, bottom: frame.height - 1 }),
      // If the rings around tied configurations would overlap and hide their points, only the first gets a
      // ring.
      chosen: dropCrowdedPoints(choices, 2 * ringRadius),
      ringRadius,
    };
    // Draw all shapes first, so that every obstacle is known before a label is placed.
    const drawing = [
      ...drawShadedZones(points, frame),
      ...drawBudgetLine(scene),
      ...drawCurves(points.length, scene),
      ...drawChoiceRings(scene),
    ];
    const choiceLabels = placeChosenConfigurationLabels(scene);
    const captions = [...placeBudgetCaption(scene), ...placeZoneCaption(data, points, scene)];
    const names = placeCurveLabels(scene);
    for (const name of names.unlabelled) unlabelled.add(name);
    return [...drawing, ...choiceLabels, ...captions, ...names.marks, ...placePointLabels(scene)];
  });
  return { layers: marksToVegaLayers(scenes, frame), unlabelled: [...unlabelled] };
}

/**
 * Returns the lowest rate that the run could have measured: the lowest upper bound among the points without
 * false positives.
 */
function findLowestUpperBound(points: readonly PositionedTradeoffPoint[]): number | undefined {
  const bounds = points.filter(hasZeroYValue).flatMap(({ y }) => y.high || []);
  return bounds.length > 0 ? findMin(bounds) : undefined;
}

function drawShadedZones(points: readonly PositionedTradeoffPoint[], frame: PlotFrame): ChartMark[] {
  const { width, height, x, y } = frame;
  const bound = findLowestUpperBound(points);
  const top = bound === undefined ? height - y.strip[1] : toPixelY(frame, bound);
  const corners = [
    { x: 0, y: top },
    { x: x.strip[0], y: 0 },
  ];
  return corners
    .filter((corner) => corner.x < width && corner.y < height)
    .map((corner) => createShadedRectMark(corner, { x: width, y: height }));
}

function placeZoneCaption(
  { unobservable }: TradeoffData,
  points: readonly PositionedTradeoffPoint[],
  scene: ScatterDrawingContext,
): ChartMark[] {
  const { frame, placer, isSmall } = scene;
  if (isSmall || unobservable === undefined || findLowestUpperBound(points) === undefined) return [];
  const y = frame.height - 3;
  return placer.placeCaption({ text: unobservable, ink: 'soft', size: 11 }, [
    { x: frame.width - 6, y, align: 'right' },
    { x: 6, y, align: 'left' },
  ]);
}

function drawBudgetLine({ view, frame, placer, isSmall }: ScatterDrawingContext): ChartMark[] {
  if (view.budget === undefined) return [];
  const y = toPixelY(frame, view.budget);
  const at = [0, frame.width].map((x) => ({ x, y }));
  placer.avoidLine(at);
  const style = {
    type: 'rule',
    color: themeColour('bad'),
    strokeWidth: isSmall ? 1 : 1.25,
    strokeDash: [5, 3],
  };
  return [{ role: 'budget', style, at }];
}

function placeBudgetCaption({ view, frame, placer, isSmall }: ScatterDrawingContext): ChartMark[] {
  if (view.budget === undefined || isSmall) return [];
  const line = toPixelY(frame, view.budget);
  const places = [line - 3, line + 18].flatMap((y) => [
    { x: 4, y, align: 'left' as const },
    { x: frame.width - 4, y, align: 'right' as const },
  ]);
  return placer.placeCaption({ text: 'budget', ink: 'bad', size: 12, isBold: true }, places);
}

/**
 * Draws a ring around each chosen configuration. The symbol is redrawn too, because in its curve it may be
 * of another colour, small or omitted.
 */
function drawChoiceRings(scene: ScatterDrawingContext): ChartMark[] {
  const { chosen, curves, placer, ringRadius, view, isSmall } = scene;
  const isUndecided = view.isUndecided === true;
  return chosen.flatMap((point): ChartMark[] => {
    placer.avoidSymbol(point.at, ringRadius + 1);
    const curve = curves.find(({ name }) => name === point.curve)!;
    const size = isSmall ? PANEL_SYMBOL_SIZE : SYMBOL_SIZE;
    const { style, at } = drawSymbol(point, curve, isUndecided ? 'soft' : 'best', size, scene);
    return [{ role: 'ring', style, at }, createHighlightRingMark(point.at, ringRadius, isUndecided)];
  });
}

/** A curve grows for at most this many curves that cover it. Larger symbols would hide their neighbours. */
const MAX_COVERING_CURVES = 3;
const COVERED_OPACITY = 0.4;

/**
 * Draws the curves, with the highlighted ones in front. A curve that others cover is drawn wider and paler,
 * so that it shows around them.
 */
function drawCurves(pointCount: number, scene: ScatterDrawingContext): ChartMark[] {
  const isHighlighted = ({ name }: ChartCurve): number => Number(scene.view.highlighted.includes(name));
  const backToFront = scene.curves.toSorted((a, b) => isHighlighted(a) - isHighlighted(b));
  return backToFront.flatMap((curve, index) => {
    const covering = backToFront.slice(index + 1).filter((other) => doCurvesOverlap(curve, other));
    return drawCurve(curve, pointCount, covering.slice(0, MAX_COVERING_CURVES), scene);
  });
}

/** @param covering The curves that are drawn over this curve. */
function drawCurve(
  curve: ChartCurve,
  pointCount: number,
  covering: readonly ChartCurve[],
  scene: ScatterDrawingContext,
): ChartMark[] {
  const { view, isSmall } = scene;
  const ink = chooseCurveColour(curve, view.highlighted);
  const isCrowded = pointCount > (isSmall ? MAX_FULL_SIZE_POINTS_IN_PANEL : MAX_FULL_SIZE_POINTS);
  const sound = curve.points.filter(({ flaw }) => flaw === undefined);
  const flawed = curve.points.filter(({ flaw }) => flaw !== undefined);
  // Crowded points are dropped starting from the slowest, which is always kept. The first point without false
  // positives therefore keeps its symbol.
  const joined = curve.joined.filter((point) => sound.includes(point) && !point.isAuxiliary).toReversed();
  const prominent = isCrowded ? dropCrowdedPoints(joined, isSmall ? 12 : 14) : joined;
  const others = sound.filter((point) => !joined.includes(point));
  const minor = isCrowded ? dropCrowdedPoints(others, isSmall ? 12 : 7) : others;
  const crosses = isCrowded ? dropCrowdedPoints(flawed, isSmall ? 6 : 4) : flawed;
  const size = isSmall ? PANEL_SYMBOL_SIZE : SYMBOL_SIZE;
  const drawProminentSymbol = (point: PositionedTradeoffPoint): ChartMark => {
    const coveringCount = covering.filter((other) => hasPointAt(other, point.at)).length;
    const mark = drawSymbol(point, curve, ink, size * (1 + 0.8 * coveringCount) ** 2, scene);
    return coveringCount === 0 ? mark : { ...mark, style: { ...mark.style, fillOpacity: COVERED_OPACITY } };
  };
  const plainInk = chooseCurveColour(curve, []);
  return [
    ...drawCurveLines(curve, ink, covering.length, scene),
    ...prominent.flatMap((point) => drawErrorBars(point, ink, scene)),
    ...(isCrowded ? [] : [...minor, ...crosses]).flatMap((point) => drawErrorBars(point, 'muted', scene)),
    ...minor.map((point) =>
      drawSymbol(
        point,
        curve,
        point.isAuxiliary ? ink : plainInk,
        (isCrowded || point.isAuxiliary ? 0.4 : 0.7) * size,
        scene,
      ),
    ),
    ...prominent.map(drawProminentSymbol),
    ...crosses.flatMap((point) => drawFlawedPoint(point, curve, (isCrowded ? 0.8 : 1.2) * size, scene)),
  ];
}

/**
 * Draws an ✕ for a configuration that is ruled out. If it had no false positives, also draws a faint ▽ behind
 * the ✕.
 */
function drawFlawedPoint(
  point: PositionedTradeoffPoint,
  curve: ChartCurve,
  size: number,
  scene: ScatterDrawingContext,
): ChartMark[] {
  const cross = drawSymbol(point, curve, 'bad', size, scene);
  if (!hasZeroYValue(point) || scene.isSmall) return [cross];
  scene.placer.avoidSymbol(point.at, 9);
  const style = { ...buildNoFalsePositivesSymbolStyle('muted', 2.6 * size), strokeWidth: 1 };
  return [{ role: 'point', style, at: [point.at] }, cross];
}

function drawCurveLines(
  { joined, rank }: ChartCurve,
  ink: ThemeColourName,
  coveringCount: number,
  { placer, isSmall }: ScatterDrawingContext,
): ChartMark[] {
  const seen = joined.filter((point) => !hasZeroYValue(point)).map(({ at }) => at);
  const noneSeen = joined.find(hasZeroYValue);
  const strokeWidth = ((ink === 'best' ? 2.25 : 1.5) + 3.5 * coveringCount) * (isSmall ? 0.75 : 1);
  const solid = { type: 'line', color: themeColour(ink), strokeWidth, strokeJoin: 'round' };
  const strokeDash = chooseCurveDashes(rank);
  const dashed = strokeDash ? { ...solid, strokeDash } : solid;
  const measured = coveringCount > 0 ? { ...dashed, strokeOpacity: COVERED_OPACITY } : dashed;
  const dotted = { ...solid, strokeWidth: 1.25, strokeDash: [2, 3] };
  const marks: ChartMark[] = [];
  if (seen.length > 1) marks.push({ role: 'curve', style: measured, at: seen });
  if (seen.length > 0 && noneSeen)
    marks.push({ role: 'curve', style: dotted, at: [seen.at(-1)!, noneSeen.at] });
  for (const { at } of marks) placer.avoidLine(at);
  return marks;
}

/** Draws a point's 95% confidence intervals, except those so short that the symbol would hide them. */
function drawErrorBars(
  point: PositionedTradeoffPoint,
  ink: ThemeColourName,
  { frame, placer, isSmall }: ScatterDrawingContext,
): ChartMark[] {
  const { x, y, at } = point;
  const horizontal = [x.low, x.high].map((end) => ({
    x: x.value !== null && typeof end === 'number' ? toPixelX(frame, end) : at.x,
    y: at.y,
  }));
  const vertical = [y.low, y.high].map((end) => ({
    x: at.x,
    y: !hasZeroYValue(point) && typeof end === 'number' ? toPixelY(frame, end) : at.y,
  }));
  const style = { type: 'rule', color: themeColour(ink), strokeWidth: 1 };
  return [horizontal, vertical]
    .filter(([from, to]) => Math.hypot(to!.x - from!.x, to!.y - from!.y) > (isSmall ? 4 : 6))
    .map((ends) => {
      placer.avoidLine(ends);
      return { role: 'interval', style, at: ends };
    });
}

function drawSymbol(
  point: PositionedTradeoffPoint,
  { rank }: ChartCurve,
  ink: ThemeColourName,
  size: number,
  scene: ScatterDrawingContext,
): ChartMark {
  const { id, at, flaw, description } = point;
  const isHollow = scene.view.hollow?.includes(id);
  const sound = hasZeroYValue(point)
    ? buildNoFalsePositivesSymbolStyle(ink, size)
    : buildCurveSymbolStyle(rank, ink, size, isHollow);
  const style = flaw === undefined ? sound : buildRuledOutSymbolStyle(Math.round(size));
  scene.placer.avoidSymbol(at, Math.sqrt(style['size'] as number) / 2 + 1);
  const isInFront = ink === 'best' || flaw !== undefined;
  return { role: isInFront ? 'front' : 'point', style, at: [at], ...(!scene.isSmall && { id, description }) };
}
