/**
 * Reads runs back from disk: scores runs that were killed before they wrote a result, and finds the runs to
 * merge.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import type { PlannedScenario } from '../base/model/planned-scenario.ts';
import { pickScenarioIdentity } from '../base/model/scenario-identity.ts';
import type { Result, ScenarioResult } from '../base/result.ts';
import { findMax } from '../base/stats/arrays.ts';
import { FlatlineError } from '../base/util/errors.ts';
import { assertHeapAvailable } from '../base/util/memory.ts';
import { isObjectDetector } from '../candidates/loading/kinds.ts';
import { poolScenarios, type ScoredScenario } from '../judge/scoring/aggregation/pool.ts';
import { loadSavedScenarioScore, saveScenarioScore } from '../judge/scoring/saved.ts';
import { scoreScenario } from '../judge/scoring/score.ts';
import { readStoredResult } from '../judge/stored/result.ts';
import {
  findUnscoredRun,
  MANIFEST_FILE,
  omitSkippedScenarios,
  type RunManifest,
  readManifest,
  type ScenarioManifest,
} from '../trace/run-folder.ts';
import { ScenarioTraceReader, scenarioTracePath, traceExists } from '../trace/run-traces.ts';
import { buildResult } from './build-result.ts';
import { FailureInquiry } from './failures/inquiry.ts';
import { listKnownCauses } from './known-failures.ts';
import { WITH_OLD_OBSERVERS } from './old-observers.ts';
import { omitSkippedRows } from './skipped-rows.ts';

/** The message for a run that has no `result.json`. */
export const NO_RESULT_MESSAGE =
  'the run was killed or is still running; only the trials recorded so far are scored';

/** Shows a progress message until `work` settles. */
type ShowProgress = (line: string, work: Promise<unknown>) => void;

/**
 * Builds the result of a killed run from its saved scores and its other recorded trials. Returns undefined if
 * the run does not exist, or already has a result.
 * @param running true if the run is still in progress, so that only its finished trials count
 */
export async function recoverRun(
  named: string,
  out: string,
  running = false,
  working: ShowProgress = () => undefined,
): Promise<{ result: Result; folder: string } | undefined> {
  const unscored = findUnscoredRun(named, out);
  if (!unscored) return undefined;
  const { folder, manifest } = unscored;
  const scored: ScoredScenario[] = [];
  for (const scenario of [
    ...omitSkippedScenarios(manifest.scenarios, manifest),
    ...(manifest.traces ?? []),
  ]) {
    const saved = loadSavedScenarioScore(folder, scenario.id);
    if (saved) scored.push(saved);
    if (saved || !('checks' in scenario)) continue;
    // Scenarios are scored one at a time, because each may need most of the memory.
    const [planned] = loadRecordedScenarios(folder, [scenario], running);
    if (!planned) continue;
    const scoring = scoreRecorded(omitSkippedRows(planned, scenario.skippedRows ?? []), folder, running);
    working(`scoring the recorded trials of ${scenario.title}`, scoring);
    const score = await scoring;
    if (score) scored.push(score);
  }
  if (scored.length === 0)
    throw new FlatlineError('not-enough-data', 'the run ended before it recorded anything', {
      where: folder,
      fix: 'run it again',
    });
  const scores = { scenarios: scored.map(({ result }) => result), pooled: poolScenarios(scored) };
  const ending = {
    tookMs: Math.round(findLastWriteTime(folder) - Date.parse(manifest.startedAt)),
    state: running || hasAllResults(manifest, scores.scenarios) ? 'complete' : 'interrupted',
  } as const;
  const { knownFailures = [], inconclusive } = manifest;
  // Matching known failures by cause requires replaying the failed trials. Skip that for a run in progress,
  // which is read repeatedly, and whose own process does those replays.
  const withCauses = manifest.scenarios.filter(
    ({ id }) => !running && listKnownCauses(knownFailures, id).length > 0,
  );
  const plans = loadRecordedScenarios(folder, withCauses);
  const inquiry = FailureInquiry.forRecorded(plans, { knownFailures, inconclusive, out }, folder);
  try {
    return {
      result: await buildResult(manifest, scores, ending, folder, inquiry.judgeCausesIn(plans)),
      folder,
    };
  } finally {
    await inquiry.close();
  }
}

/** Whether all planned trials and traces have results, as when a run was killed after its last trial. */
function hasAllResults(manifest: RunManifest, results: readonly ScenarioResult[]): boolean {
  const { scenarios, traces = [] } = manifest;
  const resultsById = new Map(results.map((result) => [result.id, result]));
  return (
    omitSkippedScenarios(scenarios, manifest).every(({ id, trials, skippedRows }) => {
      const { state, trialCount, cutShort } = resultsById.get(id) ?? {};
      const expected = skippedRows ? trialCount?.planned : trials.length;
      const isOver = state === 'complete' && (cutShort || trialCount?.completed === expected);
      return isOver || trials.length === 0;
    }) && traces.every(({ id, mine }) => resultsById.has(id) || !mine)
  );
}

/**
 * Scores the recorded trials of a scenario. Saves the score for later calls, unless the run may still add
 * trials.
 */
async function scoreRecorded(
  planned: PlannedScenario,
  folder: string,
  running: boolean,
): Promise<ScoredScenario | undefined> {
  for (const { file } of planned.candidates) {
    if (file && !isObjectDetector(file) && !existsSync(file))
      throw new FlatlineError('file-not-found', 'a detector file that this run used no longer exists', {
        where: file,
        fix: 'restore the file',
      });
  }
  const path = scenarioTracePath(folder, planned.id);
  const openTrials = (): ScenarioTraceReader => new ScenarioTraceReader(path, running);
  const scored = await scoreScenario(planned, openTrials, WITH_OLD_OBSERVERS, () => {
    assertHeapAvailable();
    // Yield to the event loop, so that the progress display stays alive.
    return turn();
  });
  if (scored && !running) saveScenarioScore(folder, scored);
  return scored;
}

/**
 * Rebuilds the planned scenarios of a run from their traces, which contain the plans and candidates. Omits
 * scenarios without recorded trials.
 */
export function loadRecordedScenarios(
  folder: string,
  scenarios: readonly ScenarioManifest[],
  running = false,
): PlannedScenario[] {
  return scenarios.flatMap(({ checks, ...manifest }) => {
    const path = scenarioTracePath(folder, manifest.id);
    if (!traceExists(path)) return [];
    const trace = new ScenarioTraceReader(path, running);
    const planned = trace.planned();
    if (planned.trials.length === 0) return [];
    const { scenario, candidates } = trace.run;
    return [{ ...pickScenarioIdentity(manifest), scenario, ...planned, candidates, checks }];
  });
}

/** Returns the time of the last write to a run's traces, in ms since the Unix epoch. */
function findLastWriteTime(folder: string): number {
  const files = readdirSync(join(folder, 'traces'), { recursive: true });
  return findMax(files.map((name) => statSync(join(folder, 'traces', String(name))).mtimeMs));
}

/** A run that is to be merged with others. */
export interface RunToMerge {
  readonly folder: string;
  readonly manifest: RunManifest;
  /** The run's result; undefined if the run was killed before it wrote one. */
  readonly result: Result | undefined;
}

/**
 * How many directory levels to search for runs. This is enough for CI artifacts, each of which is a directory
 * that contains `.flatline/runs/<id>`.
 */
const MAX_SEARCH_DEPTH = 6;

/** Finds all runs in or below these directories, sorted by shard and then by start time. */
export function findRunsToMerge(folders: readonly string[]): RunToMerge[] {
  const runs = folders.flatMap((folder) => {
    const path = resolve(folder);
    if (!statSync(path, { throwIfNoEntry: false })?.isDirectory())
      throw new FlatlineError('file-not-found', `directory ${folder} not found`, {
        fix: 'pass run directories, or a directory that contains them',
      });
    const runFolders = findRunFolders(path, MAX_SEARCH_DEPTH);
    if (runFolders.length > 0) return runFolders;
    throw new FlatlineError('file-not-found', `no run found in ${folder}`, {
      where: path,
      fix: `pass a directory that contains ${MANIFEST_FILE} and traces/, or any of its parents`,
    });
  });
  // The given directories may overlap, and so contain the same run twice.
  return [...new Set(runs)].map(readPart).sort(byShardAndStart);
}

function findRunFolders(folder: string, depth: number): string[] {
  if (existsSync(join(folder, MANIFEST_FILE)) && existsSync(join(folder, 'traces'))) return [folder];
  if (depth === 0) return [];
  // This skips symbolic links such as `latest`, whose targets are found under their own names.
  const below = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return below.flatMap(({ name }) => findRunFolders(join(folder, name), depth - 1));
}

function readPart(folder: string): RunToMerge {
  const hasResult = existsSync(join(folder, 'result.json'));
  return {
    folder,
    manifest: readManifest(folder),
    result: hasResult ? readStoredResult(folder, '.').result : undefined,
  };
}

function byShardAndStart({ manifest: a }: RunToMerge, { manifest: b }: RunToMerge): number {
  return (a.shard?.index ?? 0) - (b.shard?.index ?? 0) || Date.parse(a.startedAt) - Date.parse(b.startedAt);
}
