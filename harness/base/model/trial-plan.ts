/** The plan of a trial, in which the time of every fault is fixed. */

import type { PatternConfiguration } from './candidate.ts';
import type { Link, Ms, NodeId } from './cluster.ts';
import type { FaultEvent } from './fault.ts';
import type { ChaosBounds } from './rules.ts';
import type { Scenario } from './scenario.ts';

/**
 * A fault that a chaos search drew. `at` counts from the end of the warm-up. All other keys besides `for` are
 * written as in a scenario file.
 */
export interface ChaosFault {
  readonly fault: string;
  readonly at: Ms;
  /** Absent if the fault lasts until the trial ends. */
  readonly for?: Ms;
  readonly [setting: string]: unknown;
}

/** The name of the implicit phase of a scenario that has no `phases`. */
export const IMPLICIT_PHASE_NAME = 'main';

/** A named part of a trial with its own faults. Its times are measured from the start of the trial. */
export interface PlannedPhase {
  readonly name: string;
  readonly from: Ms;
  readonly until: Ms;
  /** Whether the phase counts towards the results. */
  readonly score: boolean;
}

/** Everything that will happen in one trial, fixed in advance. Time 0 is the start of the warm-up. */
export interface TrialPlan {
  readonly scenario: Scenario;
  /** The position of the trial in its scenario, counted from 0. */
  readonly trialIndex: number;
  readonly seed: number;
  /**
   * The nodes of the cluster. Each node's first heartbeat is due at its `offset`, and further heartbeats
   * follow every interval.
   */
  readonly nodes: readonly { readonly id: NodeId; readonly offset: Ms }[];
  readonly links: readonly Link[];
  readonly phases: readonly PlannedPhase[];
  readonly faultEvents: readonly FaultEvent[];
  readonly end: Ms;
  /** The protocol of this trial. Absent if each node simply sends to its observers. */
  readonly pattern?: PatternConfiguration;
  /**
   * The position of the trial among those of its protocol or `part`, counted from 0. Trials with the same
   * number have the same faults and random numbers.
   */
  readonly repetition?: number;
  /** Set if only the candidates with this `interval` take part. It is also the interval of `scenario`. */
  readonly interval?: Ms;
  /** The index of the trial's part, if its scenario has `parts`. `scenario` is then that of the part. */
  readonly part?: number;
  /** The number of trials of all parts. Set with `part`, but not stored. */
  readonly trialCount?: number;
  /** Set if `scenario`, `phases`, `end` and the faults are timed for this trial's configuration alone. */
  readonly hasOwnTimes?: true;
  /** Set if the links replay a recording: the spans that add nothing of it, and count no false positives. */
  readonly uncounted?: readonly { readonly from: Ms; readonly until: Ms }[];
  /** How long programs run between being ready and time 0, so that faults meet another phase of their heartbeat. */
  readonly headStart?: Ms | undefined;
  /** The faults that a chaos search drew for this trial, and the longest bounds among its subjects. */
  readonly chaos?: { readonly faults: readonly ChaosFault[]; readonly bounds: ChaosBounds };
}

/**
 * The trials of a scenario. Plans are built on demand, because all plans of a long run would take too much
 * memory.
 */
export interface PlannedTrials {
  /** The indexes of the trials to run, in order: all of them, or those of one shard. */
  readonly trials: readonly number[];
  /** Builds the plan of a trial. Every call with the same index returns an equal plan. */
  planOf(trialIndex: number): TrialPlan;
}

/** Builds the plans of all trials at once. Suitable only for a small number of trials. */
export function buildAllTrialPlans({ trials, planOf }: PlannedTrials): TrialPlan[] {
  return trials.map(planOf);
}

/** Wraps plans that are already in memory as `PlannedTrials`. */
export function toPlannedTrials(plans: readonly TrialPlan[]): PlannedTrials {
  const byIndex = new Map(plans.map((plan) => [plan.trialIndex, plan]));
  return { trials: [...byIndex.keys()], planOf: (trialIndex) => byIndex.get(trialIndex)! };
}
