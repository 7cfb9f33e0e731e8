import { isAbsolute } from 'node:path';
import type { RenderOptions } from '../../../reports/define.ts';
import type { LoadedReporter } from '../../../reports/index.ts';
import type { Report } from '../../../reports/model.ts';
import { OVERHEAD_CSV_FILE, OVERHEAD_JSON_FILE } from '../../base/measured.ts';
import { messageWithSourceLocation } from '../../base/util/error-place.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { writeFilesAtomically } from '../../base/util/files.ts';
import { assertHeapAvailable } from '../../base/util/memory.ts';
import { addReportsToManifest, isReservedRunFile } from '../../trace/run-folder.ts';

export interface SavedReports {
  readonly paths: readonly string[];
  /** The text that reporters returned for standard output. */
  readonly printed: readonly string[];
  /** The text that reporters returned for the summary of a CI job. */
  readonly summaries: readonly string[];
  /**
   * The error of the first custom reporter that failed. The other reporters have still written their files.
   */
  readonly failure: FlatlineError | undefined;
  /**
   * The error for the first file that could not be written, if any. No further files were written after it,
   * but `printed` and `summaries` are complete.
   */
  readonly unwritten: FlatlineError | undefined;
}

/** Renders the report with every reporter, and writes their files to a directory. */
export async function saveReports(
  report: Report,
  reporters: readonly LoadedReporter[],
  folder: string,
  options: RenderOptions = { color: false, width: Number.POSITIVE_INFINITY },
): Promise<SavedReports> {
  const paths: string[] = [];
  const printed: string[] = [];
  const summaries: string[] = [];
  let failure: FlatlineError | undefined;
  let unwritten: FlatlineError | undefined;
  const write = (files: Readonly<Record<string, string | Uint8Array>>): void => {
    try {
      if (!unwritten) paths.push(...writeFilesAtomically(folder, files));
    } catch (error) {
      if (!(error instanceof FlatlineError)) throw error;
      unwritten = error;
    }
  };
  // If a custom reporter writes overhead.json or overhead.csv, the built-in reporters must not overwrite that
  // file.
  const customFileNames: string[] = [];
  for (const { render, own } of reporters) {
    assertHeapAvailable();
    try {
      const returned = await render(report, options);
      if (own !== undefined) rejectInvalidOutput(returned, own);
      const { stdout, summary, ...files } = returned;
      if (own !== undefined) customFileNames.push(...Object.keys(files));
      const isTaken = (name: string): boolean =>
        own === undefined &&
        [OVERHEAD_JSON_FILE, OVERHEAD_CSV_FILE].includes(name) &&
        customFileNames.includes(name);
      write(Object.fromEntries(Object.entries(files).filter(([name]) => !isTaken(name))));
      if (stdout) printed.push(stdout);
      if (summary !== undefined) summaries.push(summary);
    } catch (error) {
      if (own === undefined || (error instanceof FlatlineError && error.code !== 'reporter-failed'))
        throw error;
      failure ??=
        error instanceof FlatlineError
          ? error
          : new FlatlineError('reporter-failed', `the reporter threw: ${messageWithSourceLocation(error)}`, {
              where: own,
              fix: 'the run is saved, so fix the reporter and then run flatline report',
            });
    }
  }
  if (!unwritten) addReportsToManifest(folder, paths);
  return { paths, printed, summaries, failure, unwritten };
}

function rejectInvalidOutput(returned: unknown, where: string): void {
  const problem = findOutputProblem(returned);
  if (problem === undefined) return;
  const fix = "return an object that maps file names to text, such as { 'slack.json': JSON.stringify(…) }";
  throw new FlatlineError('reporter-failed', problem, { where, fix });
}

function findOutputProblem(returned: unknown): string | undefined {
  if (typeof returned !== 'object' || returned === null) return 'the reporter returned no files';
  for (const [name, text] of Object.entries(returned)) {
    if (typeof text !== 'string') return `the reporter returned no text for ${name}`;
    if (isReservedRunFile(name)) return `a reporter cannot write ${name}, because flatline uses that file`;
    if (isAbsolute(name) || name.split(/[\\/]/).includes('..'))
      return `a reporter cannot write outside the run directory: ${name}`;
  }
  return undefined;
}
