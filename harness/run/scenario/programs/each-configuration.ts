/**
 * Plans each real system of a run by itself, so that its trials and checks do not depend on its neighbours.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { PlannedScenario, SkippedRow } from '../../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { ResolvedRealSystems } from '../../../candidates/programs/real-systems.ts';
import { combineScenarioChecks } from '../combine-checks.ts';
import { InapplicableScenarioError } from '../inapplicable.ts';
import type { ParsedScenario } from '../parse.ts';

/** @param trials replaces the number of trials of each system */
type SystemPlanner = (systems: ResolvedRealSystems, trials?: number) => Promise<PlannedScenario>;

/** Leaves out the systems to which the scenario does not apply, and throws if none is left. */
export async function planEachConfiguration(
  parsed: ParsedScenario,
  systems: ResolvedRealSystems,
  plan: SystemPlanner,
): Promise<PlannedScenario> {
  const labels = listSystemLabels(systems);
  if (labels.length === 1 || !followsSubject(parsed)) return plan(systems);

  const alone = new Map<string, PlannedScenario>();
  const skippedRows: SkippedRow[] = [];
  for (const label of labels) {
    try {
      alone.set(label, await plan(selectSystems(systems, [label])));
    } catch (error) {
      if (!(error instanceof InapplicableScenarioError) || skippedRows.length === labels.length - 1)
        throw error;
      skippedRows.push({ row: label, reason: error.reason, hasNoTrials: true });
    }
  }

  const shared = await planTogether(selectSystems(systems, [...alone.keys()]), plan);
  const trials = countRepetitions(shared);
  const own: PlannedScenario[] = [];
  for (const [label, planned] of alone)
    own.push(
      countRepetitions(planned) === trials ? planned : await plan(selectSystems(systems, [label]), trials),
    );
  return {
    ...shared,
    ...interleaveTrials(shared, own),
    checks: combineScenarioChecks(own),
    ...(skippedRows.length > 0 && { skippedRows }),
  };
}

/**
 * Returns the shared plan, which identifies the scenario and decides the number and order of the trials. It
 * is timed for the largest interval and timeout of all systems. If these are too slow together, it is timed
 * for the first system.
 */
async function planTogether(systems: ResolvedRealSystems, plan: SystemPlanner): Promise<PlannedScenario> {
  try {
    return await plan(systems);
  } catch (error) {
    if (!(error instanceof InapplicableScenarioError)) throw error;
    return plan({ ...systems, timedFor: systems.patterns[0]!.label });
  }
}

/**
 * Whether a scenario depends on the system under test. If it does not, it is a benchmark: all systems meet
 * the same faults, which are stretched for the slowest.
 */
function followsSubject({ relative, body: { chaos, needs = [], adapt = [] } }: ParsedScenario): boolean {
  return (
    relative.length > 0 ||
    chaos !== undefined ||
    needs.length > 0 ||
    adapt.some((kind) => kind !== 'settling')
  );
}

function listSystemLabels({ candidates }: ResolvedRealSystems): string[] {
  return candidates.filter(({ modelOf }) => modelOf === undefined).map(({ label }) => label);
}

/** Keeps the systems with these labels, and their models. */
function selectSystems(systems: ResolvedRealSystems, labels: readonly string[]): ResolvedRealSystems {
  const isSelected = listSystemLabels(systems).map((label) => labels.includes(label));
  const candidates = systems.candidates.filter(({ label, modelOf }) => labels.includes(modelOf ?? label));
  return {
    ...systems,
    candidates,
    patterns: systems.patterns.filter(({ label }) => hasPattern(candidates, label)),
    configured: systems.configured.filter((_, i) => isSelected[i]),
    allowances: systems.allowances.filter((_, i) => isSelected[i]),
    electing: systems.electing.filter(({ label }) => labels.includes(label)),
  };
}

function hasPattern(candidates: readonly Candidate[], label: string): boolean {
  return candidates.some(({ pattern }) => pattern?.label === label);
}

function countRepetitions({ trials, candidates }: PlannedScenario): number {
  return trials.length / candidates.length;
}

/** Lets the trials of each configuration take the turns that they have in the shared plan. */
function interleaveTrials(
  shared: PlannedScenario,
  own: readonly PlannedScenario[],
): Pick<PlannedScenario, 'planOf' | 'chaos'> {
  const { trials } = shared.scenario;
  const hasOwnTimes = own.some(
    ({ scenario }) => !isDeepStrictEqual({ ...scenario, trials }, shared.scenario),
  );
  const turns = shared.candidates.map((_, turn) => {
    const { label } = shared.planOf(turn).pattern!;
    const planned = own.find(({ candidates }) => hasPattern(candidates, label))!;
    return {
      planned,
      first: planned.trials.find((index) => planned.planOf(index).pattern!.label === label)!,
    };
  });
  const getOwner = (trialIndex: number): PlannedScenario => turns[trialIndex % turns.length]!.planned;
  const toOwnIndex = (trialIndex: number): number => {
    const { planned, first } = turns[trialIndex % turns.length]!;
    return first + Math.floor(trialIndex / turns.length) * planned.candidates.length;
  };
  const renumber = (plan: TrialPlan, trialIndex: number): TrialPlan => ({
    ...plan,
    trialIndex,
    scenario: { ...plan.scenario, trials },
    ...(hasOwnTimes && { hasOwnTimes }),
  });
  const planOf = (index: number): TrialPlan => renumber(getOwner(index).planOf(toOwnIndex(index)), index);
  if (!shared.chaos) return { planOf };
  return {
    planOf,
    chaos: {
      getWindow: (index) => getOwner(index).chaos!.getWindow(toOwnIndex(index)),
      drawFault: (index, at) => getOwner(index).chaos!.drawFault(toOwnIndex(index), at),
      planWith: (index, faults) =>
        renumber(getOwner(index).chaos!.planWith(toOwnIndex(index), faults), index),
    },
  };
}
