/**
 * Merges shards, or runs of different scenarios, into one run: joins their traces and scores them together.
 */

import { existsSync, rmSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { EarlyStop, PlannedScenario, SkippedRow } from '../base/model/planned-scenario.ts';
import { getReportedOrigin, type ScenarioIdentity } from '../base/model/scenario-identity.ts';
import type { TrialPlan } from '../base/model/trial-plan.ts';
import type { Result, ScenarioResult } from '../base/result.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { asDiskFullError, FlatlineError } from '../base/util/errors.ts';
import { formatRateExact } from '../base/util/rate.ts';
import { nounForCount } from '../base/util/text.ts';
import type { ScoredScenario } from '../judge/scoring/aggregation/pool.ts';
import { createEarlyStopCheck } from '../judge/scoring/checks/early-stop.ts';
import type { TwinOutcome } from '../judge/scoring/checks/twin.ts';
import { requestCurvesIfNeeded } from '../judge/scoring/curves/request.ts';
import { ScenarioScorer } from '../judge/scoring/score.ts';
import {
  addSkippedScenario,
  createRunFolder,
  hashCandidates,
  type RunManifest,
  releaseRunFolder,
  type ScenarioManifest,
  writeManifest,
} from '../trace/run-folder.ts';
import { ScenarioTraceReader, ScenarioTraceWriter, scenarioTracePath } from '../trace/run-traces.ts';
import type { RecordedTrial } from '../trace/trace.ts';
import { buildResult } from './build-result.ts';
import { mergeShrunkFailures } from './chaos/shrunk.ts';
import { runTrialsInRounds } from './cluster/trials.ts';
import { concludeTrials, type KnownCauseJudge } from './conclude.ts';
import { decideExitCode, findRunError } from './exit-code.ts';
import { mergeFailures, repeatsShrunkFailure } from './failures/merge-failures.ts';
import { mergeKnownCauses } from './failures/merge-known-causes.ts';
import { listEntriesOfScenario } from './known-failures.ts';
import { measureOverhead } from './measure-overhead.ts';
import { WITH_OLD_OBSERVERS } from './old-observers.ts';
import { findRunsToMerge, loadRecordedScenarios, NO_RESULT_MESSAGE, type RunToMerge } from './recover.ts';
import type { RunOutcome } from './request.ts';
import { formatIntervals } from './scenario/interval-option.ts';
import { scoreRun } from './score-run.ts';
import { findSkippedRows, isSkippedByAll, omitSkippedRows } from './skipped-rows.ts';

interface MergeRequest {
  /** The directories of the runs to merge, or directories that contain them. */
  readonly folders: readonly string[];
  /** The parent directory in which the merged run gets its own directory. */
  readonly out: string;
  /** The name of the merged run's directory (default: a generated ID). */
  readonly name?: string | undefined;
  /** The names of the reporters, which decide whether trade-off curves are measured (default: none). */
  readonly reporters?: readonly unknown[];
  readonly stop: AbortSignal;
  say(line: string): void;
}

/** Runs that share scenarios, such as the shards of one run, in order. */
type RunGroup = readonly [RunToMerge, ...RunToMerge[]];

/** A scenario of the merged run, with the traces that hold its trials. */
interface MergedScenario {
  readonly manifest: ScenarioManifest;
  readonly planned: PlannedScenario;
  readonly traces: readonly string[];
  /** The scenario's result in each run that has a trace of it. Undefined for a run that was killed. */
  readonly partResults: readonly (ScenarioResult | undefined)[];
  readonly knownFailures: readonly string[];
}

/** Merging would drop the scenarios that one part did not run, and with them the failures of the others. */
function rejectBailedPart({ folder, manifest }: RunToMerge): void {
  const notRun = manifest.skipped?.find((scenario) => scenario.notRun);
  if (notRun)
    throw new FlatlineError('invalid-value', `cannot merge an incomplete run: ${notRun.reason}`, {
      where: folder,
      fix: 'fix that failure, or repeat the run without --bail',
    });
}

/**
 * Merges runs into a new run. Writes nothing if the runs do not belong together, and removes the new
 * directory if merging fails.
 */
export async function mergeRuns({
  folders,
  out,
  name,
  reporters = [],
  stop,
  say,
}: MergeRequest): Promise<RunOutcome> {
  const parts = findRunsToMerge(folders);
  parts.forEach(rejectBailedPart);
  const groups = groupParts(parts);
  const skippedInParts = parts.flatMap((part) => part.manifest.skipped ?? []);
  const skipped = [...new Map(skippedInParts.map((scenario) => [scenario.id, scenario])).values()];
  const recorded = withUniqueIds(groups.flatMap(mergeScenarios)).map((scenario) => ({
    ...scenario,
    planned: requestCurvesIfNeeded(scenario.planned, reporters),
  }));
  // Each shard may have seen another system skip a scenario.
  const merged = recorded.filter(
    ({ planned, manifest }) => !isSkippedByAll(planned, manifest.skippedRows ?? []),
  );
  const traces = groups
    .flatMap(([first]) => first.manifest.traces ?? [])
    .map((trace) => ({ ...trace, mine: true }));
  const knownFailures = [
    ...merged.flatMap((scenario) => scenario.knownFailures),
    ...traces.flatMap(({ id }) => listKnownFailures(parts, id)),
  ];
  const run = createRunFolder(out, new Date(), name);
  const { flatline, machine, inconclusive } = parts[0]!.manifest;
  let manifest: RunManifest = {
    id: run.id,
    flatline,
    startedAt: parts.map((part) => part.manifest.startedAt).sort()[0]!,
    machine,
    pid: process.pid,
    directory: process.cwd(),
    inconclusive,
    scenarios: merged.map((scenario) => scenario.manifest),
    ...(traces.length > 0 && { traces }),
    ...(skipped.length > 0 && { skipped }),
    ...(knownFailures.length > 0 && { knownFailures }),
  };
  for (const { manifest: scenario } of recorded.filter((other) => !merged.includes(other)))
    manifest = addSkippedScenario(manifest, scenario, scenario.skippedRows![0]!.reason);
  try {
    writeManifest(run.folder, manifest);
    const scoreCache = new Map<string, ScoredScenario>();
    for (const scenario of merged) {
      say(`merging ${scenario.planned.title}`);
      scoreCache.set(scenario.planned.id, await joinTraces(scenario, run.folder, stop));
    }
    const scores = await scoreRun(
      merged.map(({ planned }) => planned),
      run.folder,
      scoreCache,
    );
    const acceptKnownCauses: KnownCauseJudge = (scenario) =>
      mergeKnownCauses(scenario, merged.find(({ planned }) => planned.id === scenario.id)?.partResults ?? []);
    const { scenarios, pooled } = concludeTrials(scores, collectTwins(merged));
    const scored = [...scenarios, ...traces.flatMap((trace) => findReplayResults(parts, trace))];
    const shrunk = mergeShrunkFailures(
      parts.flatMap((part) => part.result?.shrunk ?? []),
      run.folder,
      (known, other) => repeatsShrunkFailure(parts, known, other),
    );
    const failures = mergeFailures(parts, shrunk, run.folder);
    const result: Result = {
      ...(await buildResult(
        manifest,
        { scenarios: scored, pooled },
        mergeEndings(parts),
        run.folder,
        acceptKnownCauses,
      )),
      ...(shrunk.length > 0 && { shrunk }),
      ...(failures.length > 0 && { failures }),
    };
    const failure = failedPartError(result) ?? findRunError(result);
    const measured = await measureOverhead(
      result,
      merged.map(({ planned }) => planned),
      stop,
    );
    stop.throwIfAborted();
    return { result, measured, run, exit: decideExitCode(result, failure), failure };
  } catch (error) {
    releaseRunFolder(run);
    rmSync(run.folder, { recursive: true, force: true });
    throw asDiskFullError(error, run.folder) ?? error;
  }
}

/** Returns the stored twins by scenario ID. The first part that has one provides it. */
function collectTwins(merged: readonly MergedScenario[]): Map<string, TwinOutcome> {
  const twins = new Map<string, TwinOutcome>();
  for (const { planned, partResults } of merged) {
    const result = partResults.find((part) => part?.twin)?.twin;
    if (result) twins.set(planned.id, { kind: 'finished', result });
  }
  return twins;
}

/**
 * Combines the trials of each scenario across the runs of a group. Omits scenarios that were skipped or
 * have no recorded trial.
 */
function mergeScenarios(group: RunGroup): MergedScenario[] {
  return group[0].manifest.scenarios.flatMap((manifest, i): MergedScenario[] => {
    if (group.some((part) => part.manifest.skipped?.some(({ id }) => id === manifest.id))) return [];
    const skippedRows = listSkippedRows(group, manifest.id);
    const recordedParts = group.flatMap((part) => {
      const partScenario = part.manifest.scenarios[i]!;
      const [planned] = loadRecordedScenarios(part.folder, [partScenario]);
      const recorded = new Set(planned?.trials);
      const scored = part.result?.scenarios.find(({ id }) => id === partScenario.id);
      const missing = partScenario.trials.find((trialIndex) => !recorded.has(trialIndex));
      if (missing !== undefined && part.result?.state === 'complete' && !scored?.cutShort)
        throw new FlatlineError(
          'file-not-found',
          `trial ${missing + 1} of ${partScenario.title} is missing`,
          {
            where: scenarioTracePath(part.folder, partScenario.id),
            fix: 'copy the whole run directory',
          },
        );
      return planned ? [{ planned, scored, trace: scenarioTracePath(part.folder, partScenario.id) }] : [];
    });
    const [first] = recordedParts;
    if (!first) return [];
    const plannedByTrial = new Map(
      recordedParts.flatMap(({ planned }) =>
        planned.trials.map((trialIndex) => [trialIndex, planned] as const),
      ),
    );
    const trials = [...plannedByTrial.keys()].sort((a, b) => a - b);
    const planOf = (trialIndex: number): TrialPlan => plannedByTrial.get(trialIndex)!.planOf(trialIndex);
    const directories = group.map((part) => part.manifest.directory);
    return [
      {
        manifest: { ...manifest, trials, ...(skippedRows.length > 0 && { skippedRows }) },
        planned: withLocalDetectors({ ...first.planned, trials, planOf }, manifest, directories),
        traces: recordedParts.map(({ trace }) => trace),
        partResults: recordedParts.map(({ scored }) => scored),
        knownFailures: listKnownFailures(group, manifest.id),
      },
    ];
  });
}

function listSkippedRows(parts: readonly RunToMerge[], id: string): SkippedRow[] {
  const all = parts.flatMap(({ manifest }) => findSkippedRows(manifest.scenarios, id));
  return [...new Map(all.map((skipped) => [skipped.row, skipped])).values()];
}

function listKnownFailures(parts: readonly RunToMerge[], id: string): string[] {
  return [...new Set(parts.flatMap(({ manifest }) => listEntriesOfScenario(manifest.knownFailures, id)))];
}

/**
 * Returns the result of a replayed trace from the runs to merge. A trace is never split across shards, so one
 * run has the whole result. The list is empty if that run was stopped first.
 */
function findReplayResults(parts: readonly RunToMerge[], { id }: ScenarioIdentity): ScenarioResult[] {
  return parts.flatMap(
    ({ result }) =>
      result?.scenarios.filter((scenario) => scenario.cluster === 'recorded' && scenario.id === id) ?? [],
  );
}

/** Adds the kind of cluster to the ID and title of scenarios that ran both live and simulated. */
function withUniqueIds(merged: readonly MergedScenario[]): MergedScenario[] {
  const ids = merged.map(({ manifest }) => manifest.id);
  return merged.map((scenario) => {
    const { manifest } = scenario;
    const { id, title } = manifest;
    if (ids.filter((other) => other === id).length === 1) return scenario;
    const cluster = getReportedOrigin(manifest);
    const names = { id: `${cluster}.${id}`, title: `${title}, ${cluster}` };
    return {
      ...scenario,
      manifest: { ...manifest, ...names },
      planned: { ...scenario.planned, ...names },
      knownFailures: scenario.knownFailures.map((entry) => `${cluster}.${entry}`),
    };
  });
}

/**
 * Writes all trials of a scenario to one trace, and scores them. Trials that an unsharded run would have
 * skipped after a failed `abortOnFail` threshold are dropped.
 */
async function joinTraces(
  { manifest, planned, traces }: MergedScenario,
  run: string,
  stop: AbortSignal,
): Promise<ScoredScenario> {
  const open = traces.map((path) => new ScenarioTraceReader(path));
  const { engine } = open[0]!.run;
  const recorder = ScenarioTraceWriter.create(run, planned, engine);
  const scorer = await ScenarioScorer.create(
    omitSkippedRows(planned, manifest.skippedRows ?? []),
    WITH_OLD_OBSERVERS,
  );
  let earlyStop: EarlyStop | undefined;
  const checkEarlyStop = createEarlyStopCheck(planned, scorer, (decision) => {
    earlyStop = decision;
  });
  const trials = mergeTrialsByIndex(open);
  await runTrialsInRounds(
    planned.trials,
    checkEarlyStop,
    () => stop.aborted,
    async (round) => {
      for (let i = 0; i < round.length && !stop.aborted; i++) {
        const trial = trials.next().value!;
        recorder.add(trial);
        scorer.add(trial);
      }
    },
  );
  // The record of an early stop comes after the last trial in a trace, so read one step further to find it.
  if (!stop.aborted) trials.next();
  trials.return(undefined);
  stop.throwIfAborted();
  earlyStop ??= open.find((trace) => trace.earlyStop)?.earlyStop;
  if (earlyStop) recorder.endEarly(earlyStop);
  recorder.finish();
  return scorer.score(engine, earlyStop, () =>
    new ScenarioTraceReader(scenarioTracePath(run, planned.id)).trials(),
  );
}

/** Merges the trials of several traces in order of their index. Each trace must already be sorted. */
function* mergeTrialsByIndex(traces: readonly ScenarioTraceReader[]): Generator<RecordedTrial, undefined> {
  const sources = traces.map((trace) => trace.trials());
  const heads = sources.map((source) => source.next());
  try {
    for (;;) {
      let first: number | undefined;
      heads.forEach(({ done, value }, i) => {
        if (done) return;
        const least = first === undefined ? Number.POSITIVE_INFINITY : heads[first]!.value!.plan.trialIndex;
        if (value.plan.trialIndex < least) first = i;
      });
      if (first === undefined) return;
      yield heads[first]!.value!;
      heads[first] = sources[first]!.next();
    }
  } finally {
    for (const source of sources) source.return(undefined);
  }
}

/** Finds the detector files of a scenario on this machine, and rejects files that have changed. */
function withLocalDetectors(
  scenario: PlannedScenario,
  manifest: ScenarioManifest,
  directories: readonly string[],
): PlannedScenario {
  const candidates = scenario.candidates.map((candidate) =>
    candidate.file === undefined
      ? candidate
      : { ...candidate, file: findLocalFile(candidate.file, directories) },
  );
  if (hashCandidates(candidates) === manifest.wrote.detectors) return { ...scenario, candidates };
  const files = candidates.flatMap(({ file }) => file ?? []);
  throw new FlatlineError(
    'not-comparable',
    `the detector files for ${manifest.title} have changed since the run`,
    {
      where: [...new Set(files)].join(', '),
      fix: 'restore the original files, or repeat the run',
    },
  );
}

/**
 * Finds a detector file on this machine: at the same path relative to the working directory, or else at its
 * original path.
 */
function findLocalFile(file: string, directories: readonly string[]): string {
  const places = [...directories.map((directory) => resolve(relative(directory, file))), file];
  const existing = places.find((place) => existsSync(place));
  if (existing !== undefined) return existing;
  throw new FlatlineError(
    'file-not-found',
    'a detector file that these runs used is missing on this machine',
    {
      where: file,
      fix: 'run flatline merge in a directory that has the file at the same path',
    },
  );
}

/**
 * Combines the durations and final states of the merged runs. The merged run has failed, or is interrupted,
 * if any of them is.
 */
function mergeEndings(parts: readonly RunToMerge[]): Pick<Result, 'tookMs' | 'state' | 'failure' | 'parts'> {
  const failures = parts.flatMap(({ folder, manifest: { shard }, result }) => {
    const name = shard ? `shard ${shard.index}/${shard.count}` : folder;
    if (!result) return [`${name}: ${NO_RESULT_MESSAGE}`];
    return result.state === 'failed' ? [`${name}: ${result.failure}`] : [];
  });
  const interrupted = parts.some(({ result }) => result?.state === 'interrupted');
  return {
    tookMs: sumBy(parts, ({ result }) => result?.tookMs ?? 0),
    state: failures.length > 0 ? 'failed' : interrupted ? 'interrupted' : 'complete',
    ...(failures.length > 0 && { failure: failures.join('; ') }),
    parts: parts.map(({ manifest: { id, startedAt, machine }, result }) => ({
      id,
      startedAt,
      tookMs: result?.tookMs ?? 0,
      machine,
    })),
  };
}

function failedPartError({ state, failure }: Result): FlatlineError | undefined {
  return state === 'failed' ? new FlatlineError('invalid-run', failure!) : undefined;
}

/**
 * Groups the runs that share scenarios. Throws if runs differ in their version, policy or options, or if a
 * shard is missing or duplicated.
 */
function groupParts(parts: readonly RunToMerge[]): RunGroup[] {
  const [first, ...others] = parts as RunGroup;
  for (const other of others) {
    requireSame('flatline version', first, other, ({ flatline }) => flatline);
    requireSame('policy for inconclusive checks', first, other, ({ inconclusive }) => inconclusive);
  }
  const groups: [RunToMerge, ...RunToMerge[]][] = [];
  for (const part of parts) {
    const keys = new Set(listScenarios(part.manifest).map(scenarioKey));
    const group = groups.find(([leader]) =>
      listScenarios(leader.manifest).some((scenario) => keys.has(scenarioKey(scenario))),
    );
    if (group) group.push(part);
    else groups.push([part]);
  }
  groups.forEach(validateGroup);
  return groups;
}

/** Returns the scenarios of a run, including its recorded traces. */
function listScenarios({ scenarios, traces = [] }: RunManifest): ScenarioIdentity[] {
  return [...scenarios, ...traces];
}

/**
 * Returns the key by which scenarios are matched across runs. The same file on another kind of cluster is a
 * different scenario.
 */
function scenarioKey({ cluster, virtualTime, project, name }: ScenarioIdentity): string {
  return JSON.stringify([cluster, virtualTime, project, name]);
}

/** The properties of a scenario that must be equal in all shards, each with its name for error messages. */
const SHARED_FIELDS: readonly (readonly [field: string, fieldOf: (scenario: ScenarioManifest) => string])[] =
  [
    ['seed', ({ seed }) => String(seed)],
    ['intervals', ({ sweep }) => (sweep ? formatIntervals(sweep.intervals) : 'no sweep')],
    [
      'budget',
      ({ budget, rateUnit = 'hour', clusterLinks }) =>
        budget === undefined
          ? 'none'
          : formatRateExact({
              perHour: budget * (clusterLinks ?? 1),
              unit: rateUnit,
              scope: clusterLinks ? 'cluster' : 'link',
            }),
    ],
    ['number of trials', ({ trialCount }) => String(trialCount)],
    ['content', ({ wrote }) => wrote.scenario],
    ['detectors', ({ wrote }) => wrote.detectors],
    [
      'checks',
      ({ checks }) =>
        JSON.stringify([...checks.thresholds, ...checks.expectations].map(({ where: _, ...check }) => check)),
    ],
  ];

function validateGroup(group: RunGroup): void {
  const [first, ...others] = group;
  for (const other of others) {
    requireSame('number of shards', first, other, ({ shard }) => String(shard?.count ?? 'not a shard'));
    requireSame('list of scenarios', first, other, (manifest) =>
      listScenarios(manifest)
        .map(({ title }) => title)
        .join(', '),
    );
    for (const [i, { title }] of (first.manifest.traces ?? []).entries())
      requireSame(
        `heartbeats, detectors or checks of ${title}`,
        first,
        other,
        ({ traces }) => traces![i]!.wrote,
      );
    for (const [i, { title }] of first.manifest.scenarios.entries())
      for (const [field, readField] of SHARED_FIELDS)
        requireSame(`${field} of ${title}`, first, other, ({ scenarios }) => readField(scenarios[i]!));
  }
  rejectDuplicates(group);
  rejectMissing(group);
}

function requireSame(
  field: string,
  a: RunToMerge,
  b: RunToMerge,
  readField: (manifest: RunManifest) => string,
): void {
  const first = readField(a.manifest);
  const second = readField(b.manifest);
  if (first === second) return;
  const isHash = /^[0-9a-f]{64}$/.test(first);
  const where = isHash ? [a.folder, b.folder] : [`${a.folder}: ${first}`, `${b.folder}: ${second}`];
  throw new FlatlineError('not-comparable', `cannot merge runs that differ in the ${field}`, {
    where: where.join('\n      '),
    fix: 'merge only shards of the same run, or runs of different scenarios',
  });
}

/** Returns the shard index of a run. An unsharded run counts as shard 1 of 1. */
function shardIndex({ manifest }: RunToMerge): number {
  return manifest.shard?.index ?? 1;
}

function rejectDuplicates(group: RunGroup): void {
  group.forEach((part, i) => {
    const other = group.slice(0, i).find((earlier) => shardIndex(earlier) === shardIndex(part));
    if (!other) return;
    const { shard } = part.manifest;
    const what = shard ? `shard ${shard.index}/${shard.count}` : listScenarios(part.manifest)[0]!.title;
    throw new FlatlineError('conflicting-options', `duplicate run of ${what}`, {
      where: `${other.folder} and ${part.folder}`,
      fix: 'merge only one of them',
    });
  });
}

function rejectMissing(group: RunGroup): void {
  const { count = 1 } = group[0].manifest.shard ?? {};
  const indexes = Array.from({ length: count }, (_, i) => i + 1);
  const missing = indexes.filter((index) => !group.some((part) => shardIndex(part) === index));
  if (missing.length === 0) return;
  const names = missing.map((index) => `${index}/${count}`).join(', ');
  throw new FlatlineError('missing-value', `missing ${nounForCount(missing.length, 'shard')} ${names}`, {
    where: group.map(({ folder }) => folder).join(', '),
    fix: `run with --shard ${missing[0]}/${count}, and pass that run’s directory to flatline merge too`,
  });
}
