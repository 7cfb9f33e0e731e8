/** Fits the observer of a group to each budget. */
import { doesThresholdApplyToRow } from '../../../judge/scoring/checks/checks.ts';
import { leaveUnfitted } from '../../../judge/tuning/search/fit-detector.ts';
import { applyFit } from '../candidates.ts';
import type { FittedBudget, FittedGroup } from '../fitted-scenario.ts';
import type { PlannedBudget, PlannedGroup } from '../group-plan.ts';
import { ObserverSearch } from './search.ts';
import { ObserverSettings } from './settings.ts';

export async function fitObserverGroup(group: PlannedGroup, stop: AbortSignal): Promise<FittedGroup> {
  const budgets: FittedBudget[] = [];
  for (const budget of group.budgets.toReversed()) budgets.unshift(await fitToBudget(group, budget, stop));
  return { ...group, budgets };
}

async function fitToBudget(
  { members, plan }: PlannedGroup,
  budget: PlannedBudget,
  stop: AbortSignal,
): Promise<FittedBudget> {
  const { candidate, reasonNotToFit, progress } = budget.searches[0]!;
  const limits = members.map(({ checks, scenario, minToleratedPause }) => ({
    thresholds: checks.thresholds.filter((threshold) => doesThresholdApplyToRow(threshold, candidate)),
    rankedTrials: scenario.trials,
    minToleratedPause,
  }));
  const goal = { budget: budget.perHour, trialShare: budget.trialShare, limits };
  const onStatus = progress.update;
  onStatus({ fraction: 0, best: undefined });
  const settings = await ObserverSettings.open(candidate, members[0]!.scenario);
  const margin = reasonNotToFit ? undefined : await settings.chooseMargin();
  const fit = margin && (await new ObserverSearch({ ...plan, settings, margin, goal, stop, onStatus }).run());
  progress.isDone = true;
  const fitted = await applyFit(candidate, fit ?? leaveUnfitted(reasonNotToFit ?? 'no usable setting'));
  const curves = new Map(members.map((member, i) => [member, fit?.curves[i]]));
  return { ...budget, fitted: [{ ...fitted, curves }], observedTime: fit?.observedTime ?? 0 };
}
