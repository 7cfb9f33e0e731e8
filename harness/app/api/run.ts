/** Implements `run()` of the public API. */

import * as z from 'zod';
import type { Reporter } from '../../../reports/define.ts';
import { loadReporters, type ReporterName } from '../../../reports/index.ts';
import type { RunEvent } from '../../../reports/jsonl.ts';
import { buildRunReport } from '../../../reports/sections/run.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { InconclusivePolicy } from '../../base/result/checks.ts';
import type { Result } from '../../base/result.ts';
import { containCall } from '../../base/side-effects/contain.ts';
import { asHostCallback } from '../../base/side-effects/owner.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { restrictLoadingTo, withLoadingScope } from '../../base/util/loading/loading-scope.ts';
import { createModuleSource } from '../../base/util/source-file.ts';
import { createTemporaryFolder, removeTemporaryFolder } from '../../base/util/temporary.ts';
import { intervalJitterSchema } from '../../base/util/unit-schemas.ts';
import { type DetectorInput, parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { withReplanning } from '../../candidates/observers/replan.ts';
import { normalizeRequestedSystems } from '../../candidates/programs/real-systems.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { findUndecidableChecks } from '../../judge/scoring/checks/sample-size.ts';
import { thresholdsSchema } from '../../judge/scoring/checks/thresholds.ts';
import { omitShrunkFile } from '../../run/chaos/shrunk.ts';
import { omitFailureFiles } from '../../run/failures/distinct.ts';
import { withSharedChildren } from '../../run/programs/virtual/child-reserve.ts';
import { runPlanned } from '../../run/run.ts';
import { describeLengthenedTimes } from '../../run/scenario/at-interval.ts';
import { formatScenarioFromFlags } from '../../run/scenario/from-flags/file.ts';
import { collectSettingsWarnings } from '../../run/scenario/load.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import { checkRunName, markRunFinished, type RunFolder, releaseRunFolder } from '../../trace/run-folder.ts';
import { fitPlannedRun } from '../config/fit.ts';
import {
  DEFAULT_INCONCLUSIVE_POLICY,
  inconclusivePolicySchema,
  runOptionDefinitions,
} from '../config/run-options.ts';
import { readScenarioFlags } from '../config/scenario-flags.ts';
import { planRun } from '../config/select.ts';
import { anyValueSchema, parseApiOptions } from './options.ts';
import { createProgressEmitter } from './progress.ts';
import { saveReports } from './reports.ts';
import { RunResult, resolveRowLabels } from './result.ts';
import { resolveSystemInputs } from './system-input.ts';
import { withRemoteWorkers } from './workers.ts';

/** The options of `run()`. Most of them match a flag of `flatline run`. */
export interface RunOptions {
  /** One or more scenarios. Each is a built-in name, a path, or an object from `defineScenario()`. */
  readonly scenario?: string | ScenarioInput | readonly (string | ScenarioInput)[] | undefined;
  /**
   * Instead of a scenario: the faults to inject before the senders crash, written as for `--fault`, such as
   * `['loss:2%', 'latency:40ms']`. The heartbeat interval then defaults to 1 s.
   */
  readonly faults?: readonly string[] | undefined;
  /** Instead of a scenario: the number of senders (default: 3, or 10 with `patterns`). */
  readonly nodes?: number | undefined;
  /**
   * Instead of a scenario: `'oneshot'` loses heartbeats as UDP does, and `'stream'` retransmits them on one TCP
   * connection (default: `'oneshot'`).
   */
  readonly transport?: 'oneshot' | 'stream' | undefined;
  /** Instead of a scenario: the observer pings, and each heartbeat is a reply (default: false). */
  readonly roundTrip?: boolean | undefined;
  /** Instead of a scenario: draw each interval uniformly, up to this much shorter or longer, such as `'25%'`. */
  readonly intervalJitter?: string | undefined;
  /** Run every scenario of this suite, such as `'demo'`. */
  readonly suite?: string | undefined;
  /** Detectors to compare (default: the scenario's detectors). */
  readonly detectors?: readonly DetectorInput[] | undefined;
  /** Protocols to compare, such as `'swim'` or `'./my-pattern.ts'` (default: set by the scenario). */
  readonly patterns?: readonly string[] | undefined;
  /**
   * The heartbeat interval. To compare several intervals under the same faults, pass a list or
   * `'50ms|100ms|1s'` (default: set by the scenario).
   */
  readonly interval?: string | Ms | readonly (string | Ms)[] | undefined;
  /**
   * The false-positive budget per link, such as `'1/month'`, or `'1/day per cluster'`. With `fit`, it can
   * list several, as in `'1/h|1/day'`. It selects the best
   * configuration, and never fails the run (default: the threshold on `false_positive_rate`, or 1/h).
   */
  readonly budget?: string | undefined;
  /**
   * Tune each detector to the budget in a simulation, then rank them on other trials. Parameters that you set
   * stay fixed (default: false).
   */
  readonly fit?: boolean | undefined;
  /** With `fit`: tune for the scenarios exactly as they are, and not also for milder networks (default: false). */
  readonly steadyState?: boolean | undefined;
  /**
   * Real systems to start and compare. Each is a name such as `'redis-sentinel'`, a path, a sweep such as
   * `'etcd:election-timeout=1s|2s'`, or the imported default export of a file that calls `defineSystem()`
   * (default: flatline runs its own nodes).
   */
  readonly system?: string | System | readonly (string | System)[] | undefined;
  /** With `system`: the path of the system's settings file (default: the system's defaults). */
  readonly settings?: string | undefined;
  /**
   * With `system`: run a connection system in Linux network namespaces instead of through Toxiproxy (default:
   * false).
   */
  readonly kernelNetwork?: boolean | undefined;
  /** With `settings`: continue even if lines that look like settings could not be parsed (default: false). */
  readonly ignoreUnread?: boolean | undefined;
  /** With `settings`: use the system's defaults if the file contains no known setting (default: false). */
  readonly useDefaults?: boolean | undefined;
  /**
   * With `system`: the request timeouts to test, with one client for each. Metrics and thresholds use the
   * first timeout (default: 500 ms, plus the timeout of the system's usual client).
   */
  readonly patience?: readonly (string | Ms)[] | undefined;
  /** With `system`: the interval between the writes of each client, up to 80 ms (default: 20 ms). */
  readonly pace?: string | Ms | undefined;
  /**
   * With `system` and `out`: keep the node logs of every trial (default: only for trials that ended with an
   * error or missed a failover, not for a failed check).
   */
  readonly keepLogs?: boolean | undefined;
  /** With `system`: show the first 64 characters of each message in timelines (default: only sizes). */
  readonly keepPayloads?: boolean | undefined;
  /**
   * A trace, a round-trip time such as `'55ms'`, or a list of regions. A trace is replayed whole, with its
   * losses. With added faults, in a live run, and for protocols and programs, each trial gets a part of it.
   * With regions, such as `'azure:eastus,westeurope'` or `'my-sites.csv:berlin,paris'`, the nodes are placed
   * round-robin.
   */
  readonly network?: string | undefined;
  /**
   * Simulate the run instead of running it live. A duration such as `'10h'` also sets `observe` (default: live,
   * unless flatline supplies the server or the client of a `system`).
   */
  readonly simulate?: boolean | string | Ms | undefined;
  /**
   * Run trials until each scenario has this much scored time. The warm-up does not count. With `'auto'`, a
   * simulation lasts as long as its thresholds and the budget need.
   */
  readonly observe?: string | Ms | undefined;
  /** Number of trials per scenario (default: set by the scenario). */
  readonly trials?: number | undefined;
  /**
   * With `simulate`: start trials of a chaos search for this much real time, such as `'10m'`. The scenario's
   * `again` in the result repeats the same trials.
   */
  readonly searchFor?: string | Ms | undefined;
  /** Seed for all random numbers (default: set by the scenario). */
  readonly seed?: number | undefined;
  /** Number of trials to run in parallel (default: as many as fit on this machine). */
  readonly jobs?: number | undefined;
  /**
   * URL of the Redis or Valkey server that distributes simulated trials to workers, such as
   * `'redis://queue:6379'` (default: use local threads).
   */
  readonly workers?: string | undefined;
  /** Failures that are known, such as `frozen/recovery/client`. They only warn, and leave `passed` true. */
  readonly knownFailures?: readonly string[] | undefined;
  /** Warnings that make `passed` false, such as `retry-jitter`, or `all`. */
  readonly failOnWarnings?: readonly string[] | undefined;
  /** Thresholds to check in addition to the scenarios' own. */
  readonly thresholds?: ScenarioInput['thresholds'] | undefined;
  /**
   * How to treat an inconclusive check: `'pass'`, `'warn'` or `'fail'`. With `'fail'`, an inconclusive check
   * makes `passed` false (default: `'fail'`).
   */
  readonly inconclusive?: InconclusivePolicy | undefined;
  /** Directory in which to save the run, with its reports and traces (default: nothing is saved). */
  readonly out?: string | undefined;
  /** Name of the run in `out` (default: an ID based on the start time). */
  readonly name?: string | undefined;
  /**
   * Reporters that write to `out`. Each is a built-in name, a path, or an object from `defineReporter()`
   * (default: html, csv and markdown).
   */
  readonly reporters?: readonly (ReporterName | Reporter<Result>)[] | undefined;
  /**
   * Called when the run starts, when trials end, and when scoring starts. Also called when a live trial
   * starts.
   */
  readonly onProgress?: ((event: RunEvent) => void) | undefined;
  /** Called with a status message before a slow step, such as installing Toxiproxy. */
  readonly log?: ((line: string) => void) | undefined;
  /** Aborts the run. The promise rejects, and flatline stops every process that it started. */
  readonly signal?: AbortSignal | undefined;
}

const sharedOptionSchemas = Object.fromEntries(
  Object.entries(runOptionDefinitions).map(([name, { code }]) => [name, code]),
) as {
  [Name in keyof typeof runOptionDefinitions]: (typeof runOptionDefinitions)[Name]['code'];
};

/** Validates the options of `run()`. Exported so that a test can check its type against `RunOptions`. */
export const runOptionsSchema = z
  .strictObject({
    scenario: anyValueSchema,
    faults: z.array(z.string().min(1)).min(1),
    nodes: z.int().min(1),
    transport: z.enum(['oneshot', 'stream']),
    roundTrip: z.boolean(),
    intervalJitter: intervalJitterSchema,
    ...sharedOptionSchemas,
    thresholds: thresholdsSchema,
    inconclusive: inconclusivePolicySchema,
    out: z.string().min(1),
    name: z.string(),
    reporters: z.array(anyValueSchema),
    onProgress: anyValueSchema,
    log: anyValueSchema,
    signal: anyValueSchema,
  })
  .partial();

export function runFromOptions(options: RunOptions): Promise<RunResult> {
  const log = (line: string): void => asHostCallback(options.log)?.(line);
  const planAndReplan = (): Promise<RunResult> =>
    withReplanning((inexactLabels) => planAndRun(options, inexactLabels), log);
  return containCall(() => withLoadingScope(() => withSharedChildren(planAndReplan), log));
}

async function planAndRun(options: RunOptions, inexactLabels: readonly string[]): Promise<RunResult> {
  const parsed = parseApiOptions('run()', runOptionsSchema, options);
  const { simulate, thresholds, inconclusive = DEFAULT_INCONCLUSIVE_POLICY, out, name } = parsed;
  const { scenario = [], reporters = ['html', 'csv', 'markdown'], signal } = options;
  const log = asHostCallback(options.log);
  const onProgress = asHostCallback(options.onProgress);
  const simulatedTime = typeof simulate === 'boolean' ? undefined : simulate;
  if (simulatedTime !== undefined && parsed.observe !== undefined)
    throw new FlatlineError('conflicting-options', 'the observation time is set twice', {
      where: 'run(), simulate and observe',
      fix: 'remove `observe`, or pass `simulate: true`',
    });
  signal?.throwIfAborted();
  if (simulate) restrictLoadingTo('simulation');
  if (out !== undefined && name !== undefined) checkRunName(name, out);
  const loadedReporters = await loadReporters(['json', ...(out === undefined ? [] : reporters)]);
  const detectors =
    parsed.detectors && parseDetectorInputs(parsed.detectors, process.cwd(), 'run(), detectors');
  const systems = parsed.system === undefined ? undefined : await resolveSystemInputs([parsed.system].flat());
  const source = createModuleSource('run()', options, 'invalid-value');
  const named = Array.isArray(scenario) ? scenario : [scenario];
  const imposed = thresholds && [{ thresholds, source, at: [] }];
  const fromOptions = await readScenarioFlags(named, {
    ...parsed,
    fault: parsed.faults,
    pattern: parsed.patterns,
    detector: parsed.detectors?.filter((detector) => typeof detector === 'string'),
    system: systems?.map(({ spec }) => spec),
    simulate: simulate || undefined,
    imposed,
  });
  const selection: Parameters<typeof planRun>[1] = {
    ...parsed,
    named: fromOptions ? [fromOptions] : named,
    detectors,
    systems: normalizeRequestedSystems({
      written: systems?.map(({ spec }) => spec),
      settings: parsed.settings,
      where: 'run()',
    }),
    cluster: simulate ? 'simulated' : 'live',
    live: simulate === false,
    observe: simulatedTime ?? parsed.observe,
    imposed,
    inexactLabels,
  };
  const planned = await planRun(undefined, selection);

  const say = log ?? (() => undefined);
  for (const line of [...(fromOptions?.notices ?? []), ...(planned.notices ?? [])]) say(line);
  const selected = await fitPlannedRun(planned, { stop: signal ?? new AbortController().signal, log: say });
  for (const warning of collectSettingsWarnings(selected.scenarios)) log?.(warning);
  // The result itself names the user's own scenarios.
  const lengthened = describeLengthenedTimes(selected.scenarios.filter(({ stretch }) => !stretch));
  if (lengthened !== undefined) log?.(lengthened);
  if (log) for (const { message } of selected.scenarios.flatMap(findUndecidableChecks)) log(message);
  signal?.throwIfAborted();

  // An exception in the caller's `onProgress` aborts the run.
  const callbackFailure = new AbortController();
  const stop = AbortSignal.any([callbackFailure.signal, ...(signal ? [signal] : [])]);
  const emit = (event: RunEvent): void => {
    try {
      onProgress?.(event);
    } catch (error) {
      callbackFailure.abort(error);
    }
  };
  // A file cannot name a detector that was passed as an object.
  const canSaveScenario =
    fromOptions && out !== undefined && !detectors?.uses.some(({ definition }) => definition);
  const folder = out ?? createTemporaryFolder();
  let saved: RunFolder | undefined;
  try {
    const outcome = await withRemoteWorkers(
      { address: parsed.workers, where: 'run(), workers', scenarios: selected.scenarios, stop, say },
      (workers) =>
        runPlanned({
          ...selected,
          scenarioText: canSaveScenario
            ? formatScenarioFromFlags(fromOptions, selection, Boolean(simulate))
            : undefined,
          workers,
          inconclusive,
          reporters: out === undefined ? [] : reporters,
          keepLogs: parsed.keepLogs,
          keepPayloads: parsed.keepPayloads,
          out: folder,
          name,
          stop,
          unsaved: out === undefined,
          progress: { ...createProgressEmitter(emit), ...(log && { log }) },
        }),
    );
    saved = outcome.run;
    const { result, measured, failure } = outcome;
    for (const summary of outcome.searchSummaries ?? []) say(summary);
    const reports =
      out === undefined
        ? undefined
        : await saveReports(buildRunReport(result, measured), loadedReporters, saved.folder);
    if (reports?.unwritten) throw reports.unwritten;
    if (reports) markRunFinished(saved);
    stop.throwIfAborted();
    const problem = failure ?? reports?.failure;
    if (problem) throw problem;
    const labels = await resolveRowLabels(selected.scenarios, parsed.detectors ?? [], detectors, systems);
    // Without `out`, the run's directory is deleted. Drop the result's `report` key, which holds a `flatline
    // report` command for that directory.
    const { report: _, shrunk, failures, ...rest } = result;
    const unsaved = {
      ...rest,
      ...(shrunk && { shrunk: shrunk.map(omitShrunkFile) }),
      ...(failures && { failures: failures.map((found) => omitFailureFiles(found, result)) }),
    };
    return out === undefined
      ? new RunResult(unsaved, labels, undefined, measured)
      : new RunResult(result, labels, saved.folder, measured);
  } finally {
    if (saved) releaseRunFolder(saved);
    if (out === undefined) removeTemporaryFolder(folder);
  }
}
