/** Finds the fitted settings whose trials cannot prove the budget, and what would prove it. */
import type { FittedSetting } from '../../base/fit.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { findMax, findMin } from '../../base/stats/arrays.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { warnOfShortTrials } from '../../judge/scoring/totals/short-trials.ts';
import { sumScoredPhases } from '../scenario/adapt.ts';
import { planDecidingRun, withBudget } from './exposure.ts';
import type { PlannedBudget } from './group-plan.ts';
import type { TuningPlan } from './tuning-plan.ts';

/** A run that is just long enough would be undecided again after one false positive. */
const DECIDING_RUN_MARGIN = 2;

/** Withdraws the proof of a setting whose timeout is too long for the trials of a scenario. */
export async function limitToTrialLength(
  setting: FittedSetting,
  candidate: Candidate,
  scenarios: readonly PlannedScenario[],
): Promise<FittedSetting> {
  const { outcome } = setting;
  if (outcome.kind === 'not fitted' || outcome.kind === 'over budget') return setting;
  const definition = await loadDetector(candidate);
  const tooShort = scenarios.find(({ planOf }) => warnOfShortTrials(planOf(0), candidate, definition))?.name;
  if (tooShort === undefined) return setting;
  return { ...setting, outcome: { ...outcome, kind: 'not proven', provenPerHour: null, tooShort } };
}

export function explainUnproven(
  settings: readonly FittedSetting[],
  plan: TuningPlan,
  budget: PlannedBudget,
): readonly FittedSetting[] {
  const recordings = plan.tuning.flatMap(({ scenario }) => scenario.recording ?? []);
  if (recordings.length === 0) return addDecidingCommand(settings, plan, budget);
  const skippedGaps = findMin(recordings.map((recording) => recording.skippedGaps.count));
  return settings.map((setting) => {
    const { outcome } = setting;
    if (skippedGaps === 0 || outcome.kind === 'not fitted' || outcome.kind === 'over budget') return setting;
    return { ...setting, outcome: { ...outcome, kind: 'not proven', provenPerHour: null, skippedGaps } };
  });
}

function addDecidingCommand(
  settings: readonly FittedSetting[],
  plan: TuningPlan,
  { perHour: budget, written, trialShare }: PlannedBudget,
): readonly FittedSetting[] {
  const proven = settings.flatMap(({ outcome }) =>
    outcome.kind === 'not proven' && !outcome.tooShort ? (outcome.provenPerHour ?? budget) : [],
  );
  if (proven.length === 0) return settings;
  const tunedTime =
    trialShare * findMax(plan.tuning.map(({ scenario }) => scenario.trials * sumScoredPhases(scenario)));
  const run = planDecidingRun(
    withBudget(plan.costs, budget),
    (DECIDING_RUN_MARGIN * tunedTime * findMax(proven)) / budget,
  );
  if (!run) return settings;
  const [first, ...others] = plan.costs.map(({ planned }) => planned.fitting!);
  const detectors = run.kind === 'replay' ? settings.map(({ argument }) => argument) : undefined;
  const command = first!.describeCommand({ others, detectors, budget: written, simulate: run.observe });
  return settings.map((setting) =>
    setting.outcome.kind === 'not proven'
      ? { ...setting, outcome: { ...setting.outcome, command } }
      : setting,
  );
}
