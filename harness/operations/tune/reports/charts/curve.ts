/**
 * The chart of `flatline tune`: one curve per detector, the Pareto front of all detectors as a band, and the
 * current configurations.
 */
import type { TopLevelSpec } from 'vega-lite';
import type { Point2D } from '../../../../../reports/charts/geometry.ts';
import { type LabelRequest, placeLabels } from '../../../../../reports/charts/labels.ts';
import {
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
import { convertHourlyRate } from '../../../../base/util/rate.ts';
import type { TuneChartData } from './curve-data.ts';

/** The height of the strip at the bottom of the chart, which holds configurations without false positives. */
const STRIP_HEIGHT_PX = 24;
const MAX_LABELS = 8;

/**
 * Builds the Vega-Lite chart of detection time against false-positive rate.
 * @param highlighted The detectors whose curves are dark and labelled, the most important first. All other
 * curves are grey.
 */
export function buildTuneCurveChart(
  data: TuneChartData,
  highlighted: readonly string[],
  timeTitle: string,
): TopLevelSpec {
  const { width: length, height, layout } = computePanelLayout(1, DEFAULT_CHART_WIDTH_PX);
  const x = createLogScale([data.times[0] / 1000, data.times[1] / 1000], length, 0, 'low');
  const convert = (perHour: number): number => convertHourlyRate(perHour, data.rateUnit);
  const y = createLogScale([convert(data.rates[0]), convert(data.rates[1])], height, STRIP_HEIGHT_PX, 'low');
  const place = <T extends { readonly time: number; readonly rate: number }>(corner: T) => ({
    ...corner,
    time: corner.time / 1000,
    rate: corner.rate === 0 ? y.beyond : convert(corner.rate),
  });
  const pixel = ({ time, rate }: { readonly time: number; readonly rate: number }): Point2D => ({
    x: x.at(time),
    y: height - y.at(rate),
  });
  const curves = data.curves.map(place);
  const isHighlighted = ({ detector }: { readonly detector: string }): boolean =>
    highlighted.includes(detector);
  const currentPoints = data.today.map((configuration) => ({
    ...place(configuration),
    timeLow: configuration.timeLow / 1000,
    timeHigh: configuration.timeHigh / 1000,
    rateLow: convert(configuration.rateLow),
    rateHigh: convert(configuration.rateHigh),
  }));
  const isInside = ({ x: across, y: down }: Point2D): boolean =>
    across >= 0 && across <= length && down >= 0 && down <= height;
  const currentLabels = currentPoints.map(
    (current): LabelRequest => ({ name: current.setting, at: [pixel(current)], colour: themeColour('best') }),
  );
  const curveLabels = highlighted.map((name): LabelRequest => {
    const corners = curves
      .filter(({ detector }) => detector === name)
      .map(pixel)
      .filter(isInside);
    return { name, at: pickLabelAnchors(corners), colour: themeColour('ink') };
  });
  const lines = [
    ...highlighted.map((name) => curves.filter(({ detector }) => detector === name).map(pixel)),
    ...currentPoints.map((current) => [pixel(current)]),
  ];
  const labels = placeLabels([...currentLabels, ...curveLabels], lines, MAX_LABELS, {
    width: length,
    height,
  });
  const at = {
    x: encodeLogField('time', x, { title: timeTitle, values: x.ticks, format: '~r' }),
    y: encodeLogField('rate', y, {
      title: null,
      values: [y.beyond, ...y.ticks],
      labelExpr: `datum.value == ${y.beyond} ? 'none' : format(datum.value, ',~r')`,
    }),
  };
  const line = { type: 'line', strokeJoin: 'round', clip: true };
  const order = { field: 'time', type: 'quantitative' };
  const ring = {
    type: 'point',
    filled: false,
    fill: themeColour('paper'),
    size: 90,
    strokeWidth: 2.4,
    opacity: 1,
  };
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'Detection time against false-positive rate for each configuration; lower left is better.',
    ...layout,
    concat: [
      {
        width: length,
        height,
        title: buildSmallPanelTitle(`False positives per link-${data.rateUnit}`),
        layer: [
          buildShadedStripLayer({ x: 0, x2: length, y: height - y.strip[1], y2: height }),
          {
            data: { values: data.band.map(place) },
            mark: { ...line, strokeWidth: 9, strokeCap: 'round', opacity: 0.25, color: themeColour('muted') },
            encoding: { ...at, order },
          },
          ...[
            {
              values: curves.filter((corner) => !isHighlighted(corner)),
              style: { strokeWidth: 0.8, color: themeColour('muted') },
            },
            { values: curves.filter(isHighlighted), style: { strokeWidth: 1.6, color: themeColour('ink') } },
          ].map(({ values, style }) => ({
            data: { values },
            mark: { ...line, ...style },
            encoding: { ...at, order, detail: { field: 'detector', type: 'nominal' } },
          })),
          {
            data: { values: currentPoints },
            mark: { type: 'rule', strokeWidth: 2, color: themeColour('best') },
            encoding: { x: { ...at.x, field: 'timeLow' }, x2: { field: 'timeHigh' }, y: at.y },
          },
          {
            data: { values: currentPoints.filter(({ rateHigh }) => rateHigh > 0) },
            mark: { type: 'rule', strokeWidth: 2, color: themeColour('best') },
            encoding: { x: at.x, y: { ...at.y, field: 'rateLow' }, y2: { field: 'rateHigh' } },
          },
          {
            data: { values: currentPoints },
            mark: { ...ring, color: themeColour('best') },
            encoding: { ...at, description: { field: 'setting' } },
          },
          ...labels.layers,
        ],
      },
    ],
    config: VEGA_THEME_CONFIG,
  } as TopLevelSpec;
}

/** Picks a few corners of a curve as possible label positions, ordered from the curve's middle outwards. */
function pickLabelAnchors(corners: readonly Point2D[]): Point2D[] {
  const fractions = [0.5, 0.35, 0.65, 0.2, 0.8, 0.1, 0.9, 0, 1];
  return [
    ...new Set(fractions.flatMap((fraction) => corners[Math.round(fraction * (corners.length - 1))] ?? [])),
  ];
}
