import { stringify } from 'csv-stringify/sync';
import { OVERHEAD_CSV } from '../harness/base/measured.ts';
import type { Result, Row, ScenarioResult } from '../harness/base/result.ts';
import type { Bounds } from '../harness/base/stats/intervals.ts';
import type { BenchResult, Timing } from '../harness/judge/candidates/bench/result.ts';
import { heartbeatIntervalOf } from '../harness/judge/scoring/row-pattern.ts';
import { frontiersOf, QUANTILES, type Step, type TraceFrontiers } from '../harness/judge/tuning/frontier.ts';
import type { CurveResult, DetectorCurve, SettingResult } from '../harness/judge/tuning/result.ts';
import { defineReporter } from './define.ts';
import { overheadLines } from './overhead-csv.ts';

/** Every figure with its bounds, for spreadsheets and scripts. */
export default defineReporter<Result | CurveResult | BenchResult>({
  description:
    'metrics.csv: one row per scenario, configuration and phase; overhead.csv: traffic, CPU time and memory',
  render: ({ result, files, measured }) => ({
    [files.csv]: csvOf(linesOf(result)),
    ...(measured && 'scenarios' in result && { [OVERHEAD_CSV]: csvOf(overheadLines(result, measured)) }),
  }),
});

/** Escapes cells that a spreadsheet would take for formulas. */
function csvOf(lines: Line[]): string {
  return stringify(lines, { header: true, escape_formulas: true });
}

function linesOf(result: Result | CurveResult | BenchResult): Line[] {
  if ('scenarios' in result) return runLines(result);
  return 'traces' in result ? result.traces.map(frontiersOf).flatMap(curveLines(result)) : benchLines(result);
}

type Line = Readonly<Record<string, string | number | null>>;

/** Lines without a phase cover the whole scenario. */
function runLines(result: Result): Line[] {
  const withBounds = metricsWithBounds(result);
  return result.scenarios.flatMap((scenario) =>
    scenario.rows.flatMap((row) => [
      line(result, withBounds, scenario, row, '', row.metrics),
      ...row.phases.map(({ phase, metrics }) => line(result, withBounds, scenario, row, phase, metrics)),
    ]),
  );
}

function line(
  result: Result,
  withBounds: ReadonlySet<string>,
  scenario: ScenarioResult,
  row: Row,
  phase: string,
  metrics: Row['metrics'],
): Line {
  const cells: Record<string, Line[string]> = {
    run: result.id,
    cluster: scenario.cluster,
    engine: scenario.engine.name,
    project: scenario.project ?? '',
    scenario: scenario.name,
    state: scenario.invalid.length > 0 ? 'invalid' : scenario.state,
    seed: scenario.seed,
    interval_ms: heartbeatIntervalOf(scenario, row) ?? scenario.interval,
    transport: scenario.transport,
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
    // the cost of a scenario is not known by phase
    const estimate = scope === 'detector' ? metrics[id] : phase === '' ? scenario.metrics[id] : undefined;
    const name = unit === 'count' ? id : `${id}_${unit.replace('/', '_per_')}`;
    cells[name] = estimate?.value ?? null;
    if (!withBounds.has(id)) continue;
    cells[`${name}_low`] = estimate?.low ?? null;
    cells[`${name}_high`] = estimate?.high ?? null;
  }
  return cells;
}

/** Metrics for which any line has bounds, because all lines need the same columns. */
function metricsWithBounds({ scenarios }: Result): ReadonlySet<string> {
  const all = scenarios
    .flatMap((scenario) => [scenario, ...scenario.rows])
    .flatMap(({ metrics }) => Object.entries(metrics));
  return new Set(all.flatMap(([id, { low, high }]) => (low === undefined && high === undefined ? [] : [id])));
}

/** One line per setting, the settings of today first. */
function curveLines({ traces }: CurveResult): (shown: TraceFrontiers) => Line[] {
  const quantiles = quantilesIn(traces);
  return (shown) => {
    const { trace } = shown;
    const frontiers = frontierCells(shown);
    const titles = new Map(trace.curves.map(({ detector, title }) => [detector, title]));
    const line = (point: SettingResult, curve: Partial<DetectorCurve>, today: boolean): Line => ({
      trace: trace.about.name,
      file: trace.file,
      interval_ms: trace.interval,
      detector: point.detector,
      title: curve.title ?? titles.get(point.detector) ?? '',
      spec: point.spec,
      parameter: curve.param ?? '',
      params: JSON.stringify(point.params),
      today: today ? 'yes' : '',
      ...figures(point, quantiles),
      ...frontiers(point),
    });
    return [
      ...trace.today.map((point) => line(point, {}, true)),
      ...trace.curves.flatMap((curve) => curve.points.map((point) => line(point, curve, false))),
    ];
  };
}

type Quantiles = readonly `p${number}`[];

/** The quantiles of all settings, because all lines need the same columns. */
function quantilesIn(traces: CurveResult['traces']): Quantiles {
  const points = traces.flatMap(({ today, curves }) => [
    ...today,
    ...curves.flatMap((curve) => curve.points),
  ]);
  const names = new Set(points.flatMap(({ detection }) => Object.keys(detection)));
  return [...names].filter((name): name is `p${number}` => /^p[\d.]+$/.test(name));
}

function figures(point: SettingResult, quantiles: Quantiles): Line {
  const { detection, rate, bounds } = point;
  const times = (['mean', ...quantiles] as const).map((name) =>
    bounded(`detection_${name}_ms`, detection[name], detection.intervals?.[name]),
  );
  return {
    false_positives: point.falsePositives,
    observed_time_ms: point.observedTime,
    ...bounded('false_positives_per_hour', rate.value, rate),
    rate_note: rate.note ?? '',
    clustering: point.clustering,
    ...bounded('accuracy', point.accuracy, bounds?.accuracy),
    ...bounded('false_positive_duration_ms', point.falsePositiveDuration, bounds?.falsePositiveDuration),
    ...Object.assign({}, ...times),
    detection_worst_phase_ms: detection.worst,
  };
}

function bounded(name: string, value: number | null | undefined, bounds: Partial<Bounds> | undefined): Line {
  return {
    [name]: value ?? null,
    [`${name}_low`]: bounds?.low ?? null,
    [`${name}_high`]: bounds?.high ?? null,
  };
}

/** Whether a setting is on the frontier of all settings, or only on that of its detector. */
function frontierCells({ detectors, frontier }: TraceFrontiers): (point: SettingResult) => Line {
  const specs = (steps: readonly Step[]): string[] =>
    steps.flatMap(({ point, ties }) => [point, ...ties].map(({ spec }) => spec));
  const frontiers = QUANTILES.map((by) => ({
    by,
    all: new Set(specs(frontier[by])),
    detector: new Set(detectors.flatMap((one) => specs(one.frontier[by]))),
  }));
  return ({ spec }) =>
    Object.fromEntries(
      frontiers.map(({ by, all, detector }) => [
        `frontier_${by}`,
        all.has(spec) ? 'all' : detector.has(spec) ? 'detector' : '',
      ]),
    );
}

/** One line per detector and window; the first is the baseline. */
function benchLines({ baseline, machine, seed, rows }: BenchResult): Line[] {
  const loop = { ...baseline, label: 'baseline', detector: '', window: null, params: {}, ratio: 1 };
  return [loop, ...rows].map((row) => ({
    cpu: machine.cpu,
    node: machine.node,
    seed,
    label: row.label,
    detector: row.detector,
    window: row.window,
    params: JSON.stringify(row.params),
    ratio: row.ratio,
    ...timingCells('heartbeat', row.heartbeat),
    ...timingCells('suspicion', row.suspicion),
    bytes_per_peer: row.state.bytesPerPeer,
    peers: row.state.peers,
    heartbeats_each: row.state.heartbeats,
  }));
}

function timingCells(of: string, timing: Timing | null): Line {
  return {
    [`${of}_ns_p50`]: timing?.p50 ?? null,
    [`${of}_ns_p99`]: timing?.p99 ?? null,
    [`${of}_ns_mean`]: timing?.mean ?? null,
    [`${of}_ns_moe`]: timing?.moe ?? null,
    [`${of}_rme_percent`]: timing?.rme ?? null,
    [`${of}_samples`]: timing?.samples ?? null,
  };
}
