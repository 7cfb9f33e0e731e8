/** The entry point of a worker thread that simulates trials. */

import { isDeepStrictEqual } from 'node:util';
import { containTask } from '../../../base/side-effects/contain.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { runSimulationTask, type SimulationTask, type TrialResultOrFailure } from './task.ts';

let previousTask: Promise<unknown> = Promise.resolve();

/** Runs tasks one at a time. Further tasks arrive while a task is running, and wait for their turn. */
export default function enqueueTask(task: SimulationTask): Promise<TrialResultOrFailure[]> {
  const outcomes = previousTask.then(() => containTask(() => run(task)).catch(toFailure));
  previousTask = outcomes.catch(() => undefined);
  return outcomes;
}

function toFailure(error: unknown): TrialResultOrFailure[] {
  if (error instanceof FlatlineError) return [{ failure: error.details }];
  throw error;
}

/**
 * Measures how persistently the main thread is behind with recording trials. It rises by 1 for each task that
 * starts while the main thread is behind, and otherwise falls by 1.
 */
let backlogScore: number | undefined;
/**
 * Above this value of `backlogScore`, the worker thread scores its trials itself. Some backlog is tolerated,
 * because the main thread is slow at first.
 */
const MAX_BACKLOG_SCORE = 10;

/** Each task brings its own copy of its scenario's follow-up. Passing on the first keeps it started. */
let followUp: SimulationTask['followUp'];

/**
 * Runs a task, and leaves scoring to the main thread unless that thread cannot keep up. If every thread
 * scored trials, V8 would compile the scoring code in each thread, which takes longer than a short run.
 */
function run(task: SimulationTask): Promise<TrialResultOrFailure[]> {
  const { unrecorded, maxUnrecorded } = task.shared;
  backlogScore ??= task.initialBacklogScore ?? 0;
  backlogScore = Math.max(0, backlogScore + (Atomics.load(unrecorded, 0) > maxUnrecorded ? 1 : -1));
  if (!isDeepStrictEqual(task.followUp, followUp)) followUp = task.followUp;
  return runSimulationTask({ ...task, followUp: backlogScore > MAX_BACKLOG_SCORE ? followUp : undefined });
}
