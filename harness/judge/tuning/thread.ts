/** The entry point of a worker thread in the replay pool. */
import { workerData } from 'node:worker_threads';
import { loopsFor } from './loops.ts';
import type { ReplayInput, ReplayTask } from './replay-input.ts';
import type { SettingResult } from './result.ts';
import { trySettings } from './task.ts';

const { input } = workerData as { input: ReplayInput };

export default async function work(task: ReplayTask): Promise<SettingResult[]> {
  return trySettings(task, input, await loopsFor(task.file ?? task.detector));
}
