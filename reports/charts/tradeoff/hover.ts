/** Covers a curve with invisible strips, each of which has the tooltip of the nearest setting. */
import { clipPolyline, distanceBetweenPoints, dropCrowdedItems, type Point2D } from '../geometry.ts';
import type { ChartCurve } from './curves.ts';
import { type PlotFrame, toPixelPosition } from './frame.ts';
import type { ChartMark } from './marks.ts';
import type { RuledOutArea } from './ruled-out.ts';

/** Settings that are closer than this share a tooltip, to keep the page small. */
const MIN_SPACING_PX = 12;
const STYLE = { type: 'line', color: 'transparent', strokeWidth: 14 };

interface Strip {
  readonly setting: Point2D;
  readonly description: string;
  /** Why the setting is ruled out, if it is. */
  readonly verdict: string | undefined;
  readonly corners: Point2D[];
}

export function buildHoverTargets(
  { name, measured = [] }: ChartCurve,
  ruledOut: readonly RuledOutArea[],
  frame: PlotFrame,
): ChartMark[] {
  const positions = measured.map(({ x, y }) => toPixelPosition(frame, x, y.value));
  const isNear = (a: Point2D, b: Point2D): boolean => distanceBetweenPoints(a, b) < MIN_SPACING_PX;
  const strips: Strip[] = [];
  for (const [i, { description, startsStep }] of measured.entries()) {
    const at = positions[i]!;
    const strip = strips.at(-1);
    const verdict = ruledOut.find(
      ({ left, right, top }) => at.x >= left && at.x < right && at.y >= top,
    )?.verdict;
    const startsLongStep = startsStep && !isNear(at, positions[i + 1] ?? at);
    const sharesTooltip = strip && strip.verdict === verdict && isNear(strip.setting, at) && !startsLongStep;
    if (description === undefined || sharesTooltip) {
      strip?.corners.push(at);
      continue;
    }
    const previous = measured[i - 1]?.startsStep ? at : (positions[i - 1] ?? at);
    const border = { x: (previous.x + at.x) / 2, y: (previous.y + at.y) / 2 };
    strip?.corners.push(border);
    strips.push({ setting: at, description, verdict, corners: [border, at] });
  }
  const area = { left: 0, right: frame.width, top: frame.pinRow, bottom: frame.height - frame.pinRow };
  return strips.flatMap(({ description, verdict, corners }) =>
    clipPolyline(corners, area).map(
      (path): ChartMark => ({
        role: 'hover',
        style: STYLE,
        at: dropNearCorners(path),
        id: '',
        curve: name,
        description: verdict === undefined ? description : `${description}\n${verdict}`,
      }),
    ),
  );
}

function dropNearCorners(path: readonly Point2D[]): Point2D[] {
  const inner = dropCrowdedItems(
    path.slice(0, -1).map((at) => ({ at })),
    STYLE.strokeWidth / 3,
  );
  return [...inner.map(({ at }) => at), path.at(-1)!];
}
