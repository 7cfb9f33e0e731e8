/**
 * The chart of `flatline tune --system`: detection time against false positives, for each value of a setting.
 */
import type { TopLevelSpec } from 'vega-lite';
import type { Point2D } from '../../../../../reports/charts/geometry.ts';
import { placeLabels } from '../../../../../reports/charts/labels.ts';
import {
  buildFalsePositiveAxis,
  buildShadedStripLayer,
  createLogScale,
  encodeLogField,
} from '../../../../../reports/charts/scale.ts';
import {
  buildSmallPanelTitle,
  computePanelLayout,
  DEFAULT_CHART_WIDTH_PX,
  themeColour,
  VEGA_THEME_CONFIG,
} from '../../../../../reports/charts/theme.ts';
import type { RowHighlight } from '../../../../../reports/model.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import { findMax, findMin } from '../../../../base/stats/arrays.ts';

/** One value of a system's setting, with the results that it would give. */
export interface SettingValuePoint {
  /** The value as an operator would write it, such as `3s`. */
  readonly name: string;
  readonly mark?: RowHighlight | undefined;
  /** The median detection time, or null if most crashes are never detected. */
  readonly time: Ms | null;
  readonly falsePositives: number;
  /**
   * Whether the value misses the user's targets. Such a point is drawn in grey, unless it is the current or
   * the recommended value.
   */
  readonly missesTargets: boolean;
}

/**
 * The height of the shaded strip at the bottom of the chart, which holds the points without false positives.
 */
const STRIP_HEIGHT_PX = 24;
/**
 * The extra height for labels in a chart in which no value has false positives. Such a chart has only one row
 * of points.
 */
const LABEL_ROW_HEIGHT_PX = 24;
/**
 * False-positive counts between 0 and this value are drawn at this value. A count can be a fraction if the
 * system checks its peers periodically, because it is then averaged over the possible offsets of those
 * checks.
 */
const MIN_PLOTTED_COUNT = 0.5;

/**
 * Builds the Vega-Lite chart. Returns undefined if no value has a detection time.
 * @param choices The values of the setting, from fastest to slowest detection.
 * @param period The period in which false positives were counted, such as "24 hours".
 */
export function buildRecommendationChart(
  choices: readonly SettingValuePoint[],
  period: string,
  width: number = DEFAULT_CHART_WIDTH_PX,
): TopLevelSpec | undefined {
  const timed = choices.filter(({ time }) => time !== null && time > 0);
  if (timed.length === 0) return undefined;
  const { width: length, height: defaultHeight, layout } = computePanelLayout(1, width, 0.3);
  const counts = timed.flatMap(({ falsePositives }) =>
    falsePositives > 0 ? [Math.max(MIN_PLOTTED_COUNT, falsePositives)] : [],
  );
  const height = counts.length === 0 ? STRIP_HEIGHT_PX + LABEL_ROW_HEIGHT_PX : Math.max(defaultHeight, 220);
  const x = createLogScale(computeTimeRange(timed.map(({ time }) => time! / 1000)), length, 0, 'low');
  const y = createLogScale(
    [MIN_PLOTTED_COUNT / 1.25, Math.max(12, 1.4 * findMax([1, ...counts]))],
    height,
    STRIP_HEIGHT_PX,
    'low',
  );
  const dots = timed.map((choice) => ({
    ...choice,
    time: choice.time! / 1000,
    count: choice.falsePositives > 0 ? Math.max(MIN_PLOTTED_COUNT, choice.falsePositives) : y.beyond,
    colour: themeColour(
      choice.mark === 'winner' ? 'best' : choice.missesTargets && !choice.mark ? 'muted' : 'ink',
    ),
  }));
  const pixel = ({ time, count }: (typeof dots)[number]): Point2D => ({
    x: x.at(time),
    y: height - y.at(count),
  });
  const labelRequests = [...dots.filter(({ mark }) => mark), ...dots.filter(({ mark }) => !mark)].map(
    (dot) => ({
      name: dot.name,
      colour: dot.mark ? dot.colour : themeColour('soft'),
      isBold: dot.mark !== undefined,
      at: [pixel(dot)],
      prefersAbove: true,
    }),
  );
  const labels = placeLabels(labelRequests, [dots.map(pixel)], dots.length, { width: length, height });
  const integerTicks = y.ticks.filter((tick) => tick >= 1);
  const at = {
    x: encodeLogField('time', x, {
      title: 'Detection time p50, seconds',
      values: x.ticks,
      format: '~r',
    }),
    y: encodeLogField(
      'count',
      y,
      buildFalsePositiveAxis({ ...y, ticks: counts.length === 0 ? [] : integerTicks }),
    ),
  };
  const ring = { filled: false, fill: themeColour('paper'), size: 90, strokeWidth: 2.4 };
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'Detection time against false positives, for each value of a setting; lower left is better.',
    ...layout,
    concat: [
      {
        width: length,
        height,
        title: buildSmallPanelTitle(`False positives in ${period}`),
        layer: [
          buildShadedStripLayer({ x: 0, x2: length, y: height - y.strip[1], y2: height }),
          {
            data: { values: dots },
            mark: { type: 'line', color: themeColour('muted'), strokeWidth: 1.2 },
            encoding: { ...at, order: { field: 'time', type: 'quantitative' } },
          },
          ...[
            { values: dots.filter(({ mark }) => mark !== 'current'), style: { filled: true, size: 60 } },
            { values: dots.filter(({ mark }) => mark === 'current'), style: ring },
          ].map(({ values, style }) => ({
            data: { values },
            mark: { type: 'point', opacity: 1, ...style },
            encoding: {
              ...at,
              color: { field: 'colour', type: 'nominal', scale: null },
              description: { field: 'name' },
            },
          })),
          ...labels.layers,
        ],
      },
    ],
    config: VEGA_THEME_CONFIG,
  } as TopLevelSpec;
}

/**
 * Returns the range of the time axis. The range spans at least a factor of ten, so that small differences
 * look small and the axis has enough ticks.
 */
function computeTimeRange(times: readonly number[]): [number, number] {
  const low = findMin(times) / 1.15;
  const high = findMax(times) * 1.15;
  const missing = Math.max(1, Math.sqrt((10 * low) / high));
  return [low / missing, high * missing];
}
