/** The entry point of a worker thread in the replay pool. */
import { workerData } from 'node:worker_threads';
import { loadReplayLoops } from './loops.ts';
import type { ReplayInput, ReplayTask } from './replay-input.ts';
import type { ConfigurationReplayResult } from './result.ts';
import { runReplayTask } from './task.ts';

const { input } = workerData as { input: ReplayInput };

export default async function work(task: ReplayTask): Promise<ConfigurationReplayResult[]> {
  return runReplayTask(task, input, await loadReplayLoops(task.file ?? task.detector));
}
