/** The chart of `flatline tune --system`: what each value of a setting would do. */
import type { TopLevelSpec } from 'vega-lite';
import type { Ms } from '../../harness/base/model.ts';
import { greatest, least } from '../../harness/base/stats/arrays.ts';
import type { RowMark } from '../model.ts';
import { alongLines, nameAt, type Point, placeLabels } from './labels.ts';
import { along, countAxis, logScale, stripLayer } from './scale.ts';
import { colour, config, panelSizes, smallTitle, WIDTH } from './theme.ts';

export interface Choice {
  /** As operators write it: `3s`. */
  readonly name: string;
  readonly mark?: RowMark | undefined;
  /** Median detection time; null if most crashes are never noticed. */
  readonly time: Ms | null;
  readonly falsePositives: number;
  /** Drawn in grey. */
  readonly missesTargets: boolean;
}

/** At the bottom, for settings without false positives. */
const STRIP = 24;
/** Above the strip if no setting has any, for names. */
const NAMES = 24;
/** Means over all ways in which checks can fall between heartbeats can be lower than 1. */
const FEWEST = 0.5;

/** Pixels: with some space between names in a row. */
const LETTER = 7.6;

/**
 * @param choices from fast to slow
 * @param period in which false positives were counted: `24 hours`
 */
export function adviceChart(
  choices: readonly Choice[],
  period: string,
  width: number = WIDTH,
): TopLevelSpec | undefined {
  const timed = choices.filter(({ time }) => time !== null && time > 0);
  if (timed.length === 0) return undefined;
  const { width: length, height: usual, layout } = panelSizes(1, width, 0.3);
  const counts = timed.flatMap(({ falsePositives }) =>
    falsePositives > 0 ? [Math.max(FEWEST, falsePositives)] : [],
  );
  const height = counts.length === 0 ? STRIP + NAMES : Math.max(usual, 220);
  const x = logScale(timeRange(timed.map(({ time }) => time! / 1000)), length, 0, 'low');
  const y = logScale([FEWEST / 1.25, Math.max(12, 1.4 * greatest([1, ...counts]))], height, STRIP, 'low');
  const dots = timed.map((one) => ({
    ...one,
    time: one.time! / 1000,
    count: one.falsePositives > 0 ? Math.max(FEWEST, one.falsePositives) : y.beyond,
    colour: colour(one.mark === 'winner' ? 'best' : one.missesTargets && !one.mark ? 'muted' : 'ink'),
  }));
  const pixel = ({ time, count }: (typeof dots)[number]): Point => ({
    x: x.at(time),
    y: height - y.at(count),
  });
  const wanted = [...dots.filter(({ mark }) => mark), ...dots.filter(({ mark }) => !mark)].map((dot) => ({
    dot,
    name: dot.name,
    at: [pixel(dot)],
    prefersAbove: true,
  }));
  const inside = { left: 0, right: length, top: 0, bottom: height };
  const labels = placeLabels(wanted, alongLines(dots.map(pixel)), dots.length, inside, LETTER);
  const whole = y.ticks.filter((tick) => tick >= 1);
  const at = {
    x: along('time', x, {
      title: 'Detection time p50, seconds',
      values: x.ticks,
      format: '~r',
    }),
    y: along('count', y, countAxis({ ...y, ticks: counts.length === 0 ? [] : whole })),
  };
  const ring = { filled: false, fill: colour('paper'), size: 90, strokeWidth: 2.4 };
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'Detection time against false positives, for each value of a setting; lower left is better.',
    ...layout,
    concat: [
      {
        width: length,
        height,
        title: smallTitle(`False positives in ${period}`),
        layer: [
          stripLayer({ x: 0, x2: length, y: height - y.strip[1], y2: height }),
          {
            data: { values: dots },
            mark: { type: 'line', color: colour('muted'), strokeWidth: 1.2 },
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
          ...[...labels].flatMap(([{ name, dot }, label]) =>
            dot.mark
              ? nameAt(name, label, dot.colour, false, 600)
              : nameAt(name, label, colour('soft'), false),
          ),
        ],
      },
    ],
    config,
  } as TopLevelSpec;
}

/** At least a factor of ten, so that small differences look small and the axis has enough ticks. */
function timeRange(times: readonly number[]): [number, number] {
  const low = least(times) / 1.15;
  const high = greatest(times) * 1.15;
  const missing = Math.max(1, Math.sqrt((10 * low) / high));
  return [low / missing, high * missing];
}
