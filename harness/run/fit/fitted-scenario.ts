/** Puts the results of a fit in the place of a scenario's candidates. */
import type { BudgetFit, FittedSetting, ScenarioFit } from '../../base/fit.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { listParts } from '../../base/model/parts.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { leaveUnfitted } from '../../judge/tuning/search/fit-detector.ts';
import { applyFit, type FittedCandidate } from './candidates.ts';
import type { PlannedBudget, PlannedGroup } from './group-plan.ts';
import { listUnusedThresholds } from './thresholds.ts';
import { explainUnproven } from './unproven.ts';

export interface FittedBudget extends PlannedBudget {
  readonly fitted: readonly FittedCandidate[];
  /** The observed time of the tuning trials, without the variants. */
  readonly observedTime: Ms;
}

export interface FittedGroup extends PlannedGroup {
  readonly budgets: readonly FittedBudget[];
}

export async function withFittedCandidates(
  planned: PlannedScenario,
  { members, plan, budgets: ofFirstPart }: FittedGroup,
): Promise<PlannedScenario> {
  const { fitting, ...rest } = planned;
  // A cross-check can have references of its own.
  const references = await Promise.all(
    fitting!.references.map((candidate) => applyFit(candidate, leaveUnfitted('reference'))),
  );
  // Only the first part has detectors to fit.
  const ofOtherParts = await Promise.all(
    planned.candidates
      .filter(({ part = 0 }) => part > 0)
      .map((model) => applyFit(model, leaveUnfitted('model of a system'))),
  );
  const budgets = ofFirstPart.map((budget) => ({
    ...budget,
    fitted: [
      ...budget.fitted.map((fitted) => placeInFirstPart(fitted, planned)),
      ...references,
      ...ofOtherParts,
    ],
  }));
  // A fit can arrive at a setting that was also listed.
  const listSettings = (budget: FittedBudget): readonly FittedSetting[] =>
    explainUnproven(omitDuplicates(budget.fitted.map(({ setting }) => setting)), plan, budget);
  const [strictest, ...looser] = budgets;
  const settings = listSettings(strictest!);
  const otherBudgets = looser.map(
    (budget): BudgetFit => ({
      budget: budget.perHour,
      rateUnit: budget.written!.unit,
      observedTime: budget.observedTime,
      settings: listSettings(budget),
    }),
  );
  const [firstPart] = listParts(planned);
  const own = plan.tuning[members.indexOf(firstPart!)];
  const unusedThresholds = listUnusedThresholds(planned);
  const splitsRecording = planned.scenario.recording !== undefined;
  const lengthenedWarmup = own?.scenario.writtenWarmup === undefined ? undefined : own.scenario.warmup;
  const fit: ScenarioFit = {
    budget: strictest!.perHour,
    command: planned.again,
    ...(own && { tuning: { seed: own.seed, trials: own.trials.length, scenarios: members.length } }),
    ...(own && { milder: fitting!.milder }),
    ...(lengthenedWarmup !== undefined && { lengthenedWarmup }),
    ...(splitsRecording && {
      splitsRecording,
      assumesCrashes: true,
      tuneCommand: fitting!.describeTuneCommand(strictest!.perHour),
    }),
    ...(unusedThresholds.length > 0 && { unusedThresholds }),
    observedTime: strictest!.observedTime,
    settings,
    ...(otherBudgets.length > 0 && { otherBudgets }),
  };
  const candidates = budgets
    .flatMap(({ fitted }) => fitted)
    .flatMap(({ candidate, defaults }): Candidate[] => (defaults ? [candidate, defaults] : [candidate]));
  const others = members.filter((member) => member !== firstPart).map((member) => member.fitting!);
  return {
    ...rest,
    fit,
    candidates: omitDuplicates(candidates),
    again: fitting!.describeCommand(
      canPasteSettings(planned, fit) ? { detectors: settings.map(({ argument }) => argument) } : { others },
    ),
  };
}

function placeInFirstPart(fitted: FittedCandidate, { scenario }: PlannedScenario): FittedCandidate {
  if (!scenario.parts) return fitted;
  const { candidate, setting, defaults } = fitted;
  return {
    candidate: { ...candidate, part: 0 },
    setting,
    ...(defaults && { defaults: { ...defaults, part: 0 } }),
  };
}

function omitDuplicates<Labelled extends { readonly label: string }>(all: readonly Labelled[]): Labelled[] {
  return all.filter(({ label }, i) => all.findIndex((other) => other.label === label) === i);
}

/** Whether a run of the fitted settings, without `--fit`, repeats the scenario's checks. */
function canPasteSettings({ checks, candidates, scenario }: PlannedScenario, fit: ScenarioFit): boolean {
  // A pasted setting has another label, so a threshold that names the written one would not apply to it.
  const namesWrittenLabel = checks.thresholds.some(({ tags }) =>
    candidates.some(({ label, detector }) => label === tags.detector && label !== detector),
  );
  // It would also get another warm-up than its whole grid did.
  const hasWarmupOfGrid =
    scenario.writtenWarmup !== undefined && candidates.some(({ file }) => file !== undefined);
  return !(namesWrittenLabel || hasWarmupOfGrid || fit.splitsRecording || fit.otherBudgets);
}
