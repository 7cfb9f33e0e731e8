/** The worker job that simulates and scores trials of a run. */

import { rejectUnsentFiles } from '../../../base/workers/user-files.ts';
import type { JobHandlerFactory } from '../../../base/workers/work.ts';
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

export const begin: JobHandlerFactory<SharedJobInput, SimulationJob, unknown> = async (input, files) => {
  const plan = input.followUp as ScoringPlan | undefined;
  const groups = input.groups as TrialAggregationPlan | undefined;
  for (const sentPlan of [plan, groups])
    rejectUnsentFiles(
      sentPlan?.candidates.flatMap((candidate) => [candidate, candidate.pattern]) ?? [],
      files,
    );
  const followUp = plan && createFollowUpFromScoringPlan(plan);
  const startSum = groups && (await createTrialAggregatorFactory(groups));
  return (job) => {
    rejectUnsentFiles(
      job.plans.map(({ pattern }) => pattern),
      files,
    );
    return runSimulationJob(job, followUp, startSum);
  };
};
