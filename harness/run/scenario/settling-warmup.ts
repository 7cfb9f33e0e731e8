/** Lengthens a simulated warm-up that the user did not write, until the detectors have settled. */
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { findMax } from '../../base/stats/arrays.ts';
import { rejectInvalidGrid } from '../../judge/candidates/grid-problems.ts';
import { isExternalProgram } from '../../judge/candidates/kinds.ts';
import { loadDetector } from '../../judge/candidates/load.ts';
import { ParamRanges } from '../../judge/scoring/margins/ranges.ts';
import {
  countHeartbeatsToSettleIn,
  countWarmupHeartbeats,
  MAX_SETTLED_TIMEOUT_DEVIATION,
  MAX_SETTLING_HEARTBEATS,
  measureSettlingDistance,
} from '../../judge/scoring/settling.ts';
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
    const sufficient = fitting ? countHeartbeatsToSettleIn(atInterval, planOf(0)) : heard;
    const { candidates } = await loadCandidates(request, atInterval, [], undefined);
    const references = fitting?.references ?? [];
    // Probing an external program would take too long.
    for (const candidate of [...candidates, ...references].filter(({ file }) => !isExternalProgram(file))) {
      const settled = await countHeartbeatsUntilSettled(candidate, interval, sufficient);
      if (settled <= sufficient) continue;
      const isFitted = fitting && !references.includes(candidate);
      if (isFitted && (await hasSettledVariation(candidate, interval, sufficient))) continue;
      missing = Math.max(missing, settled - heard);
    }
  }
  const longest = findMax(intervals);
  const phases = planOf(0).end - scenario.warmup;
  const room = Math.floor((MAX_TRIAL_MS - phases) / longest - writtenHeartbeats);
  return Math.max(0, Math.min(missing, room));
}

function mayLengthenWarmup(
  { given, context, overrides, parsed: { source } }: ScenarioLoadRequest,
  { cluster, candidates, isTimedForDetector }: PlannedScenario,
): boolean {
  if (cluster !== 'simulated' || candidates.some(({ pattern }) => pattern)) return false;
  // The suite `ci` tests a young detector on purpose, and a cross-check must match its live trial.
  if (isTimedForDetector || context.repeatsSimulated !== undefined) return false;
  // The trials that tune a fit get the warm-up of those that rank it.
  if (overrides.tuning) return false;
  return isFromFlags(given) || isBuiltInScenarioFile(source.file) || !('warmup' in Object(source.value));
}

async function countHeartbeatsUntilSettled(
  candidate: Candidate,
  ofScenario: Ms,
  atLeast: number,
): Promise<number> {
  const { params, interval = ofScenario } = candidate;
  const definition = await loadDetector(candidate);
  let heard = atLeast;
  while (
    heard < MAX_SETTLING_HEARTBEATS &&
    measureSettlingDistance(definition, params, interval, heard) > MAX_SETTLED_TIMEOUT_DEVIATION
  )
    heard = Math.min(Math.max(1, 2 * heard), MAX_SETTLING_HEARTBEATS);
  return heard;
}

/** A fit chooses a setting that settles in time, so it needs no longer warm-up if it can reach one. */
async function hasSettledVariation(candidate: Candidate, interval: Ms, heard: number): Promise<boolean> {
  const definition = await loadDetector(candidate);
  rejectInvalidGrid(definition, candidate, interval);
  const subject = { ...candidate, pinned: Object.keys(candidate.writtenParams ?? {}) };
  const ranges = new ParamRanges(definition, subject, interval);
  return ranges.axes
    .flatMap(({ param, values }) => values.map((value) => ({ ...ranges.start, [param]: value })))
    .filter((params) => ranges.isValid(params))
    .some(
      (params) =>
        measureSettlingDistance(definition, params, interval, heard) <= MAX_SETTLED_TIMEOUT_DEVIATION,
    );
}

/** Returns the request with the heartbeats of `addedWarmupHeartbeats` in the warm-up of its scenario. */
export function withSettlingWarmup(request: ScenarioLoadRequest): ScenarioLoadRequest {
  const { parsed, overrides } = request;
  if (overrides.addedWarmupHeartbeats === undefined) return request;
  const { body, ownFaults } = parsed;
  const warmup = body.warmup + overrides.addedWarmupHeartbeats * body.heartbeat.interval;
  return { ...request, parsed: { ...parsed, body: setWarmup(body, warmup, ownFaults) } };
}
