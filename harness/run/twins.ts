/**
 * Simulates the *twin* of each live scenario of detectors: what `--simulate` gives for the same file, with a
 * warm-up in which its detectors settle. A live minute can refute a limit, but it is too short to prove one, and
 * too noisy to compare. Twins run after all live trials, so they can neither delay nor disturb those.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Ms } from '../base/model/cluster.ts';
import type { PlannedScenario } from '../base/model/planned-scenario.ts';
import { silentProgress } from '../base/progress.ts';
import type { ScenarioResult } from '../base/result.ts';
import { FlatlineError } from '../base/util/errors.ts';
import { ensureFolder } from '../base/util/files.ts';
import { formatDurationSpaced } from '../base/util/format-time.ts';
import { MINUTE } from '../base/util/units.ts';
import { withReplanning } from '../candidates/observers/replan.ts';
import type { TwinOutcome } from '../judge/scoring/checks/twin.ts';
import { measureHeartbeatTime } from './fit/slow-detectors.ts';
import type { RunRequest } from './request.ts';
import { runScenarios, type ScoreCache } from './run-scenarios.ts';
import { loadOrScoreScenario } from './score-run.ts';
import { applyAutomaticTrialCounts } from './trial-counts.ts';

/** The automatic length bounds a twin by its heartbeats. This limit is only for a very slow detector. */
const MAX_TWIN_MS: Ms = 10 * MINUTE;
/** Probing and aging a detector take about this many heartbeats, and no timer interrupts them. */
const PROBED_HEARTBEATS = 500_000;

/** Returns the twins by the ID of their live scenario. Among shards, the one with the first trial has the twin. */
export async function simulateTwins(
  request: RunRequest,
  folder: string,
  readClock: () => Ms,
): Promise<Map<string, TwinOutcome>> {
  const { progress, stop } = request;
  const twins = new Map<string, TwinOutcome>();
  for (const live of request.scenarios) {
    if (!live.planTwin || live.trials[0] !== 0 || stop.aborted) continue;
    const simulation = simulateTwin(live, request, join(folder, 'twin'), readClock);
    const line = `simulating ${live.title} too`;
    if (progress.working) progress.working(line, simulation);
    else progress.log(line);
    const twin = await simulation;
    if (twin.kind === 'unfinished' && !stop.aborted)
      progress.log(`the simulation of ${live.title} did not finish: ${twin.why}`);
    twins.set(live.id, twin);
  }
  return twins;
}

async function simulateTwin(
  live: PlannedScenario,
  request: RunRequest,
  folder: string,
  readClock: () => Ms,
): Promise<TwinOutcome> {
  const unfinished = (why: string): TwinOutcome => ({ kind: 'unfinished', why });
  for (const candidate of live.candidates) {
    const interval = candidate.interval ?? live.scenario.heartbeat.interval;
    const time = await measureHeartbeatTime(candidate, interval, readClock);
    if (time * PROBED_HEARTBEATS > MAX_TWIN_MS)
      return unfinished(
        `${candidate.label} takes ${formatDurationSpaced(time)} per heartbeat, too long to simulate`,
      );
  }
  const timeLimit = AbortSignal.timeout(MAX_TWIN_MS);
  try {
    const stop = AbortSignal.any([request.stop, timeLimit]);
    const planAndSimulate = async (inexactLabels: readonly string[]): Promise<ScenarioResult | undefined> => {
      rmSync(folder, { recursive: true, force: true });
      ensureFolder(join(folder, 'traces'));
      const [planned] = await applyAutomaticTrialCounts([await live.planTwin!(inexactLabels)]);
      const twin = { ...planned!, title: `${live.title}, twin` };
      return simulate({ ...request, scenarios: [twin], stop, progress: silentProgress }, folder);
    };
    const result = await withReplanning(planAndSimulate, request.progress.log);
    if (timeLimit.aborted) return unfinished(`it took over ${formatDurationSpaced(MAX_TWIN_MS)}`);
    if (!result || stop.aborted) return unfinished('the run was interrupted');
    const [invalid] = result.invalid;
    return invalid === undefined ? { kind: 'finished', result } : unfinished(invalid);
  } catch (error) {
    if (!(error instanceof FlatlineError)) throw error;
    return unfinished(error.message.split('\n')[0]!);
  } finally {
    // `tune` and `explain` must find only live heartbeats in the directory of a live run.
    rmSync(folder, { recursive: true, force: true });
  }
}

async function simulate(
  { shard: _, ...request }: RunRequest,
  folder: string,
): Promise<ScenarioResult | undefined> {
  const scoreCache: ScoreCache = new Map();
  const failure = await runScenarios(
    request,
    { toxiproxy: undefined, programs: undefined },
    folder,
    scoreCache,
  );
  if (failure) throw failure;
  if (request.stop.aborted) return undefined;
  return (await loadOrScoreScenario(request.scenarios[0]!, folder, scoreCache))?.result;
}
