/** Consecutive trials of a scenario that one thread simulates. */
import type { TrialPlan } from '../../../base/model.ts';
import { asFlatlineError, type ErrorDetails } from '../../../base/util/errors.ts';
import type { FollowUp, StartFollowUp } from '../../../trace/follow-up.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { simulate } from './simulate.ts';

export interface Task {
  readonly plans: readonly TrialPlan[];
  readonly followUp: FollowUp | undefined;
  /** Index of the first one in `SharedState.reached`. */
  readonly place: number;
  /** Of earlier trials that are recorded and scored. */
  readonly memory: readonly SharedArrayBuffer[];
  readonly shared: SharedState;
}

/** Memory that all threads share. */
interface SharedState {
  /** The first element is 1 when all threads must stop. */
  readonly stop: Int32Array<SharedArrayBuffer>;
  /** The first element is the number of tasks that are over but not recorded yet. */
  readonly unrecorded: Int32Array<SharedArrayBuffer>;
  /** With more of them, the main thread cannot keep up. */
  readonly mostUnrecorded: number;
  /** The virtual time that each trial has reached, ms. */
  readonly reached: Float64Array<SharedArrayBuffer>;
}

/** Without the plan, which the other side has. Errors are plain data, because they cross threads. */
export type TaskOutcome =
  | { readonly trial: Omit<RecordedTrial, 'plan'>; readonly followedUp: unknown }
  | { readonly failure: ErrorDetails };

/** Stops at the first failure, and when all threads must stop. */
export async function runTask({ plans, followUp, place, memory, shared }: Task): Promise<TaskOutcome[]> {
  const { stop, unrecorded, reached } = shared;
  const outcomes: TaskOutcome[] = [];
  const follow = followUp && (await startFollowUp(followUp));
  for (const [i, plan] of plans.entries()) {
    if (Atomics.load(stop, 0) === 1) break;
    try {
      const recorded = await simulate(plan, {
        stopped: () => Atomics.load(stop, 0) === 1,
        reached: (now) => {
          reached[place + i] = now;
        },
        memory: memory[i],
      });
      const { plan: _, ...trial } = recorded;
      outcomes.push({ trial, followedUp: follow?.(recorded) });
    } catch (error) {
      outcomes.push({ failure: asFlatlineError(error).details });
      break;
    }
  }
  Atomics.add(unrecorded, 0, 1);
  return outcomes;
}

async function startFollowUp({ module, plan }: FollowUp) {
  const { followUp } = (await import(module)) as { followUp: StartFollowUp<unknown, unknown> };
  return followUp(plan);
}
