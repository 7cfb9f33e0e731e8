/** Covers a curve with invisible strips, each of which has the tooltip of the nearest setting. */
import { clipPolyline, distanceBetweenPoints, dropCrowdedItems, type Point2D } from '../geometry.ts';
import { type PlotFrame, toPixelPosition } from './frame.ts';
import type { ChartMark } from './marks.ts';
import type { LineVertex } from './model.ts';

/** Settings that are closer than this share a tooltip, to keep the page small. */
const MIN_SPACING_PX = 12;
const STYLE = { type: 'line', color: 'transparent', strokeWidth: 14 };

interface Strip {
  readonly setting: Point2D;
  readonly description: string;
  readonly corners: Point2D[];
}

export function buildHoverTargets(vertices: readonly LineVertex[], frame: PlotFrame): ChartMark[] {
  const strips: Strip[] = [];
  for (const { x, y, description } of vertices) {
    const at = toPixelPosition(frame, x, y.value);
    const strip = strips.at(-1);
    if (description === undefined || (strip && distanceBetweenPoints(strip.setting, at) < MIN_SPACING_PX)) {
      strip?.corners.push(at);
      continue;
    }
    const previous = strip?.corners.at(-1) ?? at;
    const border = { x: (previous.x + at.x) / 2, y: (previous.y + at.y) / 2 };
    strip?.corners.push(border);
    strips.push({ setting: at, description, corners: [border, at] });
  }
  const area = { left: 0, right: frame.width, top: frame.pinRow, bottom: frame.height - frame.pinRow };
  return strips.flatMap(({ description, corners }) =>
    clipPolyline(corners, area).map(
      (path): ChartMark => ({ role: 'hover', style: STYLE, at: dropNearCorners(path), id: '', description }),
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
