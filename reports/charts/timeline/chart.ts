/** Draws the timeline of a trial: its faults, and each peer's heartbeats and suspicions. */
import type { TopLevelSpec } from 'vega-lite';
import { findMax } from '../../../harness/base/stats/arrays.ts';
import { type ThemeColourName, themeColour, VEGA_THEME_CONFIG } from '../theme.ts';
import type { MarkKind, TimelineLayout } from './layout.ts';

interface MarkStyle {
  /** `band` and `bar` have a length, and the others stand at one time. */
  readonly shape: 'band' | 'bar' | 'tick' | 'dot' | 'frame';
  readonly colour: ThemeColourName;
  readonly opacity?: number;
  /** Absent if the mark carries a label. */
  readonly legend?: string;
}

/** In the order of drawing. Kinds differ in shape or shade too, so that a print in grey tells them apart. */
export const MARK_STYLES: Readonly<Record<MarkKind, MarkStyle>> = {
  warmup: { shape: 'band', colour: 'muted', opacity: 0.12 },
  fault: { shape: 'band', colour: 'purple', opacity: 0.2 },
  state: { shape: 'band', colour: 'muted', opacity: 0.35 },
  observer: { shape: 'band', colour: 'olive', opacity: 0.3 },
  arrived: { shape: 'tick', colour: 'soft', legend: 'heartbeat arrived' },
  lost: { shape: 'dot', colour: 'pink', legend: 'heartbeat lost' },
  uncounted: { shape: 'bar', colour: 'muted', legend: 'suspicion, not counted' },
  detection: { shape: 'bar', colour: 'blue', legend: 'crash detected' },
  mistake: { shape: 'bar', colour: 'bad', legend: 'false positive' },
  moment: { shape: 'frame', colour: 'ink' },
};

/** Returns the kinds that a timeline has and its legend explains. */
export function listLegendKinds({ marks }: TimelineLayout): MarkKind[] {
  return (Object.keys(MARK_STYLES) as MarkKind[]).filter(
    (kind) => MARK_STYLES[kind].legend !== undefined && marks.some((mark) => mark.kind === kind),
  );
}

export const TIME_AXIS_TITLE = 'Seconds since the end of the warm-up';
const CHAR_WIDTH_PX = 6.6;
const MAX_NAME_WIDTH_PX = 126;
const RIGHT_MARGIN_PX = 14;
const LEGEND_ENTRY_WIDTH_PX = 150;

/** Returns the margins to the left and to the right of the plot. */
export function computeTimelineMargins({ names }: TimelineLayout): { left: number; right: number } {
  const longest = CHAR_WIDTH_PX * findMax(names.map(({ text }) => text.length));
  return { left: Math.ceil(Math.min(longest, MAX_NAME_WIDTH_PX)) + 12, right: RIGHT_MARGIN_PX };
}

/**
 * @param medium A `figure` has its legend and axis title. A `page` adds those itself, and its script places the
 * labels again at each zoom.
 */
export function buildTimelineChart(
  layout: TimelineLayout,
  width: number,
  medium: 'figure' | 'page',
): TopLevelSpec {
  const { from, until, height, marks, names } = layout;
  const margins = computeTimelineMargins(layout);
  const plotWidth = width - margins.left - margins.right;
  const x = {
    field: 'from',
    type: 'quantitative',
    scale: { domain: [from, until], nice: false, zero: false },
    axis: { title: medium === 'figure' ? TIME_AXIS_TITLE : null, tickCount: plotWidth / 80 },
  };
  const y = (field: string) => ({ field, type: 'quantitative', scale: null });
  const legendKinds = medium === 'figure' ? listLegendKinds(layout) : [];
  const legendRows = Math.ceil((legendKinds.length * LEGEND_ENTRY_WIDTH_PX) / plotWidth);

  const markLayers = Object.entries(MARK_STYLES).flatMap(([kind, style]) => {
    const values = marks
      .filter((mark) => mark.kind === kind)
      .map(({ top, bottom, ...mark }) => ({
        from: Math.max(from, mark.from),
        until: Math.min(until, mark.until),
        top,
        bottom,
      }));
    if (values.length === 0) return [];
    const hasLength = style.shape !== 'tick' && style.shape !== 'dot';
    const encoding = {
      x,
      y: y('top'),
      y2: { field: 'bottom' },
      ...(hasLength && { x2: { field: 'until' } }),
    };
    return [{ name: kind, data: { values }, mark: defineMark(style), encoding }];
  });
  const text = { type: 'text', fontSize: 11, baseline: 'middle', color: themeColour('ink') };
  const labels = medium === 'figure' ? placeLabels(layout, plotWidth) : [];
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'Faults, heartbeats and suspicions over time, with a lane for each peer.',
    width: plotWidth,
    height,
    autosize: 'none',
    padding: {
      ...margins,
      top: 4 + (legendRows > 0 ? 12 + 16 * legendRows : 0),
      bottom: medium === 'figure' ? 44 : 24,
    },
    layer: [
      ...markLayers,
      {
        name: 'names',
        data: { values: names },
        mark: { ...text, align: 'right', x: -8, limit: MAX_NAME_WIDTH_PX },
        encoding: { y: y('y'), text: { field: 'text' } },
      },
      {
        data: { values: labels },
        mark: { ...text, align: 'left' },
        encoding: {
          x: { field: 'x', type: 'quantitative', scale: null },
          y: y('y'),
          text: { field: 'text' },
        },
      },
      ...(legendKinds.length > 0 ? [buildLegendLayer(legendKinds, legendRows)] : []),
    ],
    resolve: { scale: { x: 'shared' } },
    config: VEGA_THEME_CONFIG,
  } as TopLevelSpec;
}

function defineMark({ shape, colour, opacity = 1 }: MarkStyle): object {
  const color = themeColour(colour);
  switch (shape) {
    case 'band':
      return { type: 'rect', fill: color, fillOpacity: opacity };
    // The outline keeps a short suspicion visible.
    case 'bar':
      return { type: 'rect', fill: color, stroke: color, strokeWidth: 2 };
    case 'frame':
      return { type: 'rect', filled: false, stroke: color, strokeWidth: 1, strokeDash: [3, 2] };
    case 'tick':
      return { type: 'rule', stroke: color };
    case 'dot':
      return { type: 'rule', stroke: color, strokeWidth: 5, strokeCap: 'round' };
  }
}

/** Starts each label at its mark, unless it would leave the plot or cover the label before it. */
function placeLabels({ from, until, marks }: TimelineLayout, plotWidth: number) {
  const lineEnds = new Map<number, number>();
  return marks.flatMap(({ label, from: start }) => {
    if (!label) return [];
    const width = CHAR_WIDTH_PX * label.text.length;
    const atMark = (plotWidth * Math.max(0, start - from)) / (until - from) + 4;
    const x = Math.max(0, Math.min(atMark, plotWidth - width));
    if (x < (lineEnds.get(label.y) ?? 0)) return [];
    lineEnds.set(label.y, x + width);
    return [{ ...label, x }];
  });
}

const LEGEND_SYMBOLS = { tick: 'M-0.1,-1h0.2v2h-0.2Z', dot: 'circle' } as Readonly<Record<string, string>>;

function buildLegendLayer(kinds: readonly MarkKind[], rows: number): object {
  const styles = kinds.map((kind) => MARK_STYLES[kind]);
  const domain = styles.map(({ legend }) => legend);
  const legend = { columns: Math.ceil(kinds.length / rows) };
  const encode = (range: readonly string[]) => ({
    field: 'kind',
    type: 'nominal',
    scale: { domain, range },
    legend,
  });
  return {
    data: { values: [] },
    mark: { type: 'point', filled: true },
    encoding: {
      color: encode(styles.map(({ colour }) => themeColour(colour))),
      shape: encode(styles.map(({ shape }) => LEGEND_SYMBOLS[shape] ?? 'square')),
    },
  };
}
