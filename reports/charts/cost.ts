import type { TopLevelSpec } from 'vega-lite';
import type { Unit } from '../../harness/base/model.ts';
import type { MetricInfo, ScenarioResult } from '../../harness/base/result.ts';
import { greatest } from '../../harness/base/stats/arrays.ts';
import type { BenchResult, BenchRow } from '../../harness/judge/candidates/bench/result.ts';
import { withUnit } from '../text.ts';
import { namesIn } from './names.ts';
import { colour, config, logTicks, WIDTH } from './theme.ts';

/** Process CPU, memory per peer and wire bytes of a scenario; undefined if neither CPU nor memory was measured. */
export function costChart(
  scenario: ScenarioResult,
  metrics: readonly MetricInfo[],
  width: number = WIDTH,
): TopLevelSpec | undefined {
  // results of earlier versions have CPU time only per heartbeat
  const hasShare = metrics.some(({ id }) => id === 'observer_cpu_share');
  const cpu = ['sender', 'observer'].flatMap((role) =>
    hasShare
      ? bar(role, scenario.metrics[`${role}_cpu_share`]?.value, 'share')
      : bar(role, scenario.metrics[`${role}_cpu`]?.value, 'us'),
  );
  const nameOf = namesIn(scenario);
  const state = scenario.rows.flatMap((row) =>
    bar(nameOf(row.label), row.metrics['state_bytes']?.value, 'B'),
  );
  if (cpu.length + state.length === 0) return undefined;
  const traffic = trafficBars(scenario);
  const longestName = greatest([...cpu, ...state, ...traffic].map(({ name }) => name.length));
  const names = Math.min(width / 3, LETTER * longestName);
  const chart = (values: typeof cpu, title: string) => ({
    data: { values },
    width: Math.round(width - names - VALUES),
    height: 18 * values.length,
    layer: [
      {
        mark: { type: 'bar' as const, height: { band: 0.7 }, color: colour('muted') },
        encoding: {
          x: {
            field: 'value',
            type: 'quantitative' as const,
            axis: { title, tickCount: 3, format: ',~r', labelOverlap: true },
          },
          y: {
            field: 'name',
            type: 'nominal' as const,
            sort: null,
            axis: { title: null, labelLimit: names, grid: false },
          },
        },
      },
      {
        mark: { type: 'text' as const, align: 'left' as const, dx: 5, fontSize: 11, color: colour('soft') },
        encoding: {
          x: { field: 'value', type: 'quantitative' as const },
          y: { field: 'name', type: 'nominal' as const, sort: null },
          text: { field: 'text' },
        },
      },
    ],
  });
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'Process CPU, memory per peer and bytes on the wire.',
    padding: 4,
    vconcat: [
      ...(cpu.length > 0
        ? [chart(cpu, hasShare ? 'Process CPU, % of a core' : 'Process CPU per heartbeat, µs')]
        : []),
      ...(state.length > 0 ? [chart(state, 'Memory per peer, bytes')] : []),
      ...(traffic.length > 0 ? [chart(traffic, 'Traffic per node, B/s')] : []),
    ],
    resolve: { scale: { x: 'independent', y: 'independent' } },
    config,
  };
}

interface Bar {
  readonly name: string;
  readonly value: number;
  readonly text: string;
}

function bar(name: string, value: number | null | undefined, unit: Unit): Bar[] {
  if (value === null || value === undefined) return [];
  return [{ name, value: unit === 'share' ? 100 * value : value, text: withUnit(value, unit) }];
}

/** With patterns, the wire bytes of each row. Without one, all rows have the same traffic. */
function trafficBars(scenario: ScenarioResult): Bar[] {
  const rows = scenario.rows.filter(({ figures }) => figures.traffic !== undefined);
  const [first] = rows;
  if (first?.figures.traffic?.per === 'link') {
    return [
      ...bar('payload', first.metrics['bytes_sent']?.value, 'B/s'),
      ...bar('on the wire', first.metrics['wire_bytes_sent']?.value, 'B/s'),
    ];
  }
  const nameOf = namesIn(scenario);
  return rows.flatMap(({ label, metrics }) =>
    bar(`${nameOf(label)}, on the wire`, metrics['wire_bytes_sent']?.value, 'B/s'),
  );
}

const LETTER = 7;
/** Room for the values at the ends of bars. */
const VALUES = 70;
/** Height of the legend and the axis. */
const AROUND = 80;

const NO_WINDOW = 'no window';

interface Point {
  readonly detector: string;
  readonly window: string;
  readonly value: number;
  readonly low?: number;
  readonly high?: number;
  readonly text: string;
}

/** Time per heartbeat, from `flatline bench`. */
export function heartbeatCostChart({ rows, baseline }: BenchResult): TopLevelSpec {
  const points = rows.map((row): Point => {
    const { p50, p99, mean, moe, samples } = row.heartbeat;
    const text = `${p50.toFixed(1)} ns median, ${mean.toFixed(1)} ± ${moe.toFixed(1)} mean, ${p99.toFixed(1)} p99; ${samples} samples`;
    return {
      ...place(row),
      value: p50,
      low: Math.max(Math.min(p50, mean - moe), p50 / 10),
      high: Math.max(p50, mean + moe),
      text,
    };
  });
  return benchChart(points, 'Time per heartbeat, ns', baseline.heartbeat.p50);
}

/** Memory per peer, from `flatline bench`. */
export function stateCostChart({ rows }: BenchResult): TopLevelSpec {
  const points = rows.map((row): Point => {
    const { bytesPerPeer, peers } = row.state;
    const text = `${bytesPerPeer} bytes, over ${peers} peers`;
    // a log axis has no zero
    return { ...place(row), value: Math.max(1, bytesPerPeer), text };
  });
  return benchChart(points, 'Memory per peer, bytes');
}

function place({ setting, window }: BenchRow): { detector: string; window: string } {
  return { detector: setting, window: window === null ? NO_WINDOW : `window ${window}` };
}

/** Points without a window are in the middle of their row. */
function windowOrder(points: readonly Point[]): string[] {
  const windows = [...new Set(points.map(({ window }) => window))].filter((window) => window !== NO_WINDOW);
  return windows.toSpliced(Math.floor(windows.length / 2), 0, NO_WINDOW);
}

/** The larger the window, the darker. */
const SHADES = (['muted', 'soft', 'ink'] as const).map(colour);

/** One row per detector, the cheapest on top; one shade per window. */
function benchChart(points: readonly Point[], title: string, baseline?: number): TopLevelSpec {
  const all = points.flatMap(({ value, low = value, high = value }) => [value, low, high]);
  const domain = [Math.min(...all, baseline ?? Infinity) / 1.3, Math.max(...all) * 1.3];
  const highest = (detector: string): number =>
    Math.max(...points.filter((point) => point.detector === detector).map(({ value }) => value));
  const order = [...new Set(points.map(({ detector }) => detector))].sort((a, b) => highest(a) - highest(b));
  const windows = windowOrder(points);
  const x = { type: 'quantitative' as const, scale: { type: 'log' as const, domain, nice: false } };
  const encoding = {
    y: { field: 'detector', type: 'nominal' as const, sort: order, axis: { title: null, labelLimit: 300 } },
    yOffset: { field: 'window', type: 'nominal' as const, scale: { domain: windows, paddingOuter: 1.5 } },
    color: {
      field: 'window',
      type: 'nominal' as const,
      scale: { domain: windows, range: windows.map((_, i) => SHADES[i % SHADES.length]!) },
    },
    description: { field: 'text', type: 'nominal' as const },
  };
  const rule = { type: 'rule' as const, color: colour('muted'), strokeDash: [4, 4], strokeWidth: 1.5 };
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: `${title}, for each detector and window; further left is cheaper.`,
    padding: { left: 8, right: 18, top: 8, bottom: 8 },
    width: WIDTH,
    height: 24 * order.length + AROUND,
    autosize: { type: 'fit', contains: 'padding' },
    data: { values: points as Point[] },
    layer: [
      ...(baseline === undefined
        ? []
        : [{ data: { values: [{ at: baseline }] }, mark: rule, encoding: { x: { ...x, field: 'at' } } }]),
      {
        transform: [{ filter: 'isValid(datum.low)' }],
        mark: { type: 'rule' as const, strokeWidth: 2, opacity: 0.55 },
        encoding: { ...encoding, x: { ...x, field: 'low' }, x2: { field: 'high' } },
      },
      {
        mark: { type: 'point' as const, filled: true, size: 80, opacity: 1 },
        encoding: {
          ...encoding,
          x: {
            ...x,
            field: 'value',
            axis: { title, grid: true, values: logTicks(domain[0]!, domain[1]!), format: '~s' },
          },
        },
      },
    ],
    config,
  };
}
