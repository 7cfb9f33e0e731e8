/**
 * `run --fit`: tunes the detectors of a planned run on trials of their own, and puts the fitted settings in their
 * place. The run itself then ranks them like any others.
 */

import { availableParallelism } from 'node:os';
import type { FittedSetting, ScenarioFit } from '../../base/fit.ts';
import type { Candidate, PlannedScenario } from '../../base/model.ts';
import { findMin, sum, sumBy } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { pluralize } from '../../base/util/text.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import { resolvePlannedBudget } from '../../judge/scoring/budget.ts';
import { countWarmupHeartbeats } from '../../judge/scoring/settling.ts';
import type { TuningRecording } from '../../judge/tuning/search/recording.ts';
import { applyFit, type FittedCandidate, findReasonNotToFit, toSearchSubject } from './candidates.ts';
import { FitPool } from './pool.ts';
import { recordTuningTrials } from './record.ts';
import { countTuningTrials } from './tuning-length.ts';

export interface FitControl {
  readonly stop: AbortSignal;
  log(line: string): void;
}

/** Scenarios that share their fitted settings, with their tuning trials. */
interface RecordedGroup {
  readonly members: readonly PlannedScenario[];
  readonly tuning: readonly PlannedScenario[];
  readonly budget: number;
  readonly recording: TuningRecording;
}

interface FittedGroup extends RecordedGroup {
  readonly fitted: readonly FittedCandidate[];
}

/** Returns the scenarios in their order, with fitted candidates in those that ask for them. */
export async function fitScenarios(
  scenarios: readonly PlannedScenario[],
  control: FitControl,
): Promise<PlannedScenario[]> {
  const toFit = scenarios.filter(({ fitting }) => fitting);
  const ranked = toFit.filter(({ repeats }) => !toFit.some(({ id }) => id === repeats));
  const groups = Map.groupBy(ranked, ({ project, cluster, scenario, candidates }) =>
    JSON.stringify([project, cluster, scenario.heartbeat.interval, candidates.map(({ label }) => label)]),
  );
  const failure = new AbortController();
  const stop = AbortSignal.any([control.stop, failure.signal]);
  const pool = new FitPool(ranked[0]?.jobs ?? availableParallelism(), stop);
  const results: FittedGroup[] = [];
  try {
    // One group is recorded while the one before it is searched, so two at most are in memory.
    let previous: Promise<unknown> | undefined;
    for (const members of groups.values()) {
      const current = fitGroup(await recordGroup(members, { ...control, stop }), pool).then(
        (fitted) => results.push(fitted),
        (error: unknown) => failure.abort(error),
      );
      await previous;
      previous = current;
    }
    await previous;
    stop.throwIfAborted();
  } finally {
    failure.abort();
    await pool.close();
  }
  return scenarios.map((planned) => {
    const group = results.find(({ members }) =>
      members.some(({ id }) => [planned.id, planned.repeats].includes(id)),
    );
    return group && planned.fitting ? withFittedCandidates(planned, group) : planned;
  });
}

async function recordGroup(
  members: readonly PlannedScenario[],
  { stop, log }: FitControl,
): Promise<RecordedGroup> {
  const budget = resolvePlannedBudget(members);
  const trialCounts = countTuningTrials(members, budget);
  const { candidates, scenario } = members[0]!;
  const trials = pluralize(sum(trialCounts), 'simulated trial');
  log(
    `fitting ${pluralize(candidates.length, 'detector')} on ${trials}, heartbeat every ${formatDuration(scenario.heartbeat.interval)}`,
  );
  const tuning: PlannedScenario[] = [];
  for (const [i, planned] of members.entries()) tuning.push(await planTuningTrials(planned, trialCounts[i]!));
  return { members, tuning, budget, recording: await recordTuningTrials(tuning, stop) };
}

async function planTuningTrials(
  { fitting, name }: PlannedScenario,
  trials: number,
): Promise<PlannedScenario> {
  try {
    return await fitting!.planTuning(trials);
  } catch (error) {
    if (!(error instanceof FlatlineError)) throw error;
    throw new FlatlineError(error.code, `fitting is simulated, but ${name} cannot be: ${error.message}`, {
      where: error.where,
      fix: 'fit on other scenarios, and pass the fitted settings to this one with -d',
    });
  }
}

async function fitGroup(group: RecordedGroup, pool: FitPool): Promise<FittedGroup> {
  const { members, recording, budget } = group;
  const warmupHeartbeats = findMin(members.map(({ scenario }) => countWarmupHeartbeats(scenario)));
  const fitCandidate = async (candidate: Candidate): Promise<FittedCandidate> => {
    const reason = await findReasonNotToFit(candidate, recording.interval);
    if (reason) return applyFit(candidate, { changes: {}, outcome: { kind: 'not fitted', reason } });
    return applyFit(
      candidate,
      await pool.fit({ subject: toSearchSubject(candidate), recording, budget, warmupHeartbeats }),
    );
  };
  const all = await Promise.all(members[0]!.candidates.map(fitCandidate));
  // A fit can arrive at a setting that the user also listed.
  const fitted = all.filter(
    ({ setting }, i) => all.findIndex((other) => other.setting.label === setting.label) === i,
  );
  return { ...group, recording: { ...recording, rounds: [] }, fitted };
}

function withFittedCandidates(
  planned: PlannedScenario,
  { members, tuning, budget, recording, fitted }: FittedGroup,
): PlannedScenario {
  const { fitting, ...rest } = planned;
  const own = tuning[members.indexOf(planned)];
  const settings: FittedSetting[] = fitted.map(({ setting }) => setting);
  const fit: ScenarioFit = {
    budget,
    command: planned.again,
    ...(own && { tuning: { seed: own.seed, trials: own.trials.length, scenarios: members.length } }),
    observedTime: roundToMicroseconds(sumBy(recording.scenarios, ({ observedTime }) => sum(observedTime))),
    settings,
  };
  // A pasted setting has another label, so a threshold that names the written one would not apply to it.
  const needsRefit = planned.checks.thresholds.some(({ tags }) =>
    planned.candidates.some(({ label, detector }) => label === tags.detector && label !== detector),
  );
  const others = members.filter((member) => member !== planned).map((member) => member.fitting!);
  return {
    ...rest,
    fit,
    candidates: fitted.map(({ candidate }) => candidate),
    again: needsRefit
      ? fitting!.describeRefit(others)
      : fitting!.describeRerun(settings.map(({ argument }) => argument)),
  };
}
