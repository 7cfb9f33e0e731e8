/** `run()` of the public API. */
import * as z from 'zod';
import type { Reporter } from '../../../reports/define.ts';
import { findReporters, type ReporterName, type RunEvent } from '../../../reports/index.ts';
import { runReport } from '../../../reports/sections/index.ts';
import type { Ms } from '../../base/model.ts';
import type { Policy, Result } from '../../base/result.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { moduleSource } from '../../base/util/source-file.ts';
import { type DetectorInput, parseDetectors, wantedSystems } from '../../judge/candidates/index.ts';
import { thresholdsSchema } from '../../judge/scoring/index.ts';
import { runPlanned } from '../../run/run.ts';
import {
  describeLengthenedCrashes,
  type ScenarioInput,
  settingsWarningsOf,
} from '../../run/scenario/index.ts';
import { checkRunName, finishRun } from '../../trace/run-folder.ts';
import { planRun } from '../config/index.ts';
import { policy, runOptions } from '../config/run-options.ts';
import { any, readOptions } from './options.ts';
import { eventProgress } from './progress.ts';
import { saveReports } from './reports.ts';
import { labelsFor, RunResult } from './result.ts';
import { removeFolder, temporaryFolder } from './temporary.ts';
import { withWorkers } from './workers.ts';

export interface RunOptions {
  /** One scenario or several: names of built-in ones, paths, or what `defineScenario()` returns. */
  readonly scenario?: string | ScenarioInput | readonly (string | ScenarioInput)[] | undefined;
  /** All scenarios of a suite, such as `'demo'`. */
  readonly suite?: string | undefined;
  /** Detectors to compare (default: those of the scenario). */
  readonly detectors?: readonly DetectorInput[] | undefined;
  /** Heartbeat patterns to compare, such as `'swim'` or `'./my-pattern.ts'` (default: as the scenario says). */
  readonly patterns?: readonly string[] | undefined;
  /**
   * The heartbeat interval, or several to compare under the same faults: `'50ms|100ms|1s'`, or a list of times (default: as the
   * scenario says).
   */
  readonly interval?: string | Ms | readonly (string | Ms)[] | undefined;
  /**
   * False positives per link that the best configuration may have, such as `'10/h'` or `'1/d'`. It is not a check (default: the threshold on
   * `false_positive_rate`, or 1/h).
   */
  readonly budget?: string | undefined;
  /**
   * Real systems to start and compare, such as `'redis-sentinel'` or `'redis-sentinel:down-after-milliseconds=5000'`, instead of
   * processes of flatline.
   */
  readonly system?: string | readonly string[] | undefined;
  /** With `system`: the path of a file with its settings (default: default values). */
  readonly settings?: string | undefined;
  /** With `settings`: run although lines that resemble settings could not be read (default: false). */
  readonly ignoreUnread?: boolean | undefined;
  /** With `settings`: run with the default values if none can be read from the file (default: false). */
  readonly useDefaults?: boolean | undefined;
  /**
   * With `system`: how long clients wait for an answer, one client for each. The first one has the figures and thresholds (default: 500 ms, and that of
   * the usual client of the product).
   */
  readonly patience?: readonly (string | Ms)[] | undefined;
  /** With `system` and `out`: keep the logs of all members (default: only those of trials in which something went wrong). */
  readonly keepLogs?: boolean | undefined;
  /**
   * A recording: links delay and lose what they did in it, around its longest silence. Or regions that the nodes take in turn, such as
   * `'azure:eastus,westeurope'` or `'my-sites.csv:berlin,paris'`.
   */
  readonly network?: string | undefined;
  /** Run in virtual time instead of with real processes (default: false). With a time such as `'10h'`, run trials for that long. */
  readonly simulate?: boolean | string | Ms | undefined;
  /** Run trials of each scenario for this long, without their warm-up. */
  readonly observe?: string | Ms | undefined;
  /** Repeat each scenario this often (default: as the scenario says). */
  readonly trials?: number | undefined;
  /** Seed of all random numbers (default: as the scenario says). */
  readonly seed?: number | undefined;
  /** Trials that run at the same time (default: as many as fit). */
  readonly jobs?: number | undefined;
  /** Redis or Valkey server at whose workers trials are simulated, such as `'redis://queue:6379'` (default: threads of this process). */
  readonly workers?: string | undefined;
  /** Thresholds in addition to those of the scenarios. */
  readonly thresholds?: ScenarioInput['thresholds'] | undefined;
  /** Whether `passed` accepts inconclusive checks: `'pass'`, `'warn'` or `'fail'` (default: `'fail'`, which does not). */
  readonly inconclusive?: Policy | undefined;
  /** Folder for the new run, with its reports and recorded heartbeats (default: nothing is written). */
  readonly out?: string | undefined;
  /** Name of the new run in `out` (default: an id made of its time). */
  readonly name?: string | undefined;
  /** What to write into `out`: names, paths, or what `defineReporter()` returns (default: html, csv and markdown). */
  readonly reporters?: readonly (ReporterName | Reporter<Result>)[] | undefined;
  /** Called when the run starts, when trials end, and when scoring starts. Live trials also report their start. */
  readonly onProgress?: ((event: RunEvent) => void) | undefined;
  /** Called with a line before something takes time, such as the installation of Toxiproxy. */
  readonly log?: ((line: string) => void) | undefined;
  /** Stops the run when aborted. The promise rejects, and no process is left. */
  readonly signal?: AbortSignal | undefined;
}

const accepted = Object.fromEntries(Object.entries(runOptions).map(([name, { code }]) => [name, code])) as {
  [Name in keyof typeof runOptions]: (typeof runOptions)[Name]['code'];
};

/** A test compares its type with `RunOptions`. */
export const optionsSchema = z
  .strictObject({
    scenario: any,
    ...accepted,
    thresholds: thresholdsSchema,
    inconclusive: policy,
    out: z.string().min(1),
    name: z.string(),
    reporters: z.array(any),
    onProgress: any,
    log: any,
    signal: any,
  })
  .partial();

export async function run(options: RunOptions): Promise<RunResult> {
  const read = readOptions('run()', optionsSchema, options);
  const { simulate, thresholds, inconclusive = 'fail', out, name } = read;
  const { scenario = [], reporters = ['html', 'csv', 'markdown'], onProgress, log, signal } = options;
  if (typeof simulate === 'number' && read.observe !== undefined)
    throw new FlatlineError('conflicting-options', 'the observation time is set twice', {
      where: 'run(), simulate and observe',
      fix: 'remove `observe`, or pass `simulate: true`',
    });
  signal?.throwIfAborted();
  if (out !== undefined && name !== undefined) checkRunName(name, out);
  const found = await findReporters(['json', ...(out === undefined ? [] : reporters)]);
  const detectors = read.detectors && parseDetectors(read.detectors, process.cwd(), 'run(), detectors');
  const source = moduleSource('run()', options, 'invalid-value');
  const selected = await planRun(undefined, {
    ...read,
    named: Array.isArray(scenario) ? scenario : [scenario],
    detectors,
    systems: wantedSystems({ written: read.system, settings: read.settings, where: 'run()' }),
    cluster: simulate ? 'simulated' : 'live',
    observe: typeof simulate === 'number' ? simulate : read.observe,
    imposed: thresholds && [{ thresholds, source, at: [] }],
  });

  for (const warning of settingsWarningsOf(selected.scenarios)) log?.(warning);
  const lengthened = describeLengthenedCrashes(selected.scenarios);
  if (lengthened !== undefined) log?.(lengthened);

  // an error in `onProgress` ends the run, like any other error of the caller
  const failing = new AbortController();
  const stop = AbortSignal.any([failing.signal, ...(signal ? [signal] : [])]);
  const emit = (event: RunEvent): void => {
    try {
      onProgress?.(event);
    } catch (error) {
      failing.abort(error);
    }
  };
  const folder = out ?? temporaryFolder();
  try {
    const say = log ?? (() => undefined);
    const outcome = await withWorkers(
      { address: read.workers, where: 'run(), workers', scenarios: selected.scenarios, stop, say },
      (workers) =>
        runPlanned({
          ...{
            ...selected,
            workers,
            inconclusive,
            keepLogs: read.keepLogs,
            out: folder,
            name,
            stop,
            unsaved: out === undefined,
          },
          progress: { ...eventProgress(emit), ...(log && { log }) },
        }),
    );
    const { result, measured, run: saved, failure } = outcome;
    const reports =
      out === undefined ? undefined : await saveReports(runReport(result, measured), found, saved.folder);
    if (reports?.unwritten) throw reports.unwritten;
    if (reports) finishRun(saved);
    stop.throwIfAborted();
    const problem = failure ?? reports?.failure;
    if (problem) throw problem;
    const labels = await labelsFor(selected.scenarios, read.detectors ?? [], detectors);
    // the folder in this command is gone
    const { report: _, ...unsaved } = result;
    return out === undefined
      ? new RunResult(unsaved, labels, undefined, measured)
      : new RunResult(result, labels, saved.folder, measured);
  } finally {
    if (out === undefined) removeFolder(folder);
  }
}
