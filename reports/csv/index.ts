import { stringify } from 'csv-stringify/sync';
import { OVERHEAD_CSV_FILE } from '../../harness/base/measured.ts';
import { getReportedOrigin } from '../../harness/base/model/scenario-identity.ts';
import type { Row } from '../../harness/base/result/row.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import type { ConfidenceBounds } from '../../harness/base/stats/intervals.ts';
import { escapeForTextFile } from '../../harness/base/util/escape.ts';
import type { BenchResult, CallTimingStats } from '../../harness/judge/bench/result.ts';
import { getRowExchange, getRowHeartbeatInterval } from '../../harness/judge/scoring/totals/row-pattern.ts';
import {
  COMPARISON_QUANTILES,
  computeTraceParetoFronts,
  type ParetoFrontStep,
  type TraceParetoFronts,
} from '../../harness/judge/tuning/frontier.ts';
import type {
  ConfigurationReplayResult,
  CurveResult,
  DetectorCurve,
} from '../../harness/judge/tuning/result.ts';
import { defineReporter } from '../define.ts';
import { buildOverheadCsvRows } from './overhead.ts';

/** Writes every metric with its confidence bounds as CSV, for spreadsheets and scripts. */
export default defineReporter<Result | CurveResult | BenchResult>({
  description:
    'metrics.csv: one row per scenario, configuration and phase, where an empty phase marks the total; overhead.csv: traffic, CPU time and memory',
  render: ({ result, files, measured }) => ({
    [files.csv]: toCsv(buildRows(result)),
    ...(measured &&
      'scenarios' in result && { [OVERHEAD_CSV_FILE]: toCsv(buildOverheadCsvRows(result, measured)) }),
  }),
});

/** Serialises rows as CSV, and escapes control characters and cells that a spreadsheet would evaluate. */
function toCsv(lines: CsvRow[]): string {
  return stringify(lines, { header: true, escape_formulas: true, cast: { string: escapeForTextFile } });
}

function buildRows(result: Result | CurveResult | BenchResult): CsvRow[] {
  if ('scenarios' in result) return buildRunRows(result);
  return 'traces' in result
    ? result.traces.map(computeTraceParetoFronts).flatMap(createCurveRowBuilder(result))
    : buildBenchRows(result);
}

type CsvRow = Readonly<Record<string, string | number | null>>;

/**
 * Builds one CSV row per scenario, configuration and phase. A row with an empty phase covers the whole
 * scenario. A skipped scenario has one row without metrics.
 */
function buildRunRows(result: Result): CsvRow[] {
  const rows = result.scenarios.flatMap((scenario) =>
    scenario.rows.flatMap((row) => [
      buildRunRow(result, scenario, row, '', row.metrics),
      ...row.phases.map(({ phase, metrics }) => buildRunRow(result, scenario, row, phase, metrics)),
    ]),
  );
  // The first row defines the columns, so it cannot be that of a skipped scenario.
  if (rows.length === 0) return [];
  const skipped = (result.skipped ?? []).map(
    ({ project = '', name, virtualTime, notRun }): CsvRow => ({
      run: result.id,
      cluster: notRun?.origin ?? (virtualTime ? 'simulated' : 'real'),
      project,
      scenario: name,
      state: notRun ? 'not-run' : 'skipped',
    }),
  );
  return [...rows, ...skipped];
}

function buildRunRow(
  result: Result,
  scenario: ScenarioResult,
  row: Row,
  phase: string,
  metrics: Row['metrics'],
): CsvRow {
  const hasInvalidCheck = scenario.checks.some(
    (check) => check.row === row.label && check.verdict === 'invalid',
  );
  const cells: Record<string, CsvRow[string]> = {
    run: result.id,
    cluster: getReportedOrigin(scenario),
    engine: scenario.engine.name,
    project: scenario.project ?? '',
    scenario: scenario.name,
    state: scenario.invalid.length > 0 || hasInvalidCheck ? 'invalid' : scenario.state,
    seed: scenario.seed,
    interval_ms: getRowHeartbeatInterval(scenario, row) ?? scenario.interval,
    transport: getRowExchange(scenario, row).transport,
    detector: row.detector,
    candidate: row.label,
    params: JSON.stringify(row.params),
    phase,
    crashes: phase === '' ? row.crashes : (metrics['detection_time_p50']?.n ?? 0),
    views:
      phase === ''
        ? row.views
        : (metrics['detection_time_p50']?.views ?? metrics['detection_time_p50']?.n ?? 0),
  };
  for (const { id, scope, unit } of result.metrics) {
    // Scenario-level metrics are not measured per phase.
    const estimate = scope === 'detector' ? metrics[id] : phase === '' ? scenario.metrics[id] : undefined;
    const name = unit === 'count' ? id : `${id}_${unit.replace('/', '_per_')}`;
    cells[name] = estimate?.value ?? null;
    cells[`${name}_low`] = estimate?.low ?? null;
    cells[`${name}_high`] = estimate?.high ?? null;
  }
  return cells;
}

/**
 * Returns a function that builds the CSV rows of one tuned trace, one row per configuration. The
 * configurations that are currently in use come first.
 */
function createCurveRowBuilder({ traces }: CurveResult): (shown: TraceParetoFronts) => CsvRow[] {
  const quantiles = collectQuantiles(traces);
  return (shown) => {
    const { trace } = shown;
    const frontiers = createFrontierCellBuilder(shown);
    const titles = new Map(trace.curves.map(({ detector, title }) => [detector, title]));
    const buildRow = (
      point: ConfigurationReplayResult,
      curve: Partial<DetectorCurve>,
      today: boolean,
    ): CsvRow => ({
      trace: trace.about.name,
      file: trace.file,
      interval_ms: trace.interval,
      detector: point.detector,
      title: curve.title ?? titles.get(point.detector) ?? '',
      spec: point.spec,
      parameter: curve.param ?? '',
      params: JSON.stringify(point.params),
      today: today ? 'yes' : '',
      ...buildMetricCells(point, quantiles),
      ...frontiers(point),
    });
    return [
      ...trace.today.map((point) => buildRow(point, {}, true)),
      ...trace.curves.flatMap((curve) => curve.points.map((point) => buildRow(point, curve, false))),
    ];
  };
}

type Quantiles = readonly `p${number}`[];

/**
 * Returns every detection-time quantile that any configuration has, because all rows need the same columns.
 */
function collectQuantiles(traces: CurveResult['traces']): Quantiles {
  const points = traces.flatMap(({ today, curves }) => [
    ...today,
    ...curves.flatMap((curve) => curve.points),
  ]);
  const names = new Set(points.flatMap(({ detection }) => Object.keys(detection)));
  return [...names].filter((name): name is `p${number}` => /^p[\d.]+$/.test(name));
}

function buildMetricCells(point: ConfigurationReplayResult, quantiles: Quantiles): CsvRow {
  const { detection, rate, bounds } = point;
  const times = (['mean', ...quantiles] as const).map((name) =>
    buildBoundedCells(`detection_${name}_ms`, detection[name], detection.intervals?.[name]),
  );
  return {
    false_positives: point.falsePositives,
    observed_time_ms: point.observedTime,
    ...buildBoundedCells('false_positives_per_hour', rate.value, rate),
    rate_note: rate.note ?? '',
    clustering: point.clustering,
    ...buildBoundedCells('accuracy', point.accuracy, bounds?.accuracy),
    ...buildBoundedCells(
      'false_positive_duration_ms',
      point.falsePositiveDuration,
      bounds?.falsePositiveDuration,
    ),
    ...Object.assign({}, ...times),
    detection_worst_phase_ms: detection.worst,
  };
}

function buildBoundedCells(
  name: string,
  value: number | null | undefined,
  bounds: Partial<ConfidenceBounds> | undefined,
): CsvRow {
  return {
    [name]: value ?? null,
    [`${name}_low`]: bounds?.low ?? null,
    [`${name}_high`]: bounds?.high ?? null,
  };
}

/**
 * Returns a function that builds the `frontier_*` cells of a configuration. A cell is `all` if the
 * configuration is Pareto-optimal among all detectors, and `detector` if it is Pareto-optimal only among
 * those of its own detector.
 */
function createFrontierCellBuilder({
  detectors,
  frontier,
}: TraceParetoFronts): (point: ConfigurationReplayResult) => CsvRow {
  const specs = (steps: readonly ParetoFrontStep[]): string[] =>
    steps.flatMap(({ point, ties }) => [point, ...ties].map(({ spec }) => spec));
  const frontiers = COMPARISON_QUANTILES.map((by) => ({
    by,
    all: new Set(specs(frontier[by])),
    detector: new Set(detectors.flatMap((curve) => specs(curve.frontier[by]))),
  }));
  return ({ spec }) =>
    Object.fromEntries(
      frontiers.map(({ by, all, detector }) => [
        `frontier_${by}`,
        all.has(spec) ? 'all' : detector.has(spec) ? 'detector' : '',
      ]),
    );
}

/**
 * Builds the CSV rows of a detector benchmark, one per detector and window size. The first row is the
 * baseline: the cost of the benchmark loop itself.
 */
function buildBenchRows({ baseline, machine, seed, rows }: BenchResult): CsvRow[] {
  const baselineRow = { ...baseline, label: 'baseline', detector: '', window: null, params: {}, ratio: 1 };
  return [baselineRow, ...rows].map((row) => ({
    cpu: machine.cpu,
    node: machine.node,
    seed,
    label: row.label,
    detector: row.detector,
    window: row.window,
    params: JSON.stringify(row.params),
    ratio: row.ratio,
    ...buildTimingCells('heartbeat', row.heartbeat),
    ...buildTimingCells('suspicion', row.suspicion),
    bytes_per_peer: row.state.bytesPerPeer,
    peers: row.state.peers,
    heartbeats_each: row.state.heartbeats,
  }));
}

function buildTimingCells(operation: string, timing: CallTimingStats | null): CsvRow {
  return {
    [`${operation}_ns_p50`]: timing?.p50 ?? null,
    [`${operation}_ns_p99`]: timing?.p99 ?? null,
    [`${operation}_ns_mean`]: timing?.mean ?? null,
    [`${operation}_ns_moe`]: timing?.moe ?? null,
    [`${operation}_rme_percent`]: timing?.rme ?? null,
    [`${operation}_samples`]: timing?.samples ?? null,
  };
}
