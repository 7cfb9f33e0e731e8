/** Finds the parts of a run on disk, and scores runs that were killed. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { identityOf, type PlannedScenario } from '../base/model.ts';
import type { Result, ScenarioResult } from '../base/result.ts';
import { greatest } from '../base/stats/arrays.ts';
import { FlatlineError } from '../base/util/errors.ts';
import { isRunning } from '../base/util/host.ts';
import { checkHeap } from '../base/util/memory.ts';
import { isObject } from '../judge/candidates/kinds.ts';
import { pool, type ScoredScenario } from '../judge/scoring/aggregation/pool.ts';
import { savedScore, saveScore } from '../judge/scoring/saved.ts';
import { ScenarioScorer } from '../judge/scoring/score.ts';
import { readResult } from '../judge/stored/result.ts';
import {
  findUnscored,
  MANIFEST,
  newestRun,
  type RunManifest,
  readManifest,
  type ScenarioManifest,
} from '../trace/run-folder.ts';
import { isTraced, ScenarioTrace, traceFile } from '../trace/run-traces.ts';
import { resultOf } from './build-result.ts';

/** Why a run without a result is incomplete. */
export const NO_RESULT = 'the run was killed or is still running; only the trials recorded so far are scored';

/** Shows that something goes on until the promise settles. */
type Working = (line: string, work: Promise<unknown>) => void;

/**
 * The result of a killed run: the scores that it had, and those of all other recorded trials. Returns undefined if there is no such run, or
 * if it has a result.
 * @param running the run still goes on: only trials that are over count
 */
export async function recoverRun(
  named: string,
  out: string,
  running = false,
  working: Working = () => undefined,
): Promise<{ result: Result; folder: string } | undefined> {
  const unscored = findUnscored(named, out);
  if (!unscored) return undefined;
  const { folder, manifest } = unscored;
  const scored: ScoredScenario[] = [];
  for (const own of [...manifest.scenarios, ...(manifest.traces ?? [])]) {
    const known = savedScore(folder, own.id);
    if (known) scored.push(known);
    if (known || !('checks' in own)) continue;
    // one after the other, because each may need most of the memory
    const [planned] = recordedIn(folder, [own], running);
    if (!planned) continue;
    const scoring = scoreRecorded(planned, folder, running);
    working(`scoring the recorded trials of ${own.title}`, scoring);
    const found = await scoring;
    if (found) scored.push(found);
  }
  if (scored.length === 0)
    throw new FlatlineError('not-enough-data', 'the run ended before it recorded anything', {
      where: folder,
      fix: 'run it again',
    });
  const scores = { scenarios: scored.map(({ result }) => result), pooled: pool(scored) };
  const ending = {
    tookMs: Math.round(lastWrite(folder) - Date.parse(manifest.startedAt)),
    state: running || isWhole(manifest, scores.scenarios) ? 'complete' : 'interrupted',
  } as const;
  return { result: resultOf(manifest, scores, ending, folder), folder };
}

/** The id of the run that started last, if it was killed before it had a result. */
export function lastKilled(out: string): string | undefined {
  const id = newestRun(out);
  const found = id === undefined ? undefined : findUnscored(join(out, 'runs', id), out);
  return found && !isRunning(found.manifest.pid) ? id : undefined;
}

/** It may have been killed after its last trial. */
function isWhole({ scenarios, traces = [] }: RunManifest, found: readonly ScenarioResult[]): boolean {
  const known = new Map(found.map((one) => [one.id, one]));
  return (
    scenarios.every(({ id, trials }) => {
      const { state, trialCount, cutShort } = known.get(id) ?? {};
      const isOver = state === 'complete' && (cutShort || trialCount?.completed === trials.length);
      return isOver || trials.length === 0;
    }) && traces.every(({ id, mine }) => known.has(id) || !mine)
  );
}

/** Keeps the score for the next time, unless trials may follow. */
async function scoreRecorded(
  planned: PlannedScenario,
  folder: string,
  running: boolean,
): Promise<ScoredScenario | undefined> {
  for (const { file } of planned.candidates) {
    if (file && !isObject(file) && !existsSync(file))
      throw new FlatlineError('file-not-found', 'a detector file that this run used no longer exists', {
        where: file,
        fix: 'restore the file',
      });
  }
  const path = traceFile(folder, planned.id);
  const scorer = await ScenarioScorer.create(planned);
  const trace = new ScenarioTrace(path, running);
  for (const trial of trace.trials()) {
    checkHeap();
    scorer.add(trial);
    // whoever waits sees that it goes on
    await turn();
  }
  if (scorer.trialCount === 0) return undefined;
  const again = () => new ScenarioTrace(path, running).trials();
  const scored = await scorer.score(trace.run.engine, trace.earlyStop, again);
  if (!running) saveScore(folder, scored);
  return scored;
}

/** All scenarios with recorded trials. Traces contain their plans and candidates. */
export function recordedIn(
  folder: string,
  scenarios: readonly ScenarioManifest[],
  running = false,
): PlannedScenario[] {
  return scenarios.flatMap(({ checks, ...manifest }) => {
    const path = traceFile(folder, manifest.id);
    if (!isTraced(path)) return [];
    const trace = new ScenarioTrace(path, running);
    const planned = trace.planned();
    if (planned.trials.length === 0) return [];
    const { scenario, candidates } = trace.run;
    return [{ ...identityOf(manifest), scenario, ...planned, candidates, checks }];
  });
}

/** In ms since 1970. */
function lastWrite(folder: string): number {
  const files = readdirSync(join(folder, 'traces'), { recursive: true });
  return greatest(files.map((name) => statSync(join(folder, 'traces', String(name))).mtimeMs));
}

/** A run that is to be merged with others. */
export interface RunPart {
  readonly folder: string;
  readonly manifest: RunManifest;
  /** undefined if the run was killed. */
  readonly result: Result | undefined;
}

/** Deep enough for CI artifacts: a folder for each, which contains `.flatline/runs/<id>`. */
const MAX_DEPTH = 6;

/** Finds all runs in these folders and below, sorted by shard, then by start. */
export function partsIn(folders: readonly string[]): RunPart[] {
  const runs = folders.flatMap((folder) => {
    const path = resolve(folder);
    if (!statSync(path, { throwIfNoEntry: false })?.isDirectory())
      throw new FlatlineError('file-not-found', `directory ${folder} not found`, {
        fix: 'pass run directories, or a directory that contains them',
      });
    const found = runsBelow(path, MAX_DEPTH);
    if (found.length > 0) return found;
    throw new FlatlineError('file-not-found', `no run found in ${folder}`, {
      where: path,
      fix: `pass a directory that contains ${MANIFEST} and traces/, or any of its parents`,
    });
  });
  // the same run can be in several of these folders
  return [...new Set(runs)].map(readPart).sort(byShardAndStart);
}

function runsBelow(folder: string, depth: number): string[] {
  if (existsSync(join(folder, MANIFEST)) && existsSync(join(folder, 'traces'))) return [folder];
  if (depth === 0) return [];
  // skips links such as `latest`, whose target is found elsewhere
  const below = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return below.flatMap(({ name }) => runsBelow(join(folder, name), depth - 1));
}

function readPart(folder: string): RunPart {
  const hasResult = existsSync(join(folder, 'result.json'));
  return {
    folder,
    manifest: readManifest(folder),
    result: hasResult ? readResult(folder, '.').result : undefined,
  };
}

function byShardAndStart({ manifest: a }: RunPart, { manifest: b }: RunPart): number {
  return (a.shard?.index ?? 0) - (b.shard?.index ?? 0) || Date.parse(a.startedAt) - Date.parse(b.startedAt);
}
