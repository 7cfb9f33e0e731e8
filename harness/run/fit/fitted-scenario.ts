/** Puts the results of a fit in the place of a scenario's candidates. */

import type { BudgetFit, FittedSetting, ScenarioFit } from '../../base/fit.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { listParts } from '../../base/model/parts.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { withConstantTimeout } from '../../candidates/traits/constant-timeout.ts';
import { leaveUnfitted } from '../../judge/tuning/search/fit-detector.ts';
import { applyFit, type FittedCandidate, listRowsOfFit, omitDuplicates } from './candidates.ts';
import type { PlannedBudget, PlannedGroup } from './group-plan.ts';
import { planFittedObservers } from './observers/fitted-trials.ts';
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

/** The configurations of a scenario at one budget. */
interface FittedRows {
  readonly candidates: readonly Candidate[];
  readonly settings: readonly FittedSetting[];
}

export async function withFittedCandidates(
  planned: PlannedScenario,
  groups: readonly FittedGroup[],
): Promise<PlannedScenario> {
  const { fitting, ...rest } = planned;
  const parts = listParts(planned);
  const firstPart = parts[0]!;
  const { members, plan, budgets } = findGroup(firstPart, groups)!;
  const rows = await Promise.all(
    budgets.map(async (_, budgetIndex): Promise<FittedRows> => {
      const ofParts = await Promise.all(
        parts.map((part, i) =>
          listFittedRows(part, findGroup(part, groups), budgetIndex, planned.scenario.parts && i),
        ),
      );
      return {
        candidates: ofParts.flatMap(({ candidates }) => candidates),
        // A fit can arrive at a setting that was also listed.
        settings: omitDuplicates(ofParts.flatMap(({ settings }) => settings)),
      };
    }),
  );
  const [strictest, ...looser] = budgets;
  const { settings } = rows[0]!;
  const otherBudgets = looser.map(
    (budget, i): BudgetFit => ({
      budget: budget.perHour,
      rateUnit: budget.written!.unit,
      observedTime: budget.observedTime,
      settings: rows[i + 1]!.settings,
    }),
  );
  const own = plan.tuning[members.indexOf(firstPart)];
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
  const others = members.filter((member) => member !== firstPart).map((member) => member.fitting!);
  return {
    ...rest,
    fit,
    ...(await planFittedObservers(planned, omitDuplicates(rows.flatMap(({ candidates }) => candidates)))),
    again: fitting!.describeCommand(
      canPasteSettings(planned, fit) ? { detectors: settings.map(({ argument }) => argument) } : { others },
    ),
  };
}

/** A cross-check gets the group of the scenario that it repeats. A part with only models has none. */
function findGroup(
  { id, repeats, fitting, scenario, candidates }: PlannedScenario,
  groups: readonly FittedGroup[],
): FittedGroup | undefined {
  const isOwn = (member: PlannedScenario): boolean =>
    [id, repeats].includes(member.id) &&
    member.candidates[0]!.pattern?.label === candidates[0]!.pattern?.label &&
    member.scenario.heartbeat.interval === scenario.heartbeat.interval;
  return fitting && groups.find(({ members }) => members.some(isOwn));
}

/** @param index the place of the part in the scenario, which its candidates carry if there are several */
async function listFittedRows(
  part: PlannedScenario,
  group: FittedGroup | undefined,
  budgetIndex: number,
  index: number | undefined,
): Promise<FittedRows> {
  const { candidates, fitting, scenario } = part;
  const budget = group?.budgets[budgetIndex];
  // A cross-check can have references of its own.
  const unfitted = await Promise.all(
    fitting
      ? fitting.references.map((reference) => applyFit(reference, leaveUnfitted('reference')))
      : candidates.map((model) => applyFit(model, leaveUnfitted('model of a system'))),
  );
  const all = [...(budget?.fitted ?? []), ...unfitted];
  const settings = all.map(({ setting, curves }) => {
    const tunedCurve = curves?.get(part);
    return tunedCurve ? { ...setting, tunedCurve } : setting;
  });
  const rows = all
    .flatMap(listRowsOfFit)
    .map((candidate) => (index === undefined ? candidate : { ...candidate, part: index }));
  return {
    candidates: await Promise.all(rows.map((row) => withConstantTimeout(row, scenario.heartbeat.interval))),
    settings: group ? explainUnproven(settings, group.plan, budget!) : settings,
  };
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
