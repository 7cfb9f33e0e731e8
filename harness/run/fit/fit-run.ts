/**
 * `run --fit`: tunes the detectors of a planned run on trials of their own, and puts the fitted settings in their
 * place. The run itself then ranks them like any others.
 */

import { availableParallelism } from 'node:os';
import type { NotFittedReason, ScenarioFit } from '../../base/fit.ts';
import type { Candidate, Ms, PlannedScenario } from '../../base/model.ts';
import { sum, sumBy } from '../../base/stats/arrays.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { pluralize } from '../../base/util/text.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import { isExternalProgram } from '../../judge/candidates/kinds.ts';
import { resolvePlannedBudget } from '../../judge/scoring/budget.ts';
import { leaveUnfitted } from '../../judge/tuning/search/fit-detector.ts';
import type { TuningRecording } from '../../judge/tuning/search/recording.ts';
import { applyFit, type FittedCandidate, findReasonNotToFit, toSearchSubject } from './candidates.ts';
import { groupScenariosToFit } from './groups.ts';
import { FitPool } from './pool.ts';
import { recordTuningTrials } from './record.ts';
import { buildFitLimits, listUnusedThresholds } from './thresholds.ts';
import { planTuning, type TuningPlan } from './tuning-plan.ts';
import { explainUnproven } from './unproven.ts';

export interface FitControl {
  readonly stop: AbortSignal;
  log(line: string): void;
}

/** Scenarios that share their fitted settings. */
interface PlannedGroup {
  readonly members: readonly PlannedScenario[];
  readonly plan: TuningPlan;
  readonly budget: number;
}

interface RecordedGroup extends PlannedGroup {
  /** One entry for each candidate. */
  readonly reasonsNotToFit: readonly (NotFittedReason | undefined)[];
  readonly recording: TuningRecording;
  readonly heldOut: TuningRecording;
}

interface FittedGroup extends PlannedGroup {
  readonly fitted: readonly FittedCandidate[];
  /** That of the tuning trials, without the variants. */
  readonly observedTime: Ms;
}

/** Returns the scenarios in their order, with fitted candidates in those that ask for them. */
export async function fitScenarios(
  scenarios: readonly PlannedScenario[],
  control: FitControl,
): Promise<PlannedScenario[]> {
  const groups = groupScenariosToFit(scenarios);
  const failure = new AbortController();
  const stop = AbortSignal.any([control.stop, failure.signal]);
  const pool = new FitPool(groups[0]?.[0]?.jobs ?? availableParallelism(), stop);
  const results: FittedGroup[] = [];
  try {
    // One group is recorded while the one before it is searched, so two at most are in memory.
    let previous: Promise<unknown> | undefined;
    for (const members of groups) {
      const current = fitGroup(await recordGroup(members, groups.length, { ...control, stop }), pool).then(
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
  groupCount: number,
  { stop, log }: FitControl,
): Promise<RecordedGroup> {
  const { candidates, scenario } = members[0]!;
  const { interval } = scenario.heartbeat;
  const reasonsNotToFit = await Promise.all(candidates.map((one) => findReasonNotToFit(one, interval)));
  const plan = await planTuning(members, groupCount);
  const trialCount = sumBy(plan.tuning, ({ trials }) => trials.length);
  log(
    `fitting ${pluralize(candidates.length, 'detector')} on ${pluralize(trialCount, 'simulated trial')}, heartbeat every ${formatDuration(interval)}`,
  );
  return {
    members,
    plan,
    budget: resolvePlannedBudget(members),
    reasonsNotToFit,
    recording: await recordTuningTrials(plan.tuning, interval, stop),
    heldOut: await recordTuningTrials(plan.heldOut, interval, stop),
  };
}

async function fitGroup(
  { members, plan, budget, reasonsNotToFit, recording, heldOut }: RecordedGroup,
  pool: FitPool,
): Promise<FittedGroup> {
  const fitCandidate = async (candidate: Candidate, position: number): Promise<FittedCandidate> => {
    const reasonNotToFit = reasonsNotToFit[position];
    if (reasonNotToFit === 'model of a system' || (reasonNotToFit && isExternalProgram(candidate.file)))
      return applyFit(candidate, leaveUnfitted(reasonNotToFit));
    const limits = members.flatMap((planned, index) =>
      buildFitLimits(planned, { recording, index, trials: plan.tuning[index]!.trials.length }, candidate),
    );
    const fit = await pool.fit({
      subject: toSearchSubject(candidate),
      reasonNotToFit,
      recording,
      heldOut,
      budget,
      limits,
      settlingHeartbeats: plan.settlingHeartbeats,
    });
    return applyFit(candidate, fit);
  };
  const all = await Promise.all(members[0]!.candidates.map(fitCandidate));
  // A fit can arrive at a setting that the user also listed.
  const fitted = all.filter(
    ({ setting }, i) => all.findIndex((other) => other.setting.label === setting.label) === i,
  );
  const written = recording.scenarios.slice(0, members.length);
  const observedTime = roundToMicroseconds(sumBy(written, (scenario) => sum(scenario.observedTime)));
  return { members, plan, budget, fitted, observedTime };
}

function withFittedCandidates(planned: PlannedScenario, group: FittedGroup): PlannedScenario {
  const { members, plan, budget, fitted, observedTime } = group;
  const { fitting, ...rest } = planned;
  const own = plan.tuning[members.indexOf(planned)];
  const settings = explainUnproven(
    fitted.map(({ setting }) => setting),
    plan,
    budget,
  );
  const unusedThresholds = listUnusedThresholds(planned);
  const splitsRecording = planned.scenario.recording !== undefined;
  const fit: ScenarioFit = {
    budget,
    command: planned.again,
    ...(own && { tuning: { seed: own.seed, trials: own.trials.length, scenarios: members.length } }),
    ...(own && { milder: fitting!.milder }),
    ...(splitsRecording && { splitsRecording }),
    ...(unusedThresholds.length > 0 && { unusedThresholds }),
    observedTime,
    settings,
  };
  // A pasted setting has another label, so a threshold that names the written one would not apply to it.
  const namesWrittenLabel = planned.checks.thresholds.some(({ tags }) =>
    planned.candidates.some(({ label, detector }) => label === tags.detector && label !== detector),
  );
  const others = members.filter((member) => member !== planned).map((member) => member.fitting!);
  return {
    ...rest,
    fit,
    candidates: fitted.map(({ candidate }) => candidate),
    again: fitting!.describeCommand(
      namesWrittenLabel || splitsRecording
        ? { others }
        : { detectors: settings.map(({ argument }) => argument) },
    ),
  };
}
