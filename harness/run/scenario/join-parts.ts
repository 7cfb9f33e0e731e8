/** Joins the parts of a scenario, which were planned one by one. */
import type { Candidate } from '../../base/model/candidate.ts';
import { orderTrials } from '../../base/model/parts.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { combineScenarioChecks } from './combine-checks.ts';

/**
 * The first part identifies the scenario.
 * @param listed the configurations in the order in which the user gave them
 */
export function joinParts(parts: readonly PlannedScenario[], listed: readonly Candidate[]): PlannedScenario {
  const first = parts[0]!;
  const positions = new Map(listed.map(({ label }, i) => [label, i]));
  const getPlace = (part: number): Pick<Candidate, 'interval' | 'part'> => ({
    interval: parts[part]!.scenario.heartbeat.interval,
    ...(parts.length > 1 && { part }),
  });
  // The references suit only the scenario's own interval, so at most one part has any.
  const ofParts = parts.map(
    ({ fitting }, part) =>
      fitting && {
        ...fitting,
        references: fitting.references.map((other) => ({ ...other, ...getPlace(part) })),
      },
  );
  const joined: PlannedScenario = {
    ...first,
    candidates: parts
      .flatMap(({ candidates }, part) => candidates.map((candidate) => ({ ...candidate, ...getPlace(part) })))
      .sort((a, b) => positions.get(a.label)! - positions.get(b.label)!),
    planOf: (trialIndex) => ({ ...first.planOf(trialIndex), ...getPlace(0) }),
    ...parts.map(pickRetiming).findLast(({ retimed }) => retimed?.scaledBy ?? retimed?.minCrashLength),
    ...(ofParts[0] && { fitting: { ...ofParts[0], ofParts } }),
    ...(first.withTrials && {
      withTrials: async (trials, part = 0) =>
        joinParts(parts.with(part, await parts[part]!.withTrials!(trials)), listed),
    }),
  };
  return parts.length === 1
    ? joined
    : { ...joined, ...interleaveTrials(parts), checks: combineScenarioChecks(parts) };
}

/** The notices about lengthened times are for the whole scenario. */
function pickRetiming({ retimed, stretch }: PlannedScenario): Pick<PlannedScenario, 'retimed' | 'stretch'> {
  return { ...(retimed && { retimed }), ...(stretch && { stretch }) };
}

export function interleaveTrials(
  parts: readonly PlannedScenario[],
): Pick<PlannedScenario, 'scenario' | 'trials' | 'planOf' | 'chaos'> {
  const scenarios = parts.map(({ scenario }) => scenario);
  const count = sumBy(scenarios, ({ trials }) => trials);
  const inPart = <T>(trialIndex: number, use: (planned: PlannedScenario, repetition: number) => T): T => {
    const { part, repetition } = orderTrials(scenarios).turns[trialIndex]!;
    return use(parts[part]!, repetition);
  };
  const renumber = (plan: TrialPlan, trialIndex: number): TrialPlan => ({
    ...plan,
    ...orderTrials(scenarios).turns[trialIndex]!,
    trialIndex,
    trialCount: count,
    interval: plan.scenario.heartbeat.interval,
    hasOwnTimes: true,
  });
  return {
    scenario: { ...scenarios[0]!, trials: count, parts: scenarios },
    trials: Array.from({ length: count }, (_, i) => i),
    planOf: (index) => inPart(index, ({ planOf }, own) => renumber(planOf(own), index)),
    ...(parts[0]!.chaos && {
      chaos: {
        getWindow: (index) => inPart(index, ({ chaos }, own) => chaos!.getWindow(own)),
        drawFault: (index, at) => inPart(index, ({ chaos }, own) => chaos!.drawFault(own, at)),
        planWith: (index, faults) =>
          inPart(index, ({ chaos }, own) => renumber(chaos!.planWith(own, faults), index)),
      },
    }),
  };
}
