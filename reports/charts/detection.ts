import type { TopLevelSpec } from 'vega-lite';
import type { Row, ScenarioResult } from '../../harness/base/result.ts';
import { greatest, least } from '../../harness/base/stats/arrays.ts';
import { alongLines, nameAt, type Point, placeLabels } from './labels.ts';
import { settingsOf } from './names.ts';
import { along, logScale } from './scale.ts';
import { colour, config, panelSizes, smallTitle, WIDTH } from './theme.ts';

const MOST_NAMES = 5;

/**
 * The share of crashes that each setting has detected by a given time. A curve that ends below 100 % missed some. The best trades
 * that have room for a name are dark, all others are grey.
 */
export function detectionChart(scenario: ScenarioResult, width: number = WIDTH): TopLevelSpec | undefined {
  const rows = scenario.rows.filter(({ detection }) => detection.some(({ time }) => time > 0));
  if (rows.length === 0) return undefined;
  const { width: length, height, layout } = panelSizes(1, width);
  const times = rows.flatMap(({ detection }) =>
    detection.flatMap(({ time }) => (time > 0 ? [time / 1000] : [])),
  );
  const low = least(times) / 1.1;
  const high = greatest(times) * 1.1;
  const x = logScale([Math.max(low, high / 1000), high], length, 0, 'low');
  const curves = rows.map((row) => ({ name: row.label, points: pointsOf(row, x.domain) }));
  const pixel = ({ time, detected }: Step): Point => ({ x: x.at(time), y: height * (1 - detected) });
  const first = settingsOf(scenario)
    .slice(0, MOST_NAMES)
    .flatMap(({ label, name }) => {
      const curve = curves.find((one) => one.name === label);
      return curve ? [{ ...curve, label, name, line: cornersOf(curve.points.map(pixel)) }] : [];
    });
  const wanted = first.map(({ name, label, points }) => ({
    name,
    label,
    at: HEIGHTS.flatMap((share) => points.find(({ detected }) => detected >= share) ?? []).map(pixel),
  }));
  const lines = first.flatMap(({ line }) => alongLines(line));
  const area = { left: 0, right: length, top: 0, bottom: height };
  const labels = placeLabels(wanted, lines, MOST_NAMES, area);
  const named = new Set([...labels.keys()].map(({ label }) => label));
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'Share of crashes detected over time, for each configuration; further left is faster.',
    ...layout,
    concat: [
      {
        width: length,
        height,
        title: smallTitle('Crashes detected'),
        layer: [
          ...[false, true].map((isNamed) => ({
            data: {
              values: curves
                .filter(({ name }) => named.has(name) === isNamed)
                .flatMap(({ name, points }) => points.map((point) => ({ name, ...point }))),
            },
            mark: {
              type: 'line',
              interpolate: 'step-after',
              clip: true,
              ...(isNamed
                ? { strokeWidth: 1.8, color: colour('ink') }
                : { strokeWidth: 1, color: colour('muted') }),
            },
            encoding: {
              x: along('time', x, { title: 'Seconds since the crash', values: x.ticks, format: '~r' }),
              y: {
                field: 'detected',
                type: 'quantitative',
                scale: { domain: [0, 1] },
                axis: { title: null, format: '.0%', values: [0, 0.25, 0.5, 0.75, 1] },
              },
              detail: { field: 'name', type: 'nominal' },
            },
          })),
          ...[...labels].flatMap(([{ name }, label]) => nameAt(name, label, colour('ink'), true)),
        ],
      },
    ],
    config,
  } as TopLevelSpec;
}

/** Where names may stand on a curve. */
const HEIGHTS = [0.5, 0.65, 0.35, 0.8, 0.2, 0.9, 0.1];

/** A curve goes right, then up. */
function cornersOf(points: readonly Point[]): Point[] {
  return points.flatMap((point, i) => (i === 0 ? [point] : [{ x: point.x, y: points[i - 1]!.y }, point]));
}

interface Step {
  readonly time: number;
  readonly detected: number;
}

/** In seconds, from one end of the axis to the other. */
function pointsOf({ detection: steps }: Row, [first, last]: readonly [number, number]): Step[] {
  const early = steps.filter(({ time }) => time / 1000 <= first);
  const later = steps.filter(({ time }) => time / 1000 > first);
  return [
    { time: first, detected: early.at(-1)?.detected ?? 0 },
    ...later.map(({ time, detected }) => ({ time: time / 1000, detected })),
    { time: last, detected: steps.at(-1)!.detected },
  ];
}
