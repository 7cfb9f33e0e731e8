/** Lengthens a simulated warm-up until the detectors have settled. Only a fit or a twin lengthens one that the user wrote. */
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { findMax } from '../../base/stats/arrays.ts';
import { rejectInvalidGrid } from '../../candidates/loading/grid-problems.ts';
import { isExternalProgram } from '../../candidates/loading/kinds.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { listWrittenSettings } from '../../candidates/loading/param-values.ts';
import { ParamRanges } from '../../judge/scoring/margins/ranges.ts';
import {
  countHeartbeatsForFitToSettle,
  countHeartbeatsUntilSettled,
  countStartUpHeartbeats,
  countWarmupHeartbeats,
  hasSettledForFit,
  MAX_SETTLING_HEARTBEATS,
} from '../../judge/scoring/trial/settling.ts';
import { setWarmup } from './at-interval.ts';
import { isBuiltInScenarioFile } from './find.ts';
import { isFromFlags } from './given.ts';
import type { ScenarioLoadRequest } from './overrides.ts';
import { MAX_TRIAL_MS } from './plan.ts';
import { loadCandidates } from './subjects.ts';

/** Returns by how many heartbeats the warm-up must grow, or 0 if it stays as it is. */
export async function countMissingWarmupHeartbeats(
  request: ScenarioLoadRequest,
  planned: PlannedScenario,
): Promise<number> {
  if (!mayLengthenWarmup(request, planned)) return 0;
  const { scenario, fitting, planOf } = planned;
  const isWritten = hasWrittenWarmup(request) && !request.context.isTwin;
  if (isWritten && !fitting) return 0;
  const written = request.parsed.body;
  const writtenHeartbeats = written.warmup / written.heartbeat.interval;
  // All intervals of a sweep get as many heartbeats, so that they see the same faults.
  const intervals = request.overrides.interval ?? [scenario.heartbeat.interval];
  let missing = 0;
  for (const interval of intervals) {
    const heartbeat = { ...scenario.heartbeat, interval };
    const atInterval = { ...scenario, heartbeat, warmup: writtenHeartbeats * interval };
    const heard = countWarmupHeartbeats(atInterval);
    // A fit accepts a setting that settles early in a long trial.
    const sufficient = fitting ? countHeartbeatsForFitToSettle(atInterval, planOf(0)) : heard;
    const { candidates } = await loadCandidates(request, atInterval, [], undefined);
    const unfitted = fitting ? fitting.references : candidates;
    const needed: number[] = [];
    for (const candidate of fitting ? candidates : [])
      needed.push(await countHeartbeatsForFit(candidate, interval, sufficient));
    // Probing an external program would take too long, unless a fit replays it many times anyway.
    for (const candidate of isWritten ? [] : unfitted.filter(({ file }) => !isExternalProgram(file)))
      needed.push(await countHeartbeatsToSettle(candidate, interval, sufficient));
    for (const settled of needed) if (settled > sufficient) missing = Math.max(missing, settled - heard);
  }
  const longest = findMax(intervals);
  const phases = planOf(0).end - scenario.warmup;
  const room = Math.floor((MAX_TRIAL_MS - phases) / longest - writtenHeartbeats);
  return Math.max(0, Math.min(missing, room));
}

function mayLengthenWarmup(
  { context }: ScenarioLoadRequest,
  { cluster, candidates, isTimedForDetector }: PlannedScenario,
): boolean {
  if (cluster !== 'simulated' || candidates.some(({ pattern }) => pattern)) return false;
  // The suite `ci` tests a young detector on purpose, and a cross-check must match its live trial.
  return !isTimedForDetector && context.repeatsSimulated === undefined;
}

function hasWrittenWarmup({ given, parsed: { source } }: ScenarioLoadRequest): boolean {
  return !isFromFlags(given) && !isBuiltInScenarioFile(source.file) && 'warmup' in Object(source.value);
}

async function countHeartbeatsToSettle(
  candidate: Candidate,
  ofScenario: Ms,
  atLeast: number,
): Promise<number> {
  const { params, interval = ofScenario } = candidate;
  const definition = await loadDetector(candidate);
  const settled = countHeartbeatsUntilSettled(definition, params, interval, atLeast);
  // No built-in detector has a start-up phase.
  return candidate.file === undefined
    ? settled
    : Math.max(settled, countStartUpHeartbeats(definition, params, interval));
}

/** A search also tries larger margins than those of the grid, which show more of an initial guess. */
const FIT_SETTLING_FACTOR = 2;
/** The time in which a setting settles is measured in steps of this factor. */
const SETTLING_STEP_RATIO = 1.25;

/**
 * Returns the heartbeats that a fit needs to choose among settled settings. Of a user's detector, all written
 * settings must settle, except those that never do. Of a built-in one, whose range is wide, one is enough.
 */
async function countHeartbeatsForFit(candidate: Candidate, interval: Ms, atLeast: number): Promise<number> {
  const definition = await loadDetector(candidate);
  rejectInvalidGrid(definition, candidate, interval);
  if (candidate.file === undefined) {
    const settled = await countHeartbeatsToSettle(candidate, interval, atLeast);
    return settled > atLeast && hasSettledVariation(definition, candidate, interval, atLeast)
      ? atLeast
      : settled;
  }
  const needed = listWrittenSettings(definition, candidate, interval).map((params) => {
    let heard = Math.floor(atLeast / FIT_SETTLING_FACTOR);
    while (!hasSettledForFit(definition, { ...candidate, params }, interval, heard)) {
      heard = Math.floor(SETTLING_STEP_RATIO * heard) + 1;
      if (heard > MAX_SETTLING_HEARTBEATS) return 0;
    }
    return Math.min(FIT_SETTLING_FACTOR * heard, MAX_SETTLING_HEARTBEATS);
  });
  return findMax(needed);
}

function hasSettledVariation(
  definition: DetectorDefinition,
  candidate: Candidate,
  interval: Ms,
  heard: number,
): boolean {
  const subject = { ...candidate, pinned: Object.keys(candidate.writtenParams ?? {}) };
  const ranges = new ParamRanges(definition, subject, interval);
  return ranges.axes
    .flatMap(({ param, values }) => values.map((value) => ({ ...ranges.start, [param]: value })))
    .some((params) => ranges.isValid(params) && hasSettledForFit(definition, { params }, interval, heard));
}

/** Returns the request with the heartbeats of `addedWarmupHeartbeats` in the warm-up of its scenario. */
export function withSettlingWarmup(request: ScenarioLoadRequest): ScenarioLoadRequest {
  const { parsed, overrides } = request;
  if (overrides.addedWarmupHeartbeats === undefined) return request;
  const { body, ownFaults } = parsed;
  const warmup = body.warmup + overrides.addedWarmupHeartbeats * body.heartbeat.interval;
  return { ...request, parsed: { ...parsed, body: setWarmup(body, warmup, ownFaults) } };
}
