/** The marks of a trade-off chart, placed in pixels, and their conversion to the layers of a Vega-Lite chart. */
import type { Point } from '../labels.ts';
import { type Colour, colour } from '../theme.ts';
import { type PlotFrame, valuesAt } from './frame.ts';

/** The roles of marks in drawing order, from back to front. */
const ROLES = ['zone', 'budget', 'leader', 'curve', 'interval', 'point', 'front', 'ring', 'label'] as const;

type MarkRole = (typeof ROLES)[number];

export interface ChartMark {
  readonly role: MarkRole;
  /** A Vega-Lite mark definition. */
  readonly style: { readonly type: string } & Readonly<Record<string, unknown>>;
  /**
   * The mark's position in pixels: one point for a symbol or text, two corners for a rule or rectangle, and
   * any number of points for a line.
   */
  readonly at: readonly Point[];
  readonly text?: string;
  /** The label of the configuration that a symbol represents. Absent for other marks. */
  readonly id?: string;
  /** The values of the symbol's configuration in words, for tooltips and screen readers. */
  readonly description?: string | undefined;
}

export interface TextStyle {
  readonly ink: Colour;
  readonly size: number;
  readonly isBold?: boolean;
}

export type Align = 'left' | 'center' | 'right';

/** Creates a text mark. `at.y` is the baseline of the text. */
export function textMark(text: string, at: Point, align: Align, { ink, size, isBold }: TextStyle): ChartMark {
  const style = {
    type: 'text',
    align,
    baseline: 'alphabetic',
    color: colour(ink),
    fontSize: size,
    ...(isBold && { fontWeight: 700 }),
  };
  return { role: 'label', style, at: [at], text };
}

export function zoneMark(topLeft: Point, bottomRight: Point): ChartMark {
  return { role: 'zone', style: { type: 'rect', color: colour('strip') }, at: [topLeft, bottomRight] };
}

/** Creates the ring around a chosen configuration. The ring is grey and dashed if the choice is undecided. */
export function ringMark(at: Point, radius: number, isUndecided: boolean): ChartMark {
  const style = {
    type: 'point',
    opacity: 1,
    size: 4 * radius ** 2,
    stroke: colour(isUndecided ? 'soft' : 'best'),
    strokeWidth: 1.5,
    ...(isUndecided && { strokeDash: [3, 3] }),
  };
  return { role: 'ring', style, at: [at] };
}

/** Separates the id of a symbol from its description in the `description` channel. */
export const DESCRIPTION_SEPARATOR = ' \u2063 ';

/**
 * Converts marks to Vega-Lite layers, drawing a mark that several scenes share only once. Unless a layer
 * belongs to all scenes, its name lists its scenes: `b0_b2_7` is layer 7, shown in scenes 0 and 2.
 * @param scenes The marks of the whole chart, once for each false-positive budget.
 */
export function layersOf(scenes: readonly (readonly ChartMark[])[], frame: PlotFrame): object[] {
  const distinct = new Map<string, { mark: ChartMark; scenes: Set<number> }>();
  for (const [index, scene] of scenes.entries()) {
    for (const mark of scene) {
      const key = JSON.stringify(mark);
      if (!distinct.has(key)) distinct.set(key, { mark, scenes: new Set() });
      distinct.get(key)!.scenes.add(index);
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
  { style, at, text, id, description = '' }: ChartMark,
  index: number,
  frame: PlotFrame,
): object[] {
  const corners = at.map((pixel) => valuesAt(frame, pixel));
  if (style.type === 'line') return corners.map((corner, order) => ({ ...corner, line: index, order }));
  const [first, second] = corners;
  return [
    {
      ...first,
      ...(second && { x2: second.x, y2: second.y }),
      ...(text !== undefined && { text }),
      ...(id !== undefined && { id, description: `${id}${DESCRIPTION_SEPARATOR}${description}` }),
    },
  ];
}
