/**
 * Places labels directly on a trade-off chart. A label never covers another label or a symbol. If there is no
 * room beside its point, it is moved further away and connected by a thin line (a leader line), or left out.
 */
import stringWidth from 'string-width';
import { sumBy } from '../../../harness/base/stats/arrays.ts';
import { type BoundingBox, distanceToBox, type Point2D, samplePolyline } from '../geometry.ts';
import { themeColour } from '../theme.ts';
import { type ChartMark, type ChartTextStyle, createTextMark, type TextAlign } from './marks.ts';

export interface StyledTextLine extends ChartTextStyle {
  readonly text: string;
}

/** A label to be placed beside one of several points. */
export interface CalloutRequest {
  readonly lines: readonly StyledTextLine[];
  /** The points beside which the label may be placed, in order of preference. */
  readonly anchors: readonly Point2D[];
  /** The distance between the labelled point and the text, in pixels. */
  readonly gap: number;
  /**
   * Whether the label may cross curves, or move away from its point with a connecting line. Other labels
   * appear only if there is room beside their point.
   */
  readonly isEssential: boolean;
  readonly preferredSide?: keyof typeof PREFERRED_SIDES;
  /**
   * Points along other curves. A label without a connecting line must be nearer to its anchor than to any of
   * these points.
   */
  readonly rivals?: readonly Point2D[];
}

/**
 * Estimates the width of text in pixels. The estimate is generous, because the page uses the reader's system
 * font, and DejaVu Sans is the widest common font.
 */
export function estimateTextWidth({ text, size, isBold }: Omit<StyledTextLine, 'ink'>): number {
  const count = (letters: RegExp): number => text.match(letters)?.length ?? 0;
  const ems = 0.62 * stringWidth(text) - 0.27 * count(/[ijlft.,:;/ ]/g) + 0.33 * count(/[mwMW%]/g);
  return (ems + 0.2 * count(/[A-Z=+×<]/g)) * size * (isBold ? 1.16 : 1.02);
}

/** Wraps a label at spaces into at most three lines, and truncates any line that is still too wide. */
export function wrapLabelText(text: string, style: ChartTextStyle, maxWidth: number): StyledTextLine[] {
  const fits = (candidate: string): boolean => estimateTextWidth({ ...style, text: candidate }) <= maxWidth;
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const joined = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && (fits(joined) || lines.length === MAX_LINES)) lines[lines.length - 1] = joined;
    else lines.push(word);
  }
  return lines.map((line) => {
    const letters = [...line];
    if (fits(line)) return { ...style, text: line };
    while (letters.length > 1 && !fits(`${letters.join('')}…`)) letters.pop();
    return { ...style, text: `${letters.join('')}…` };
  });
}

const MAX_LINES = 3;
const LINE_SPACING = 1.2;

/**
 * The directions from a point to its label, in order of preference. Curves fall towards the right, so the
 * lower left and the upper right are usually free.
 */
const SIDES: readonly Point2D[] = [
  { x: -0.8, y: 0.6 },
  { x: 0.8, y: -0.6 },
  { x: 1, y: 0 },
  { x: -1, y: 0 },
  { x: 0, y: -1 },
  { x: 0, y: 1 },
  { x: 0.8, y: 0.6 },
  { x: -0.8, y: -0.6 },
];
const PREFERRED_SIDES = { above: { x: 0, y: -1 }, right: { x: 1, y: 0 }, left: { x: -1, y: 0 } } as const;
/**
 * The directions of the lines that connect a distant label to its point. Vertical lines are excluded, because
 * they would look like confidence intervals.
 */
const LEADER_SIDES: readonly Point2D[] = [
  ...SIDES.filter(({ x }) => x !== 0),
  ...[-0.94, 0.94].flatMap((y) => [0.34, -0.34].map((x) => ({ x, y }))),
];
const LEADER_LENGTHS_PX = [10, 16, 24, 38, 52, 68, 84, 104];

/**
 * The penalty for a label position that crosses a line. It equals the penalty for moving the label about this
 * many pixels away from its point.
 */
const CROSSING_COST = 100;
const LATER_ANCHOR_COST = 3;
/** Over half the distance between the sampled points of a line, so that no label slips between two. */
const MIN_LINE_DISTANCE_PX = 3.5;

interface Placement {
  readonly box: BoundingBox;
  readonly align: TextAlign;
  readonly anchor: Point2D;
  readonly leader: readonly Point2D[] | undefined;
  readonly cost: number;
}

/**
 * Places labels so that they avoid the symbols, lines and labels already on a chart. Callers should place the
 * most important labels first.
 */
export class CalloutPlacer {
  readonly #area: BoundingBox;
  readonly #symbols: (Point2D & { readonly radius: number })[] = [];
  readonly #linePoints: Point2D[] = [];
  readonly #leaderPoints: Point2D[] = [];
  readonly #labels: BoundingBox[] = [];

  constructor(area: BoundingBox) {
    this.#area = area;
  }

  avoidSymbol({ x, y }: Point2D, radius: number): void {
    this.#symbols.push({ x, y, radius });
  }

  avoidLine(corners: readonly Point2D[]): void {
    this.#linePoints.push(...samplePolyline(corners));
  }

  /**
   * Places a caption at the first free position, preferring a position that crosses no line. Returns an empty
   * array if every position is taken.
   */
  placeCaption(
    line: StyledTextLine,
    places: readonly (Point2D & { readonly align: TextAlign })[],
  ): ChartMark[] {
    const size = measureLines([line]);
    const free = places
      .map((place) => ({ align: place.align, box: getTextBox(place, place.align, -1, size) }))
      .filter(({ box }) => this.#isFree(box));
    const best = free.find(({ box }) => !this.#crossesLine(box)) ?? free[0];
    if (!best) return [];
    this.#labels.push(best.box);
    return buildTextMarks([line], best.box, best.align);
  }

  /**
   * Places a label at the best free position, and returns the text and the connecting line to draw. Returns
   * an empty array if there is no room.
   */
  place(callout: CalloutRequest): ChartMark[] {
    const best = this.#findPlacement(callout);
    return best ? this.#occupy(callout.lines, best) : [];
  }

  /**
   * Places the first version of a label that crosses no line. If all do, places the last that has room.
   * @param versions from the longest to the shortest
   */
  placeClearest(
    versions: readonly (readonly StyledTextLine[])[],
    callout: Omit<CalloutRequest, 'lines'>,
  ): ChartMark[] {
    let fallback: { lines: readonly StyledTextLine[]; placement: Placement } | undefined;
    for (const lines of versions) {
      const placement = this.#findPlacement({ ...callout, lines });
      if (!placement) continue;
      if (!this.#crossesLine(placement.box)) return this.#occupy(lines, placement);
      fallback = { lines, placement };
    }
    return fallback ? this.#occupy(fallback.lines, fallback.placement) : [];
  }

  #findPlacement(callout: CalloutRequest): Placement | undefined {
    let best: Placement | undefined;
    for (const candidate of listPlacements(callout, this.#area)) {
      if (best && candidate.cost >= best.cost) break;
      if (!this.#isFree(candidate.box) || !this.#isUnambiguous(candidate)) continue;
      if (isNearerToRival(candidate, callout.rivals ?? [])) continue;
      const isCrossing = this.#crossesLine(candidate.box);
      if (isCrossing && !callout.isEssential) continue;
      const cost = candidate.cost + (isCrossing ? CROSSING_COST : 0);
      if (!best || cost < best.cost) best = { ...candidate, cost };
    }
    return best;
  }

  #occupy(lines: readonly StyledTextLine[], best: Placement): ChartMark[] {
    this.#labels.push(best.box);
    const marks = buildTextMarks(lines, best.box, best.align);
    if (!best.leader) return marks;
    this.#leaderPoints.push(...samplePolyline(best.leader));
    const style = { type: 'rule', color: themeColour('muted'), strokeWidth: 0.75 };
    return [...marks, { role: 'leader', style, at: best.leader }];
  }

  #isFree(box: BoundingBox): boolean {
    const { left, right, top, bottom } = this.#area;
    const isInside = Math.max(left - box.left, box.right - right, top - box.top, box.bottom - bottom) < 0.5;
    return (
      isInside &&
      !this.#labels.some((other) => areAdjacent(box, other)) &&
      !this.#symbols.some((symbol) => distanceToBox(box, symbol) < symbol.radius) &&
      !this.#leaderPoints.some((point) => distanceToBox(box, point) < 2)
    );
  }

  #crossesLine(box: BoundingBox): boolean {
    return this.#linePoints.some((point) => distanceToBox(box, point) < MIN_LINE_DISTANCE_PX);
  }

  /**
   * Returns whether a reader can tell which symbol the label belongs to. A label without a connecting line
   * must be nearest to its own symbol. A connecting line must not touch other labels or symbols.
   */
  #isUnambiguous({ box, anchor, leader }: Placement): boolean {
    const others = this.#symbols.filter(({ x, y }) => Math.hypot(x - anchor.x, y - anchor.y) > 3);
    if (!leader) {
      const ownDistance = distanceToBox(box, anchor);
      return others.every((symbol) => distanceToBox(box, symbol) > ownDistance + 4);
    }
    const path = samplePolyline(leader).slice(1);
    return path.every(
      (point) =>
        this.#labels.every((label) => distanceToBox(label, point) > 2) &&
        others.every(({ x, y, radius }) => Math.hypot(x - point.x, y - point.y) > Math.max(4, radius - 2)),
    );
  }
}

function isNearerToRival({ box, anchor, leader }: Placement, rivals: readonly Point2D[]): boolean {
  const ownDistance = distanceToBox(box, anchor);
  return !leader && rivals.some((rival) => distanceToBox(box, rival) <= ownDistance);
}

interface Extent {
  readonly width: number;
  readonly height: number;
}

function measureLines(lines: readonly StyledTextLine[]): Extent {
  return {
    width: Math.max(...lines.map(estimateTextWidth)),
    height: sumBy(lines, ({ size }) => LINE_SPACING * size),
  };
}

/** Lists all possible placements of a label, the most preferred first. */
function listPlacements(
  { lines, anchors, gap, isEssential, preferredSide }: CalloutRequest,
  area: BoundingBox,
): Placement[] {
  const leaderLengths = isEssential
    ? LEADER_LENGTHS_PX.filter((length) => length <= (area.bottom - area.top) / 3)
    : [];
  const size = measureLines(lines);
  const nearSides = preferredSide ? [PREFERRED_SIDES[preferredSide], ...SIDES] : SIDES;
  const placements = anchors.flatMap((anchor, anchorIndex) =>
    [0, ...leaderLengths].flatMap((length) =>
      (length === 0 ? nearSides : LEADER_SIDES).map((side, sideIndex): Placement => {
        const at = (distance: number): Point2D => ({
          x: anchor.x + side.x * distance,
          y: anchor.y + side.y * distance,
        });
        const align = side.x === 0 ? 'center' : side.x > 0 ? 'left' : 'right';
        const box = getTextBox(at(gap + length), align, Math.sign(side.y), size);
        return {
          box: length === 0 ? slideIntoArea(area, box, side) : box,
          align,
          anchor,
          leader: length === 0 ? undefined : [at(gap - 2), at(gap + length - 1)],
          cost: (length === 0 ? 0 : 10 + length) + sideIndex / 2 + anchorIndex * LATER_ANCHOR_COST,
        };
      }),
    ),
  );
  return placements.sort((a, b) => a.cost - b.cost);
}

/**
 * Returns the bounding box of text that is attached to a point.
 * @param vertical -1 puts the box above the point, 1 below it, and 0 beside it.
 */
function getTextBox(
  { x, y }: Point2D,
  align: TextAlign,
  vertical: number,
  { width, height }: Extent,
): BoundingBox {
  const left = x - width * { left: 0, center: 0.5, right: 1 }[align];
  const top = y + (height * (vertical - 1)) / 2;
  return { left, right: left + width, top, bottom: top + height };
}

/**
 * Moves a label that overflows the chart back inside. A label beside its point moves vertically, and a label
 * above or below its point moves horizontally.
 */
function slideIntoArea(area: BoundingBox, box: BoundingBox, side: Point2D): BoundingBox {
  const dx = side.y === 0 ? 0 : Math.max(0, area.left - box.left) + Math.min(0, area.right - box.right);
  const dy = side.x === 0 ? 0 : Math.max(0, area.top - box.top) + Math.min(0, area.bottom - box.bottom);
  return { left: box.left + dx, right: box.right + dx, top: box.top + dy, bottom: box.bottom + dy };
}

function buildTextMarks(lines: readonly StyledTextLine[], box: BoundingBox, align: TextAlign): ChartMark[] {
  const x = { left: box.left, center: (box.left + box.right) / 2, right: box.right }[align];
  let top = box.top;
  return lines.map((line) => {
    const baseline = top + 0.94 * line.size;
    top += LINE_SPACING * line.size;
    return createTextMark(line.text, { x, y: baseline }, align, line);
  });
}

/** Returns whether two labels overlap or are so close that they would read as a single label. */
function areAdjacent(a: BoundingBox, b: BoundingBox): boolean {
  return a.left < b.right + 6 && a.right > b.left - 6 && a.top < b.bottom + 1 && a.bottom > b.top - 1;
}
