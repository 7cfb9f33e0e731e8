/**
 * Handles the result of a command: writes and prints its reports, saves the run, and updates the baseline.
 */
import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { RenderOptions, Reporter } from '../../../reports/define.ts';
import { loadReporters, type ReporterName } from '../../../reports/index.ts';
import type { Report } from '../../../reports/model.ts';
import { buildRunReport } from '../../../reports/sections/run.ts';
import type { Shard } from '../../base/model/planned-scenario.ts';
import type { Result } from '../../base/result.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { appendJobSummary, fileSizeBytes } from '../../base/util/files.ts';
import { flatlineCommandPrefix } from '../../base/util/host.ts';
import { formatOmittedCount, formatTruncatedList, MAX_LISTED_PROBLEMS } from '../../base/util/text.ts';
import {
  attachBaselineValues,
  type Baseline,
  readDefaultBaseline,
  rejectNonBaselineOverwrite,
  resolveBaselinePath,
  updateBaseline,
} from '../../judge/compare/baseline.ts';
import { type ComparisonSide, resultToComparisonSide } from '../../judge/compare/result.ts';
import type { RunOutcome } from '../../run/request.ts';
import {
  DEFAULT_RUNS_TO_KEEP,
  markRunFinished,
  type RunFolder,
  type RunRetention,
  releaseRunFolder,
  removeOldRuns,
} from '../../trace/run-folder.ts';
import { type SavedReports, saveReports } from '../api/reports.ts';
import type { LoadedConfig } from '../config/config.ts';
import { openInBrowser } from './browser.ts';
import { selectReporters } from './options.ts';
import type { Terminal } from './terminal.ts';

export interface SaveRunOptions {
  readonly reporter?: readonly ReporterName[] | undefined;
  readonly json?: true | undefined;
  /** The baseline file to save the result to, or true for the default file. */
  readonly updateBaseline?: string | true | undefined;
  /** The baseline whose values the report shows next to the checks. */
  readonly baseline?: Baseline | undefined;
  readonly config?: LoadedConfig | undefined;
  readonly keep?: RunRetention | undefined;
  /** Whether to open the HTML report in the browser. */
  readonly open?: true | undefined;
}

/**
 * Writes the reports of a finished run, marks the run as the latest, updates the baseline if requested, and
 * deletes old runs.
 */
export async function saveAndReportRun(
  { result: scored, measured, run, exit, failure, hasBailed }: RunOutcome,
  { reporter, json, updateBaseline: baselineName, baseline, config, keep, open }: SaveRunOptions,
  terminal: Terminal,
  log: (line: string) => void = terminal.log,
): Promise<void> {
  // The run's error is printed first, because writing the reports may fail for the same reason.
  if (failure) terminal.fail(failure);
  terminal.exitCode = exit;
  const result = baseline ? attachBaselineValues(scored, baseline) : scored;
  const names = addHtmlReporterIfOpening(selectReporters(reporter, config, terminal.env), open).filter(
    (name) => name !== 'terminal' || !failure || addsToError(result),
  );
  const allReporters = [...new Set(['json' as const, ...names])];
  const reports = await writeReports(
    buildRunReport(result, measured),
    allReporters,
    run.folder,
    terminal,
    json,
  );
  if (json) terminal.print(JSON.stringify(result));
  if (reports.unwritten) {
    // Without result.json the run counts as killed, so `flatline report` can still score it later.
    releaseRunFolder(run);
    warnIfReportUnwritten(reports, terminal);
  } else {
    markRunFinished(run);
  }
  if (baselineName !== undefined && hasBailed)
    log('the baseline was not updated, because --bail met a failure');
  else if (baselineName !== undefined)
    saveBaseline(baselineName, resultToComparisonSide(result, result.id, 'run', measured), log);
  if (reports.unwritten) return;
  // Do not delete old runs that may still be needed. Other shards may be waiting to be merged, and a project
  // may replay the trace of an earlier run.
  const needsRuns = result.shard !== undefined || JSON.stringify(config?.projects ?? []).includes('runs/');
  if (!needsRuns) pruneOldRuns(run, keep ?? config?.keep ?? DEFAULT_RUNS_TO_KEEP, log);
  const html = reports.paths.filter(isHtml);
  if (html.length > 0) printReportPaths(html, open, terminal, log);
  else log(`saved in ${shortenPath(run.folder)}`);
  if (reports.failure) throw reports.failure;
}

/** Whether the terminal report of a run that ended with an error says more than the error. */
function addsToError({ scenarios, failures }: Result): boolean {
  return failures !== undefined || scenarios.some(({ invalid }) => invalid.length === 0);
}

/** Adds the HTML reporter if `--open` is set, even if the user selected only other reporters. */
export function addHtmlReporterIfOpening(
  names: readonly ReporterName[],
  open: true | undefined,
): readonly ReporterName[] {
  return open && !names.includes('html') ? [...names, 'html'] : names;
}

/**
 * Prints the paths of the written files, with the HTML reports last. With `--open`, opens the first HTML
 * report.
 */
export function printReportPaths(
  paths: readonly string[],
  open: true | undefined,
  terminal: Terminal,
  log: (line: string) => void = terminal.log,
): void {
  const html = paths.filter(isHtml);
  for (const path of paths) if (!html.includes(path)) log(shortenPath(path));
  for (const path of html) log(`report: ${escapeToSingleLine(shortenPath(path))}`);
  if (open && html[0] !== undefined) openInBrowser(resolve(html[0]), terminal);
}

const isHtml = (path: string): boolean => path.endsWith('.html');

/** Returns the path relative to the working directory, or unchanged if it is not inside that directory. */
function shortenPath(path: string): string {
  const short = relative('.', path);
  return short === '' || short.startsWith('..') ? path : short;
}

const MAX_LISTED_RUN_IDS = 3;

function pruneOldRuns(run: RunFolder, keep: RunRetention, log: (line: string) => void): void {
  const removed = removeOldRuns(run, keep);
  if (removed.length === 0) return;
  const more = removed.length - MAX_LISTED_RUN_IDS;
  const ids = [...removed.slice(0, MAX_LISTED_RUN_IDS), ...(more > 0 ? [`${more} more`] : [])].join(', ');
  log(`deleted old runs: ${ids}; use --keep or --name to keep more`);
}

/**
 * Runs the reporters, writes their files, and prints their terminal output unless `quiet` is set. In GitHub
 * Actions, also appends to the job summary.
 */
export async function writeReports(
  report: Report,
  names: readonly (ReporterName | Reporter)[],
  folder: string,
  terminal: Terminal,
  quiet = false,
): Promise<SavedReports> {
  const { GITHUB_STEP_SUMMARY } = terminal.env;
  const saved = await saveReports(report, await loadReporters(names), folder, renderOptions(terminal));
  if (!quiet) saved.printed.forEach(terminal.print);
  if (GITHUB_STEP_SUMMARY && saved.summaries.length > 0) {
    try {
      appendJobSummary(GITHUB_STEP_SUMMARY, saved.summaries.map((summary) => `${summary}\n`).join(''));
    } catch (error) {
      if (!(error instanceof FlatlineError)) throw error;
      warnIfReportUnwritten({ unwritten: error }, terminal);
    }
  }
  return saved;
}

/**
 * Warns if a report file could not be written. This is not an error, because the result has already been
 * printed.
 */
export function warnIfReportUnwritten(
  { unwritten }: Pick<SavedReports, 'unwritten'>,
  terminal: Terminal,
): void {
  if (!unwritten) return;
  const { message, where = '', fix } = unwritten;
  terminal.warn({ message, where: fix === undefined ? where : `${where}\n  fix: ${fix}` });
}

/** The size limit of the job summary file in GitHub Actions, which all commands of a step share. */
const MAX_STEP_SUMMARY_BYTES = 1_048_576;

function renderOptions({ stdout: { isTTY, columns }, env, verbose, quiet }: Terminal): RenderOptions {
  const { CI, FORCE_COLOR, NO_COLOR, GITHUB_WORKSPACE, GITHUB_STEP_SUMMARY } = env;
  const isColorForced = FORCE_COLOR !== undefined && FORCE_COLOR !== '0';
  return {
    color: isColorForced || (isTTY === true && !NO_COLOR && !CI),
    width: (isTTY && columns) || Number.POSITIVE_INFINITY,
    interactive: isTTY === true && !CI,
    verbose,
    quiet,
    ...(GITHUB_STEP_SUMMARY && {
      summaryRoom: MAX_STEP_SUMMARY_BYTES - 1 - fileSizeBytes(GITHUB_STEP_SUMMARY),
    }),
    ...(GITHUB_WORKSPACE && { pathOf: (file: string) => relative(GITHUB_WORKSPACE, resolve(file)) }),
  };
}

/**
 * Reads the default baseline, whose values the report shows next to the checks. With `--update-baseline`,
 * returns undefined and only checks that the baseline can be updated. Call this before the run, so that a
 * problem with the baseline does not waste a long run.
 * @param update The value of `--update-baseline`.
 */
export function loadBaselineBeforeRun(
  update: string | true | undefined,
  shard?: Shard | undefined,
): Baseline | undefined {
  if (update === undefined) return readDefaultBaseline();
  if (shard)
    throw new FlatlineError('conflicting-options', 'a shard cannot be a baseline', {
      where: 'flag --update-baseline',
      fix: `update the baseline when you merge the shards: ${flatlineCommandPrefix()} merge <directory…> --update-baseline`,
    });
  rejectNonBaselineOverwrite(resolveBaselinePath(update));
  return undefined;
}

export function saveBaseline(
  name: string | true,
  side: ComparisonSide,
  log: (line: string) => void,
  removed: readonly string[] = [],
): void {
  const file = resolveBaselinePath(name);
  const isNew = !existsSync(file);
  const { figures, changed, outdated, unread } = updateBaseline(file, side, removed);
  if (unread !== undefined) log(`${file}: replaced a file that could not be read: ${unread}`);
  log(isNew ? `${file}: created with ${figures} values` : `${file}: ${changed} of ${figures} values changed`);
  if (removed.length > 0)
    log(`${file}: dropped ${formatTruncatedList(removed)}, which ${side.name} did not run`);
  if (outdated)
    log(
      `${file}: dropped ${formatTruncatedList(outdated)}, which another version of flatline measured differently`,
    );
}

/**
 * Prints each distinct warning once, with the first few places where it occurs. Many projects can cause the
 * same warning.
 */
export function printDistinctWarnings(
  terminal: Terminal,
  warnings: readonly { readonly message: string; readonly where: string }[],
): void {
  const byMessage = [...Map.groupBy(warnings, ({ message }) => message)];
  for (const [message, occurrences] of byMessage.slice(0, MAX_LISTED_PROBLEMS))
    terminal.warn({
      message,
      where: formatTruncatedList(
        [...new Set(occurrences.map(({ where }) => escapeToSingleLine(where)))],
        MAX_LISTED_PLACES,
      ),
    });
  for (const line of formatOmittedCount(byMessage.length, 'warning'))
    terminal.log(`${line}; flatline validate lists them all`);
}

const MAX_LISTED_PLACES = 3;
