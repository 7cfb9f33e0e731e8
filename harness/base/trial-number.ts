/**
 * Numbers trials for users. The trials of a real system and of its model alternate in a plan, so the index of
 * a trial is not the number that somebody who passed `--trials` expects.
 */
import type { PatternConfiguration, TrialPlan } from './model.ts';

type NumberedPlan = Pick<TrialPlan, 'trialIndex' | 'repetition' | 'pattern'>;

/** Whether this protocol carries the simulated heartbeats of a model, in a run of real systems. */
export function isModelPattern(pattern: PatternConfiguration | undefined): boolean {
  return pattern?.heartbeat !== undefined && !pattern.isProduct;
}

/** Returns the number of a trial, counted from 1. Each real system and each model counts its own trials. */
export function getTrialNumber({ trialIndex, repetition = trialIndex, pattern }: NumberedPlan): number {
  return (pattern?.isProduct || isModelPattern(pattern) ? repetition : trialIndex) + 1;
}

/** Names a trial in a sentence, as in `trial 2` or `simulated trial 2 of the model of etcd`. */
export function formatTrialName(plan: NumberedPlan): string {
  const name = `trial ${getTrialNumber(plan)}`;
  return isModelPattern(plan.pattern) ? `simulated ${name} of the ${plan.pattern!.label}` : name;
}
