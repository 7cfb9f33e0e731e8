/** The kinds of task that the replay pool runs, in this thread, in another or on a worker. */
import type { ReplayInput, ReplayTask } from './replay-input.ts';
import type { ConfigurationReplayResult } from './result.ts';
import { runTraceSearch, type TraceSearchAnswer, type TraceSearchTask } from './search/trace-search.ts';
import { type ReplayLoopClasses, runReplayTask } from './task.ts';

export type ReplayPoolTask = ReplayTask | TraceSearchTask;

export type ReplayPoolResult<Task extends ReplayPoolTask = ReplayPoolTask> = Task extends TraceSearchTask
  ? TraceSearchAnswer[]
  : ConfigurationReplayResult[];

export function isTraceSearchTask(task: ReplayPoolTask): task is TraceSearchTask {
  return 'kind' in task;
}

export function runReplayPoolTask<Task extends ReplayPoolTask>(
  task: Task,
  input: ReplayInput,
  loops: ReplayLoopClasses,
): Promise<ReplayPoolResult<Task>> {
  const result = isTraceSearchTask(task) ? runTraceSearch(task, input) : runReplayTask(task, input, loops);
  return result as Promise<ReplayPoolResult<Task>>;
}
