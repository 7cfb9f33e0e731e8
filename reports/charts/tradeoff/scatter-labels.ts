/**
 * Chooses and places the labels of a trade-off chart. In order of importance, the labels show the chosen
 * configuration, the names of curves, the reasons why points are ruled out, and parameter values.
 */
import { type Point2D, samplePolyline } from '../labels.ts';
import { type StyledTextLine, wrapLabelText } from './callouts.ts';
import {
  areCurvesCoincident,
  type ChartCurve,
  chooseCurveColour,
  chooseCurveLabelColour,
  distanceBetweenPoints,
  dropCrowdedPoints,
  getCurveLabelAnchors,
  type PositionedTradeoffPoint,
  stripCurveNamePrefix,
} from './curves.ts';
import type { ChartMark, ChartTextStyle } from './marks.ts';
import type { ScatterDrawingContext } from './scene.ts';

/**
 * With more curves than this, curve names are not bold, and most curves get no parameter values beside their
 * points.
 */
const MAX_PROMINENT_CURVES = 6;
/**
 * With at most this many points, every point gets a label, even if the label must move away from its point.
 */
const MAX_FULLY_LABELLED_POINTS = 14;
/** With more points than this, only some of the points on each line get a label. */
const MAX_UNCROWDED_POINTS = 40;
/** The plot area that each label needs for the chart to stay readable, in square pixels. */
const AREA_PER_LABEL = 4500;
const MAX_FLAW_LABELS = 4;

function wrapForScene(
  text: string,
  style: ChartTextStyle,
  { frame, isSmall }: ScatterDrawingContext,
): StyledTextLine[] {
  return wrapLabelText(text, style, isSmall ? 0.7 * frame.width : Math.min(230, 0.62 * frame.width));
}

function computeMaxLabels({ frame }: ScatterDrawingContext): number {
  return Math.ceil((frame.width * frame.height) / AREA_PER_LABEL);
}

export function placeChosenConfigurationLabels(scene: ScatterDrawingContext): ChartMark[] {
  const { chosen, view, placer, ringRadius, isSmall } = scene;
  if (isSmall) return [];
  const ink = view.isUndecided ? 'ink' : 'best';
  const placeLabel = (point: PositionedTradeoffPoint, note: string | undefined): ChartMark[] => {
    const lines = [
      ...wrapForScene(point.name, { ink, size: 13, isBold: true }, scene),
      ...(note === undefined ? [] : wrapForScene(note, { ink, size: 12 }, scene)),
    ];
    return placer.place({ lines, anchors: [point.at], gap: ringRadius + 4, isEssential: true });
  };
  // Any label may find no room, so in a tie each label says so.
  const shortNote = view.isTie ? 'tied' : undefined;
  return chosen.flatMap((point) => {
    const note = view.choices.find(({ id }) => id === point.id)?.note;
    const label = placeLabel(point, note ?? shortNote);
    return label.length === 0 && view.isTie ? placeLabel(point, shortNote) : label;
  });
}

/**
 * Labels each curve. Returns the labels to draw, and the names of the curves that no label names. A
 * curve with a single point is labelled with that configuration's name. Curves that coincide share a label,
 * as in `fixed = chen`.
 */
export function placeCurveLabels(scene: ScatterDrawingContext): { marks: ChartMark[]; unlabelled: string[] } {
  const { curves, view, chosen, placer, isSmall, ringRadius } = scene;
  const isLabelledAsChoice = (curve: ChartCurve): boolean =>
    !isSmall && chosen.includes(findLonePoint(curve)!);
  const getPriority = ({ name, points }: ChartCurve): number =>
    view.highlighted.includes(name) ? 0 : points.some((point) => isParetoOptimal(point, curves)) ? 1 : 2;
  const ordered = curves
    .filter((curve) => !isLabelledAsChoice(curve))
    .sort((a, b) => getPriority(a) - getPriority(b));
  const marks: ChartMark[] = [];
  const unlabelled: string[] = [];
  for (const [index, coincident] of groupCoincidentCurves(ordered).entries()) {
    const [curve] = coincident as [ChartCurve];
    const path = getCurveLabelAnchors(curve);
    const isProminent = !isSmall && curves.length <= MAX_PROMINENT_CURVES;
    const style = {
      ink: chooseCurveLabelColour(chooseCurveColour(curve, view.highlighted)),
      size: isProminent ? 13 : 11,
      isBold: curves.length <= MAX_PROMINENT_CURVES,
    };
    const flaw = isSmall ? undefined : getLonePointFlaw(curve);
    const callout = {
      lines: [
        ...wrapForScene(formatSharedName(coincident, isSmall), style, scene),
        ...(flaw === undefined ? [] : wrapForScene(flaw, { ink: 'bad', size: 11 }, scene)),
      ],
      anchors: listLabelAnchors(
        path,
        curves.filter((other) => !coincident.includes(other)),
      ),
      gap: chosen.some((point) => distanceBetweenPoints(point.at, path[0]!.at) < 3)
        ? ringRadius + 3
        : isSmall
          ? 6
          : 10,
      isEssential: true,
      preferredSide: 'above' as const,
    };
    const placed = index < computeMaxLabels(scene) ? placer.place(callout) : [];
    marks.push(...placed);
    const namedCount = placed.length === 0 ? 0 : countSharedNames(coincident, isSmall);
    unlabelled.push(...coincident.slice(namedCount).map(({ name }) => name));
  }
  return { marks, unlabelled };
}

/**
 * Returns the points beside which a curve's label may be placed, in order along the curve. Points that lie on
 * another curve come last.
 */
function listLabelAnchors(
  path: readonly PositionedTradeoffPoint[],
  others: readonly ChartCurve[],
): Point2D[] {
  const foreign = others.flatMap((other) => samplePolyline(getCurveLabelAnchors(other).map(({ at }) => at)));
  const isShared = (anchor: Point2D): number =>
    Number(foreign.some((point) => distanceBetweenPoints(point, anchor) < 4));
  const sound = path.filter(({ flaw }) => flaw === undefined);
  return dropCrowdedPoints(sound.length > 0 ? sound : path, 20)
    .map(({ at }) => at)
    .sort((a, b) => isShared(a) - isShared(b));
}

/** Returns the only point beside which a curve can be labelled, or undefined if there are several. */
function findLonePoint(curve: ChartCurve): PositionedTradeoffPoint | undefined {
  const path = getCurveLabelAnchors(curve);
  return path.length === 1 ? path[0] : undefined;
}

function getLonePointFlaw(curve: ChartCurve): string | undefined {
  return findLonePoint(curve)?.flaw;
}

function isParetoOptimal({ at, flaw }: PositionedTradeoffPoint, curves: readonly ChartCurve[]): boolean {
  const dominates = (other: PositionedTradeoffPoint): boolean =>
    !other.flaw && other.at.x < at.x && other.at.y >= at.y;
  return flaw === undefined && !curves.some(({ points }) => points.some(dominates));
}

function groupCoincidentCurves(curves: readonly ChartCurve[]): ChartCurve[][] {
  const groups: ChartCurve[][] = [];
  for (const curve of curves) {
    const group = groups.find(
      ([first]) => areCurvesCoincident(first!, curve) && getLonePointFlaw(first!) === getLonePointFlaw(curve),
    );
    if (group) group.push(curve);
    else groups.push([curve]);
  }
  return groups;
}

/** Returns how many of the coincident curves their shared label names. */
function countSharedNames({ length }: readonly ChartCurve[], isSmall: boolean): number {
  return length > (isSmall ? 2 : 3) ? 1 : length;
}

function formatSharedName(curves: readonly ChartCurve[], isSmall: boolean): string {
  const names = curves.map((curve) => (isSmall ? undefined : findLonePoint(curve)?.name) ?? curve.name);
  return countSharedNames(curves, isSmall) < names.length
    ? `${names[0]} = ${names.length - 1} others`
    : names.join(' = ');
}

/** Labels individual points with their parameter values, or with the reason why they are ruled out. */
export function placePointLabels(scene: ScatterDrawingContext): ChartMark[] {
  const { curves, chosen, view, placer, isSmall } = scene;
  if (isSmall) return [];
  const pointCount = curves.flatMap(({ points }) => points).length;
  const isFew = pointCount <= MAX_FULLY_LABELLED_POINTS;
  const isCrowded = pointCount > MAX_UNCROWDED_POINTS;
  const sweeps = curves
    .filter(({ points }) => points.length > 1)
    .sort((a, b) => Number(view.highlighted.includes(b.name)) - Number(view.highlighted.includes(a.name)));
  const labelled = [...chosen, ...curves.flatMap((curve) => findLonePoint(curve) ?? [])];
  const flawed = sweeps.flatMap(({ points }) => points.filter(({ flaw }) => flaw !== undefined));
  // Among the ruled-out points, label the lowest first. They look best, so they most need an explanation.
  const explained = dropCrowdedPoints(
    flawed.filter((point) => !labelled.includes(point)).sort((a, b) => b.at.y - a.at.y),
    isFew ? 0 : 40,
  ).slice(0, isFew ? MAX_FULLY_LABELLED_POINTS : MAX_FLAW_LABELS);
  const flawLabels = explained.flatMap(({ name, flaw, at }) => {
    const lines = [name, flaw!].flatMap((text) => wrapForScene(text, { ink: 'bad', size: 11 }, scene));
    return placer.place({ lines, anchors: [at], gap: 8, isEssential: true });
  });

  const withValues = sweeps
    .filter(({ points }) => !points.some(({ isAuxiliary }) => isAuxiliary))
    .filter(({ name }) => isFew || curves.length <= MAX_PROMINENT_CURVES || view.highlighted.includes(name));
  const valueLabels = withValues
    .flatMap((curve) => {
      const joined = curve.joined.toReversed();
      const candidates = new Set([...joined, ...curve.points]);
      const points = isFew
        ? [...candidates]
        : dropCrowdedPoints(isCrowded ? joined : [...candidates], isCrowded ? 70 : 24);
      const foreign = curves.flatMap((other) => (other === curve ? [] : other.points));
      // A bare parameter value is unambiguous only for a point on a line and away from other curves.
      const isClear = (point: PositionedTradeoffPoint): boolean =>
        joined.length > 1 &&
        joined.includes(point) &&
        foreign.every(({ at }) => distanceBetweenPoints(at, point.at) > 32);
      return points.map((point) => ({
        point,
        text: isClear(point) ? formatParameterLabel(point) : point.name,
      }));
    })
    .filter(({ point }) => !labelled.includes(point) && !explained.includes(point))
    .slice(0, computeMaxLabels(scene))
    .flatMap(({ point, text }) => {
      const lines = wrapForScene(text, { ink: 'soft', size: 11 }, scene);
      return placer.place({ lines, anchors: [point.at], gap: 8, isEssential: isFew });
    });
  return [...flawLabels, ...valueLabels];
}

/**
 * Shortens a point's name to its parameter value, so that `fixed 650ms` becomes `650ms`. A bare number keeps
 * its detector's name, as in `phi 8`, because it would otherwise look like an axis value.
 */
function formatParameterLabel(point: PositionedTradeoffPoint): string {
  const rest = stripCurveNamePrefix(point);
  return /^[\d.]+$/.test(rest) ? point.name : rest;
}
