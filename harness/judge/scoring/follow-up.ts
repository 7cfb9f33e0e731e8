/**
 * Scores simulated trials on the worker threads that ran them. A follow-up is a function that a worker
 * applies to each trial that it finishes.
 */
import type { PlannedScenario } from '../../base/model.ts';
import type { TrialFollowUp, TrialFollowUpFactory, TrialGroupAccumulator } from '../../trace/follow-up.ts';
import type { ScenarioScoringInput } from './aggregation/candidate-tally.ts';
import { dropIndividualCrashes, ScenarioTally } from './aggregation/scenario-tally.ts';
import { buildScoringPlan, type ScoringPlan, type TrialScore, TrialScorer } from './trial.ts';

/** Returns the follow-up that makes worker threads score each trial of a scenario. */
export function createScoringFollowUp(planned: PlannedScenario): TrialFollowUp {
  return createFollowUpFromScoringPlan(buildScoringPlan(planned));
}

export function createFollowUpFromScoringPlan(plan: ScoringPlan): TrialFollowUp {
  return { module: import.meta.url, plan };
}

/**
 * Creates the function that scores each finished trial. Worker threads import this export by the module URL
 * of this file.
 */
export const followUp: TrialFollowUpFactory<ScoringPlan, TrialScore> = async (plan) => {
  const scorer = await TrialScorer.create(plan);
  return (trial) => scorer.score(trial);
};

/** Everything that a remote worker needs to score and aggregate trials itself, as serialisable data. */
export interface TrialAggregationPlan extends ScoringPlan {
  readonly judged: ScenarioScoringInput;
}

export function buildTrialAggregationPlan(planned: PlannedScenario): TrialAggregationPlan {
  const { scenario, seed, cluster, checks } = planned;
  return { ...buildScoringPlan(planned), judged: { scenario, seed, cluster, checks } };
}

/**
 * Loads the detectors of a plan and returns a factory of accumulators. Each accumulator scores and aggregates
 * one group of trials.
 * @returns the factory. Its `isEarly` argument says whether the group may be among the first trials, whose
 * per-trial details are kept.
 */
export async function createTrialAggregatorFactory({
  judged,
  ...plan
}: TrialAggregationPlan): Promise<(isEarly: boolean) => TrialGroupAccumulator> {
  const scorer = await TrialScorer.create(plan);
  return (isEarly) => {
    const tally = new ScenarioTally(judged, plan.candidates, scorer.definitions, plan.phases);
    return {
      add: (trial) => void tally.add(trial, scorer.score(trial)),
      get parts() {
        return isEarly ? tally.parts : dropIndividualCrashes(tally.parts);
      },
    };
  };
}
