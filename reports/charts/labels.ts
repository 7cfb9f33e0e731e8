/** Places labels beside points and lines, so that no label covers another label or a point. */
import stringWidth from 'string-width';
import { themeColour } from './theme.ts';

export interface Point2D {
  readonly x: number;
  readonly y: number;
}

/** The position of a placed label, in pixels. `y` is the baseline of the text. */
export interface LabelPosition extends Point2D {
  readonly anchor: 'start' | 'middle' | 'end';
}

export interface BoundingBox {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** A label to be placed, with the points that it may be attached to. */
export interface LabelRequest {
  readonly name: string;
  /** The points beside which the label may be placed, in order of preference. */
  readonly at: readonly Point2D[];
  /**
   * Whether to try centring the label above its point before trying the sides. This suits points that lie
   * side by side.
   */
  readonly prefersAbove?: boolean;
}

/** A generous estimate of the width of one character in a 12 px font. */
const CHAR_WIDTH_PX = 6.7;

/**
 * Places each label at its first free position. A label for which there is no room is left out.
 * @param requests The labels to place, the most important first.
 * @param points The points that labels must not cover.
 * @param charWidth The width of one character in pixels. Bold text needs more than the default.
 */
export function placeLabels<T extends LabelRequest>(
  requests: readonly T[],
  points: readonly Point2D[],
  maxLabels: number,
  area: BoundingBox,
  charWidth = CHAR_WIDTH_PX,
): Map<T, LabelPosition> {
  const taken: BoundingBox[] = [];
  const labels = new Map<T, LabelPosition>();
  const isFree = (label: LabelPosition, width: number, anchorPoint: Point2D): boolean => {
    const box = getLabelBox(label, width);
    return (
      box.left >= area.left &&
      box.right <= area.right &&
      box.top >= area.top &&
      box.bottom <= area.bottom &&
      !taken.some((other) => overlaps(box, other)) &&
      !points.some(
        (point) =>
          (point.x !== anchorPoint.x || point.y !== anchorPoint.y) && overlaps(box, getPointBox(point)),
      )
    );
  };
  for (const request of requests) {
    if (labels.size === maxLabels) break;
    const width = charWidth * stringWidth(request.name);
    const placement = request.at
      .flatMap((point) => listPositionsBeside(point, request.prefersAbove).map((label) => ({ label, point })))
      .find(({ label, point }) => isFree(label, width, point));
    if (!placement) continue;
    labels.set(request, placement.label);
    taken.push(getLabelBox(placement.label, width));
  }
  return labels;
}

function listPositionsBeside({ x, y }: Point2D, prefersAbove = false): readonly LabelPosition[] {
  return [
    ...(prefersAbove ? [{ x, y: y - 9, anchor: 'middle' } as const] : []),
    { x: x - 8, y: y + 4, anchor: 'end' },
    { x: x + 8, y: y + 4, anchor: 'start' },
    { x: x + 6, y: y - 7, anchor: 'start' },
    { x, y: y - 9, anchor: 'middle' },
    { x, y: y + 17, anchor: 'middle' },
    { x: x - 6, y: y - 7, anchor: 'end' },
    { x: x - 6, y: y + 15, anchor: 'end' },
  ];
}

function getLabelBox({ x, y, anchor }: LabelPosition, width: number): BoundingBox {
  const left = anchor === 'start' ? x : anchor === 'end' ? x - width : x - width / 2;
  return { left: left - 1, right: left + width + 1, top: y - 10, bottom: y + 3 };
}

function getPointBox({ x, y }: Point2D): BoundingBox {
  return { left: x - 4, right: x + 4, top: y - 4, bottom: y + 4 };
}

function overlaps(a: BoundingBox, b: BoundingBox): boolean {
  return a.left < b.right && a.right > b.left && a.top < b.bottom && a.bottom > b.top;
}

/** Samples points along a polyline, so that label placement can treat the line as an obstacle. */
export function samplePolyline(corners: readonly Point2D[]): Point2D[] {
  return corners.flatMap((to, i) => {
    const from = corners[i - 1] ?? to;
    const steps = Math.ceil(Math.hypot(to.x - from.x, to.y - from.y) / LINE_STEP_PX);
    return Array.from({ length: steps }, (_, step) => ({
      x: from.x + ((to.x - from.x) * step) / steps,
      y: from.y + ((to.y - from.y) * step) / steps,
    })).concat(to);
  });
}

/** The maximum distance between two points sampled along a line. */
const LINE_STEP_PX = 6;

/**
 * Builds the Vega-Lite layers that draw a label.
 * @param halo Whether to outline the text in the background colour, which hides the lines behind it.
 */
export function buildLabelLayers(
  text: string,
  { x, y, anchor }: LabelPosition,
  color: string,
  halo: boolean,
  fontWeight: 400 | 600 = 400,
) {
  const align = { start: 'left', middle: 'center', end: 'right' }[anchor];
  const mark = { type: 'text', text, align, baseline: 'alphabetic', fontWeight };
  const haloStyle = {
    color: themeColour('paper'),
    stroke: themeColour('paper'),
    strokeWidth: 3,
    strokeJoin: 'round',
  };
  return [...(halo ? [haloStyle] : []), { color }].map((style) => ({
    data: { values: [{}] },
    mark: { ...mark, ...style },
    encoding: { x: { value: x }, y: { value: y } },
  }));
}
