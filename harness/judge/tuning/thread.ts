/** The entry point of a worker thread in the replay pool. */

import { workerData } from 'node:worker_threads';
import { containTask } from '../../base/side-effects/contain.ts';
import { loadReplayLoops } from './loops.ts';
import { type ReplayPoolResult, type ReplayPoolTask, runReplayPoolTask } from './pool-task.ts';
import type { ReplayInput } from './replay-input.ts';

const { input } = workerData as { input: ReplayInput };

export default async function work(task: ReplayPoolTask): Promise<ReplayPoolResult> {
  const loops = await loadReplayLoops(task.file ?? task.detector);
  return containTask(() => runReplayPoolTask(task, input, loops));
}
