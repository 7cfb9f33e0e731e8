/** The worker job that simulates and scores trials of a run. */

import { refuseForeign } from '../../../base/workers/user-files.ts';
import type { BeginWork } from '../../../base/workers/work.ts';
import {
  createFollowUpFromScoringPlan,
  createTrialAggregatorFactory,
  type TrialAggregationPlan,
} from '../../../judge/scoring/follow-up.ts';
import type { ScoringPlan } from '../../../judge/scoring/trial.ts';
import {
  runSimulationJob,
  type SharedJobInput,
  type SimulationJob,
} from '../../../run/cluster/simulated/remote.ts';

export const begin: BeginWork<SharedJobInput, SimulationJob, unknown> = async (input, files) => {
  const plan = input.followUp as ScoringPlan | undefined;
  const groups = input.groups as TrialAggregationPlan | undefined;
  for (const sentPlan of [plan, groups])
    refuseForeign(sentPlan?.candidates.flatMap((candidate) => [candidate, candidate.pattern]) ?? [], files);
  const followUp = plan && createFollowUpFromScoringPlan(plan);
  const startSum = groups && (await createTrialAggregatorFactory(groups));
  return (job) => {
    refuseForeign(
      job.plans.map(({ pattern }) => pattern),
      files,
    );
    return runSimulationJob(job, followUp, startSum);
  };
};
