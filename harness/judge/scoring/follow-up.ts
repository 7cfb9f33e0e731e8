/** Scores simulated trials on the threads that ran them. */
import type { PlannedScenario } from '../../base/model.ts';
import type { FollowUp, GroupSum, StartFollowUp } from '../../trace/follow-up.ts';
import type { JudgedScenario } from './aggregation/candidate-tally.ts';
import { ScenarioTally, sumsOnly } from './aggregation/scenario-tally.ts';
import { type ScoringPlan, scoringPlan, type TrialScore, TrialScorer } from './trial.ts';

export function scoringFollowUp(planned: PlannedScenario): FollowUp {
  return followUpWith(scoringPlan(planned));
}

export function followUpWith(plan: ScoringPlan): FollowUp {
  return { module: import.meta.url, plan };
}

/** Threads load it by the address of this file. */
export const followUp: StartFollowUp<ScoringPlan, TrialScore> = async (plan) => {
  const scorer = await TrialScorer.create(plan);
  return (trial) => scorer.score(trial);
};

/** What a process elsewhere needs to add up trials itself. Plain data. */
export interface SummingPlan extends ScoringPlan {
  readonly judged: JudgedScenario;
}

export function summingPlan(planned: PlannedScenario): SummingPlan {
  const { scenario, seed, cluster, checks } = planned;
  return { ...scoringPlan(planned), judged: { scenario, seed, cluster, checks } };
}

/**
 * Each call starts a new sum.
 * @returns a function that takes whether these trials may be among those that are kept one by one
 */
export async function groupSums({ judged, ...plan }: SummingPlan): Promise<(isEarly: boolean) => GroupSum> {
  const scorer = await TrialScorer.create(plan);
  return (isEarly) => {
    const tally = new ScenarioTally(judged, plan.candidates, scorer.definitions, plan.phases);
    return {
      add: (trial) => void tally.add(trial, scorer.score(trial)),
      get parts() {
        return isEarly ? tally.parts : sumsOnly(tally.parts);
      },
    };
  };
}
