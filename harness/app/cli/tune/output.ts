/**
 * Computes the result of each mode of `flatline tune`, writes its reports, and sets the exit code that tells
 * scripts whether to change the settings.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ReporterName } from '../../../../reports/index.ts';
import type { Report } from '../../../../reports/model.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { EXIT_CODES, type ExitCode } from '../../../base/util/errors.ts';
import { writeFilesAtomically } from '../../../base/util/files.ts';
import { formatDuration, formatDurationExact } from '../../../base/util/format-time.ts';
import { formatReadableJson } from '../../../base/util/readable-json.ts';
import type { LogAnalysisResult, TuneResult } from '../../../judge/tuning/result.ts';
import type { TuneOptions } from '../../api/tune.ts';
import type { Terminal } from '../terminal.ts';

/** Where and how `flatline tune` prints its result and writes its reports. */
export interface TuneOutputOptions {
  readonly folder: string;
  readonly json: true | undefined;
  readonly open: true | undefined;
  readonly terminal: Terminal;
  /** Prints a progress line. Does nothing with `--quiet`. */
  readonly log: (line: string) => void;
}

export async function showTradeoffCurves(options: TuneOptions, output: TuneOutputOptions): Promise<void> {
  const { tuneFromTraces } = await import('../../api/tune.ts');
  const { buildTradeoffCurveReport } = await import('../../../operations/tune/reports/curves.ts');
  const { detectors = [], from = [], interval, warmup } = options;
  const others = [
    ...from.flatMap((current) => ['--from', String(current)]),
    ...(interval === undefined
      ? []
      : ['--interval', typeof interval === 'number' ? formatDurationExact(interval) : interval]),
    ...(warmup === undefined ? [] : ['--warmup', String(warmup)]),
  ];
  await publishTuneReport(
    buildTradeoffCurveReport(await tuneFromTraces(options), { detectors: detectors.map(String), others }),
    ['json', 'csv', 'html'],
    output,
  );
}

/** Evaluates a system's settings on a trace, and reports whether to keep or change them. */
export async function showSettingsRecommendation(
  options: TuneOptions & { readonly system: string; readonly targets: readonly string[] },
  output: TuneOutputOptions,
  log?: LogAnalysisResult,
): Promise<void> {
  const { tuneFromTraces } = await import('../../api/tune.ts');
  const { buildSystemRecommendationReport } = await import('../../../operations/tune/reports/advice.ts');
  const { parseSystemSpec } = await import('../../../catalogue/systems/model/parse-spec.ts');
  const { system } = await parseSystemSpec(options.system, process.cwd());
  const result = { ...(await tuneFromTraces(options)), ...(log && { log }) };
  await publishTuneReport(buildSystemRecommendationReport(result, system), ['json', 'html'], output);
  output.terminal.exitCode = decisionToExitCode(result);
}

/**
 * Reports the suspicions that a system's log records. Used for logs that do not have a line for every
 * heartbeat.
 */
export async function showLoggedSuspicions(
  result: LogAnalysisResult,
  written: string,
  output: TuneOutputOptions,
): Promise<void> {
  const { buildSystemLogReport } = await import('../../../operations/logs/report.ts');
  const { parseSystemSpec } = await import('../../../catalogue/systems/model/parse-spec.ts');
  const { system } = await parseSystemSpec(written, process.cwd());
  await publishTuneReport(buildSystemLogReport(result, system), ['json', 'html'], output);
  output.terminal.exitCode = EXIT_CODES.inconclusive;
}

/** Searches for a detector configuration that meets the targets on a trace, and reports it. */
export async function showDetectorRecommendation(
  options: TuneOptions & { readonly targets: readonly string[] },
  output: TuneOutputOptions,
): Promise<void> {
  const { tuneFromTraces } = await import('../../api/tune.ts');
  const { buildDetectorRecommendationReport } = await import(
    '../../../operations/tune/reports/recommendation.ts'
  );
  const result = await tuneFromTraces(options);
  await publishTuneReport(buildDetectorRecommendationReport(result), ['json', 'html'], output);
  output.terminal.exitCode = decisionToExitCode(
    result,
    result.rows.some(({ today }) => today),
  );
}

/**
 * Maps the recommendation of `tune` to an exit code. A recommendation to change exits with `failed` only if
 * the user named a current configuration.
 */
export function decisionToExitCode(
  { decision, isFailing }: Pick<TuneResult, 'decision' | 'isFailing'>,
  hasCurrentConfiguration = true,
): ExitCode {
  const codes = {
    keep: EXIT_CODES.ok,
    change: hasCurrentConfiguration ? EXIT_CODES.failed : EXIT_CODES.ok,
    'too little data': isFailing ? EXIT_CODES.failed : EXIT_CODES.inconclusive,
    'no setting': EXIT_CODES.invalid,
  };
  return codes[decision];
}

/** Replaces the reports in the output directory, and prints the result. */
export async function publishTuneReport(
  report: Report,
  formats: readonly ReporterName[],
  { folder, json, open, terminal, log }: TuneOutputOptions,
): Promise<void> {
  const { printReportPaths, warnIfReportUnwritten, writeReports } = await import('../output.ts');
  const { svgReporter } = await import('../../../../reports/index.ts');
  removeReports(folder);
  const saved = await writeReports(report, [...formats, svgReporter, 'terminal'], folder, terminal, json);
  if (json) terminal.print(JSON.stringify(report.result));
  printReportPaths(saved.paths, open, terminal, log);
  warnIfReportUnwritten(saved, terminal);
}

/**
 * Saves a result as tune.json, and returns the path of that file. Used by `--analytic`, which writes no other
 * report.
 */
export function saveTuneJson(result: unknown, folder: string): string {
  removeReports(folder);
  return writeFilesAtomically(folder, { 'tune.json': `${formatReadableJson(result)}\n` })[0]!;
}

/**
 * Deletes the reports of an earlier invocation, which may include files that this invocation does not
 * overwrite, such as tune.csv.
 */
function removeReports(folder: string): void {
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder)) {
    if (!/^tune(-\d+)?\.(html|svg|csv|json)$/.test(name)) continue;
    try {
      rmSync(join(folder, name));
    } catch {
      // If the file cannot be deleted, writing the new report fails too, and that failure is reported.
    }
  }
}

const PROGRESS_INTERVAL_MS: Ms = 1000;

/**
 * Returns a progress callback that logs at most once per second, and when a step with several jobs finishes.
 */
export function createProgressLogger(log: (line: string) => void): NonNullable<TuneOptions['onProgress']> {
  const start = performance.now();
  let last = start;
  return (step, done, total, cached) => {
    const now = performance.now();
    if (now - last < PROGRESS_INTERVAL_MS && (done < total || total === 1)) return;
    last = now;
    const reused = cached > 0 ? `, ${cached} from the cache` : '';
    log(`${step}: ${done} of ${total} curves and replays${reused} (${formatDuration(now - start)})`);
  };
}
