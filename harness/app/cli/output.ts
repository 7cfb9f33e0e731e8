/** What commands do with a result: write and print its reports, save it, and update the baseline. */
import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { RenderOptions, Reporter } from '../../../reports/define.ts';
import { findReporters, type ReporterName } from '../../../reports/index.ts';
import type { Report } from '../../../reports/model.ts';
import { runReport } from '../../../reports/sections/run.ts';
import type { Shard } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { oneLine } from '../../base/util/escape.ts';
import { appendText, sizeOf } from '../../base/util/files.ts';
import { commandLine } from '../../base/util/host.ts';
import { MOST_PROBLEMS, moreThanShown, someOf } from '../../base/util/text.ts';
import {
  type Baseline,
  baselineFile,
  defaultBaseline,
  rejectOverwrite,
  updateBaseline,
  withBaseline,
} from '../../judge/compare/baseline.ts';
import { type Side, sideOf } from '../../judge/compare/result.ts';
import type { RunOutcome } from '../../run/request.ts';
import { DEFAULT_KEEP, finishRun, type Keep, type RunFolder, removeOldRuns } from '../../trace/run-folder.ts';
import { type SavedReports, saveReports } from '../api/reports.ts';
import type { Config } from '../config/config.ts';
import { openInBrowser } from './browser.ts';
import { selectReporters } from './options.ts';
import type { Terminal } from './terminal.ts';

export interface OutputOptions {
  readonly reporter?: readonly ReporterName[] | undefined;
  readonly json?: true | undefined;
  /** The file to save to; true for the default one. */
  readonly updateBaseline?: string | true | undefined;
  /** What the report compares checks with. */
  readonly baseline?: Baseline | undefined;
  readonly config?: Config | undefined;
  readonly keep?: Keep | undefined;
  /** Open the HTML report in the browser. */
  readonly open?: true | undefined;
}

/** Writes everything a finished run leaves, and makes it the latest one. */
export async function saveRun(
  { result: scored, measured, run, exit, failure }: RunOutcome,
  { reporter, json, updateBaseline: baselineName, baseline, config, keep, open }: OutputOptions,
  terminal: Terminal,
  log: (line: string) => void = terminal.log,
): Promise<void> {
  // print errors first: writing reports may fail for the same reason
  if (failure) terminal.fail(failure);
  terminal.exitCode = exit;
  const result = baseline ? withBaseline(scored, baseline) : scored;
  const names = withHtml(selectReporters(reporter, config, terminal.env), open).filter(
    // the error has said all there is to say
    (one) => one !== 'terminal' || !failure || result.scenarios.some(({ invalid }) => invalid.length === 0),
  );
  const all = [...new Set(['json' as const, ...names])];
  const reports = await writeReports(runReport(result, measured), all, run.folder, terminal, json);
  if (json) terminal.print(JSON.stringify(result));
  if (reports.unwritten) {
    // without its result, the run counts as killed, and `report` can write it later
    warnOfUnwritten(reports, terminal);
    return;
  }
  finishRun(run);
  if (baselineName !== undefined) saveBaseline(baselineName, sideOf(result, result.id, 'run'), log);
  // shards must stay until they are merged, and projects may replay the traces of earlier runs
  const needsRuns = result.shard !== undefined || JSON.stringify(config?.projects ?? []).includes('runs/');
  if (!needsRuns) tidyRuns(run, keep ?? config?.keep ?? DEFAULT_KEEP, log);
  const html = reports.paths.filter(isHtml);
  if (html.length > 0) showFiles(html, open, terminal, log);
  else log(`saved in ${shortPath(run.folder)}`);
  if (reports.failure) throw reports.failure;
}

/** `--open` needs an HTML report, even if the configuration has others. */
export function withHtml(names: readonly ReporterName[], open: true | undefined): readonly ReporterName[] {
  return open && !names.includes('html') ? [...names, 'html'] : names;
}

/** Prints the paths of written files. The last one is the HTML report, which `--open` opens. */
export function showFiles(
  paths: readonly string[],
  open: true | undefined,
  terminal: Terminal,
  log: (line: string) => void = terminal.log,
): void {
  const html = paths.filter(isHtml);
  for (const path of paths) if (!html.includes(path)) log(shortPath(path));
  for (const path of html) log(`report: ${oneLine(shortPath(path))}`);
  if (open && html[0] !== undefined) openInBrowser(resolve(html[0]), terminal);
}

const isHtml = (path: string): boolean => path.endsWith('.html');

/** Relative to the working directory, if it is there. */
function shortPath(path: string): string {
  const short = relative('.', path);
  return short === '' || short.startsWith('..') ? path : short;
}

const MOST_IDS = 3;

function tidyRuns(run: RunFolder, keep: Keep, log: (line: string) => void): void {
  const removed = removeOldRuns(run, keep);
  if (removed.length === 0) return;
  const more = removed.length - MOST_IDS;
  const ids = [...removed.slice(0, MOST_IDS), ...(more > 0 ? [`${more} more`] : [])].join(', ');
  log(`deleted old runs: ${ids}; use --keep or --name to keep more`);
}

/** Writes the files of reports, and prints what reporters return for that. */
export async function writeReports(
  report: Report,
  names: readonly (ReporterName | Reporter)[],
  folder: string,
  terminal: Terminal,
  quiet = false,
): Promise<SavedReports> {
  const { GITHUB_STEP_SUMMARY } = terminal.env;
  const saved = await saveReports(report, await findReporters(names), folder, renderOptions(terminal));
  if (!quiet) saved.printed.forEach(terminal.print);
  if (GITHUB_STEP_SUMMARY && saved.summaries.length > 0) {
    try {
      appendText(GITHUB_STEP_SUMMARY, saved.summaries.map((summary) => `${summary}\n`).join(''));
    } catch (error) {
      if (!(error instanceof FlatlineError)) throw error;
      warnOfUnwritten({ unwritten: error }, terminal);
    }
  }
  return saved;
}

/** The answer was printed, and needs no file. */
export function warnOfUnwritten({ unwritten }: Pick<SavedReports, 'unwritten'>, terminal: Terminal): void {
  if (!unwritten) return;
  const { message, where = '', fix } = unwritten;
  terminal.warn({ message, where: fix === undefined ? where : `${where}\n  fix: ${fix}` });
}

/** Of the file that all commands of a step write into. */
const SUMMARY_LIMIT = 1_048_576;

function renderOptions({ stdout: { isTTY, columns }, env, verbose }: Terminal): RenderOptions {
  const { CI, FORCE_COLOR, NO_COLOR, GITHUB_WORKSPACE, GITHUB_STEP_SUMMARY } = env;
  const forced = FORCE_COLOR !== undefined && FORCE_COLOR !== '0';
  return {
    color: forced || (isTTY === true && !NO_COLOR && !CI),
    width: (isTTY && columns) || Number.POSITIVE_INFINITY,
    verbose,
    ...(GITHUB_STEP_SUMMARY && { summaryRoom: SUMMARY_LIMIT - 1 - sizeOf(GITHUB_STEP_SUMMARY) }),
    ...(GITHUB_WORKSPACE && { pathOf: (file: string) => relative(GITHUB_WORKSPACE, resolve(file)) }),
  };
}

/**
 * The baseline to show beside checks. Throws before a run starts if it cannot be read, or could not be updated.
 * @param update the value of `--update-baseline`
 */
export function openBaseline(
  update: string | true | undefined,
  shard?: Shard | undefined,
): Baseline | undefined {
  if (update === undefined) return defaultBaseline();
  if (shard)
    throw new FlatlineError('conflicting-options', 'a shard cannot be a baseline', {
      where: 'flag --update-baseline',
      fix: `update the baseline when you merge the shards: ${commandLine()} merge <directory…> --update-baseline`,
    });
  rejectOverwrite(baselineFile(update));
  return undefined;
}

export function saveBaseline(name: string | true, side: Side, log: (line: string) => void): void {
  const file = baselineFile(name);
  const isNew = !existsSync(file);
  const { figures, changed, unread } = updateBaseline(file, side);
  if (unread !== undefined) log(`${file}: replaced a file that could not be read: ${unread}`);
  log(isNew ? `${file}: created with ${figures} values` : `${file}: ${changed} of ${figures} values changed`);
}

/** Prints each message once, with its first places: many projects can have the same one. */
export function warnOnce(
  terminal: Terminal,
  warnings: readonly { readonly message: string; readonly where: string }[],
): void {
  const alike = [...Map.groupBy(warnings, ({ message }) => message)];
  for (const [message, all] of alike.slice(0, MOST_PROBLEMS))
    terminal.warn({
      message,
      where: someOf([...new Set(all.map(({ where }) => oneLine(where)))], MOST_PLACES),
    });
  for (const line of moreThanShown(alike.length, 'warning'))
    terminal.log(`${line}; flatline validate lists them all`);
}

const MOST_PLACES = 3;
