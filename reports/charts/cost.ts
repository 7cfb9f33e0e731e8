import type { TopLevelSpec } from 'vega-lite';
import type { MetricUnit } from '../../harness/base/model/checks.ts';
import type { Row } from '../../harness/base/result/row.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import type { BenchResult, BenchRow } from '../../harness/judge/bench/result.ts';
import { priceRowPerNode } from '../../harness/judge/scoring/overhead/price.ts';
import { haveRowsOwnHeartbeats } from '../../harness/judge/scoring/totals/row-pattern.ts';
import { formatValueWithUnit, toDisplayUnit } from '../wording/text.ts';
import { describePriceBases } from '../wording/traffic-price.ts';
import { createShortNameLookup } from './names.ts';
import { DEFAULT_CHART_WIDTH_PX, listLogAxisTicks, themeColour, VEGA_THEME_CONFIG } from './theme.ts';

/**
 * Builds bar charts of a scenario's CPU time, memory per peer and traffic. Returns undefined if neither CPU
 * time nor memory was measured.
 */
export function buildOverheadChart(
  scenario: ScenarioResult,
  width: number = DEFAULT_CHART_WIDTH_PX,
): TopLevelSpec | undefined {
  const cpu = ['sender', 'observer'].flatMap((role) =>
    buildBar(role, scenario.metrics[`${role}_cpu_share`]?.value, 'share'),
  );
  const getShortName = createShortNameLookup(scenario);
  const state = scenario.rows.flatMap((row) =>
    buildBar(getShortName(row.label), row.metrics['state_bytes']?.value, 'B'),
  );
  if (cpu.length + state.length === 0) return undefined;
  const traffic = buildTrafficBars(scenario);
  const longestName = findMax([...cpu, ...state, ...traffic].map(({ name }) => name.length));
  const labelWidth = Math.min(width / 3, CHAR_WIDTH_PX * longestName);
  const buildPanel = (values: typeof cpu, title: string) => ({
    data: { values },
    width: Math.round(width - labelWidth - VALUE_LABEL_WIDTH_PX),
    height: 18 * values.length,
    layer: [
      {
        mark: { type: 'bar' as const, height: { band: 0.7 }, color: themeColour('muted') },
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
            axis: { title: null, labelLimit: labelWidth, grid: false },
          },
        },
      },
      {
        mark: {
          type: 'text' as const,
          align: 'left' as const,
          dx: 5,
          fontSize: 11,
          color: themeColour('soft'),
        },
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
      ...(cpu.length > 0 ? [buildPanel(cpu, 'Process CPU, % of a core')] : []),
      ...(state.length > 0 ? [buildPanel(state, 'Memory per peer, bytes')] : []),
      ...(traffic.length > 0 ? [buildPanel(traffic, 'Traffic per node, B/s')] : []),
    ],
    resolve: { scale: { x: 'independent', y: 'independent' } },
    config: VEGA_THEME_CONFIG,
  };
}

interface Bar {
  readonly name: string;
  readonly value: number;
  readonly text: string;
}

function buildBar(name: string, value: number | null | undefined, unit: MetricUnit): Bar[] {
  if (value === null || value === undefined) return [];
  return [
    {
      name,
      value: unit === 'share' ? 100 * value : value,
      text: formatValueWithUnit(value, toDisplayUnit({ unit })),
    },
  ];
}

/**
 * Returns the traffic bars: one per configuration if the run tests protocols or several intervals.
 * Otherwise all configurations have the same traffic, and the bars show its payload and wire bytes.
 */
function buildTrafficBars(scenario: ScenarioResult): Bar[] {
  const rows = scenario.rows.filter(({ figures }) => figures.traffic !== undefined);
  const [first] = rows;
  const buildPriceBar = (row: Row, prefix = ''): Bar[] => {
    const price = priceRowPerNode({ row, scenario });
    return buildBar(prefix + describePriceBases([price]), price?.bytesPerSecond, 'B/s');
  };
  if (first?.figures.traffic?.per === 'link' && !haveRowsOwnHeartbeats(scenario))
    return [...buildBar('payload', first.metrics['bytes_sent']?.value, 'B/s'), ...buildPriceBar(first)];
  const getShortName = createShortNameLookup(scenario);
  return rows.flatMap((row) => buildPriceBar(row, `${getShortName(row.label)}, `));
}

const CHAR_WIDTH_PX = 7;
/** The room for the value labels at the ends of the bars. */
const VALUE_LABEL_WIDTH_PX = 70;
/** The height that the legend and the axis need. */
const LEGEND_AND_AXIS_HEIGHT_PX = 80;

const NO_WINDOW = 'no window';

interface Point {
  readonly detector: string;
  readonly window: string;
  readonly value: number;
  readonly low?: number;
  readonly high?: number;
  readonly text: string;
}

/** Builds the chart of each detector's CPU time per heartbeat, from the results of `flatline bench`. */
export function buildTimePerHeartbeatChart({ rows, baseline }: BenchResult): TopLevelSpec {
  const points = rows.map((row): Point => {
    const { p50, p99, mean, moe, samples } = row.heartbeat;
    const text = `${p50.toFixed(1)} ns median, ${mean.toFixed(1)} ± ${moe.toFixed(1)} mean, ${p99.toFixed(1)} p99; ${samples} samples`;
    return {
      ...getCategories(row),
      value: p50,
      low: Math.max(Math.min(p50, mean - moe), p50 / 10),
      high: Math.max(p50, mean + moe),
      text,
    };
  });
  return buildBenchChart(points, 'Time per heartbeat, ns', baseline.heartbeat.p50);
}

/** Builds the chart of each detector's memory per peer, from the results of `flatline bench`. */
export function buildMemoryPerPeerChart({ rows }: BenchResult): TopLevelSpec {
  const points = rows.map((row): Point => {
    const { bytesPerPeer, peers } = row.state;
    const text = `${bytesPerPeer} bytes, over ${peers} peers`;
    // A logarithmic axis cannot show zero, so the value is at least 1.
    return { ...getCategories(row), value: Math.max(1, bytesPerPeer), text };
  });
  return buildBenchChart(points, 'Memory per peer, bytes');
}

function getCategories({ setting, window }: BenchRow): { detector: string; window: string } {
  return { detector: setting, window: window === null ? NO_WINDOW : `window ${window}` };
}

/**
 * Returns the detectors' window sizes in the order in which a chart row shows them. "no window" goes in the
 * middle.
 */
function orderWindows(points: readonly Point[]): string[] {
  const windows = [...new Set(points.map(({ window }) => window))].filter((window) => window !== NO_WINDOW);
  return windows.toSpliced(Math.floor(windows.length / 2), 0, NO_WINDOW);
}

/** The colours for a detector's window sizes: the larger the window, the darker the shade. */
const SHADES = (['muted', 'soft', 'ink'] as const).map(themeColour);

/** Builds a dot plot with one row per detector, the cheapest at the top, and one shade per window size. */
function buildBenchChart(points: readonly Point[], title: string, baseline?: number): TopLevelSpec {
  const plottedValues = points.flatMap(({ value, low = value, high = value }) => [value, low, high]);
  const domain = [Math.min(...plottedValues, baseline ?? Infinity) / 1.3, Math.max(...plottedValues) * 1.3];
  const highest = (detector: string): number =>
    Math.max(...points.filter((point) => point.detector === detector).map(({ value }) => value));
  const order = [...new Set(points.map(({ detector }) => detector))].sort((a, b) => highest(a) - highest(b));
  const windows = orderWindows(points);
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
  const rule = { type: 'rule' as const, color: themeColour('muted'), strokeDash: [4, 4], strokeWidth: 1.5 };
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: `${title}, for each detector and window; further left is cheaper.`,
    padding: { left: 8, right: 18, top: 8, bottom: 8 },
    width: DEFAULT_CHART_WIDTH_PX,
    height: 24 * order.length + LEGEND_AND_AXIS_HEIGHT_PX,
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
            axis: { title, grid: true, values: listLogAxisTicks(domain[0]!, domain[1]!), format: '~s' },
          },
        },
      },
    ],
    config: VEGA_THEME_CONFIG,
  };
}
