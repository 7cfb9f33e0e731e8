/** The work of simulated trials, from which their number is chosen. */
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';

/** A high budget needs little time, but the mean detection time still needs crashes. A judgement call. */
export const MIN_TRIALS = 8;

/** Setting up a trial, and applying a fault, take about as long as simulating so many heartbeats. */
const HEARTBEATS_PER_TRIAL_SETUP = 10_000;
const HEARTBEATS_PER_FAULT_EVENT = 50;

/** A turn of an observer takes about as long as recording and replaying so many heartbeats. */
const HEARTBEATS_PER_OBSERVER_TURN = 5;

export function estimateTrialCostInHeartbeats({
  links,
  end,
  scenario,
  faultEvents,
  pattern,
}: TrialPlan): number {
  const weight = pattern?.kind === 'observer' ? HEARTBEATS_PER_OBSERVER_TURN : 1;
  const overhead = HEARTBEATS_PER_TRIAL_SETUP + HEARTBEATS_PER_FAULT_EVENT * faultEvents.length;
  return (weight * links.length * end) / scenario.heartbeat.interval + overhead;
}

/** Protocols and real systems take turns in the trials. */
export function countTurns({ candidates }: PlannedScenario): number {
  return new Set(candidates.map(({ pattern }) => pattern?.label)).size;
}
