/**
 * The shapes and texts of a trade-off chart (marks, in Vega-Lite's terms), and their conversion to Vega-Lite
 * layers. Marks are positioned in pixels.
 */
import type { Point2D } from '../geometry.ts';
import { type ThemeColourName, themeColour } from '../theme.ts';
import { type PlotFrame, pixelToAxisValues } from './frame.ts';

/** The kinds of chart elements in drawing order, from back to front. */
const ROLES = [
  'zone',
  'band',
  'budget',
  'leader',
  'curve',
  'interval',
  'hover',
  'point',
  'ring',
  'label',
] as const;

type MarkRole = (typeof ROLES)[number];

export interface ChartMark {
  readonly role: MarkRole;
  /** A Vega-Lite mark definition. */
  readonly style: { readonly type: string } & Readonly<Record<string, unknown>>;
  /**
   * The mark's position in pixels: one point for a symbol or text, two corners for a rule or rectangle, and
   * any number of points for a line.
   */
  readonly at: readonly Point2D[];
  readonly text?: string;
  /** The label of the configuration that a symbol represents. Empty for a tooltip's target along a curve. */
  readonly id?: string;
  /** The results of the configuration that a symbol represents, in words, for tooltips and screen readers. */
  readonly description?: string | undefined;
  /** The name of the curve along which the keyboard reaches the tooltip. */
  readonly curve?: string;
}

export interface ChartTextStyle {
  readonly ink: ThemeColourName;
  readonly size: number;
  readonly isBold?: boolean;
}

export type TextAlign = 'left' | 'center' | 'right';

/** Creates a text mark. `at.y` is the baseline of the text. */
export function createTextMark(
  text: string,
  at: Point2D,
  align: TextAlign,
  { ink, size, isBold }: ChartTextStyle,
): ChartMark {
  const style = {
    type: 'text',
    align,
    baseline: 'alphabetic',
    color: themeColour(ink),
    fontSize: size,
    ...(isBold && { fontWeight: 700 }),
  };
  return { role: 'label', style, at: [at], text };
}

export function createShadedRectMark(topLeft: Point2D, bottomRight: Point2D): ChartMark {
  return { role: 'zone', style: { type: 'rect', color: themeColour('strip') }, at: [topLeft, bottomRight] };
}

/**
 * Creates the ring around a chosen configuration. The ring is grey and dashed if the run is too short to
 * confirm the choice.
 */
export function createHighlightRingMark(
  at: Point2D,
  radius: number,
  ink: ThemeColourName,
  isUndecided: boolean,
): ChartMark {
  const style = {
    type: 'point',
    opacity: 1,
    size: 4 * radius ** 2,
    stroke: themeColour(isUndecided ? 'soft' : ink),
    strokeWidth: 1.5,
    ...(isUndecided && { strokeDash: [3, 3] }),
  };
  return { role: 'ring', style, at: [at] };
}

/**
 * Separates a mark's label, curve and tooltip text. Vega-Lite's `description` channel carries all three to
 * the HTML report in one string.
 */
export const ID_DESCRIPTION_SEPARATOR = ' \u2063 ';

/**
 * Converts the shapes and texts of a chart to Vega-Lite layers. The chart has one version per false-positive
 * budget, and a shape that several versions share is drawn only once. A layer that is not in every version
 * lists its versions in its name: `b0_b2_7` is layer 7, shown for budgets 0 and 2.
 * @param scenes The marks of the whole chart, once for each budget.
 */
export function marksToVegaLayers(scenes: readonly (readonly ChartMark[])[], frame: PlotFrame): object[] {
  const distinct = new Map<string, { mark: ChartMark; scenes: Set<number> }>();
  for (const [index, scene] of scenes.entries()) {
    for (const mark of scene) {
      const key = JSON.stringify(mark);
      distinct.getOrInsertComputed(key, () => ({ mark, scenes: new Set() })).scenes.add(index);
    }
  }
  const entries = [...distinct.values()]
    .map(({ mark, scenes: markScenes }) => ({
      mark,
      prefix: markScenes.size === scenes.length ? '' : [...markScenes].map((index) => `b${index}_`).join(''),
    }))
    .toSorted((a, b) => ROLES.indexOf(a.mark.role) - ROLES.indexOf(b.mark.role));
  const layers = Map.groupBy(entries, ({ mark, prefix }) => JSON.stringify([prefix, mark.role, mark.style]));
  return [...layers.values()].map((layerEntries, index) => {
    const { prefix } = layerEntries[0]!;
    const marks = layerEntries.map(({ mark }) => mark);
    return { ...(prefix !== '' && { name: `${prefix}${index}` }), ...buildLayer(marks, frame) };
  });
}

/** Builds one Vega-Lite layer from marks that all have the same role and style. */
function buildLayer(marks: readonly ChartMark[], frame: PlotFrame): object {
  const { role, style, id } = marks[0]!;
  return {
    description: role,
    data: { values: marks.flatMap((mark, index) => toDataRows(mark, index, frame)) },
    mark: { ...style, aria: id !== undefined },
    encoding: {
      ...frame.encoding,
      ...EXTRA_CHANNELS[style.type],
      ...(id !== undefined && { description: { field: 'description' } }),
    },
  };
}

const SECOND_CORNER = { x2: { field: 'x2' }, y2: { field: 'y2' } };

const EXTRA_CHANNELS: Readonly<Record<string, object>> = {
  line: { detail: { field: 'line', type: 'nominal' }, order: { field: 'order', type: 'quantitative' } },
  rule: SECOND_CORNER,
  rect: SECOND_CORNER,
  text: { text: { field: 'text' } },
};

function toDataRows(
  { style, at, text, id, curve = '', description = '' }: ChartMark,
  index: number,
  frame: PlotFrame,
): object[] {
  const corners = at.map((pixel) => pixelToAxisValues(frame, pixel));
  const tooltip = id !== undefined && {
    id,
    description: [id, curve, description].join(ID_DESCRIPTION_SEPARATOR),
  };
  if (style.type === 'line')
    return corners.map((corner, order) => ({ ...corner, ...tooltip, line: index, order }));
  const [first, second] = corners;
  return [
    {
      ...first,
      ...(second && { x2: second.x, y2: second.y }),
      ...(text !== undefined && { text }),
      ...tooltip,
    },
  ];
}
