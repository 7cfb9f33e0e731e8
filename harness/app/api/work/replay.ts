/** The worker job that replays a trace through detector configurations. */

import { rejectUnsentFiles } from '../../../base/workers/user-files.ts';
import type { JobHandlerFactory } from '../../../base/workers/work.ts';
import { loadReplayLoops } from '../../../judge/tuning/loops.ts';
import {
  type ReplayPoolResult,
  type ReplayPoolTask,
  runReplayPoolTask,
} from '../../../judge/tuning/pool-task.ts';
import type { ReplayInput } from '../../../judge/tuning/replay-input.ts';

export const begin: JobHandlerFactory<ReplayInput, ReplayPoolTask, ReplayPoolResult> =
  async (input, files) => async (task) => {
    rejectUnsentFiles([task], files);
    return runReplayPoolTask(task, input, await loadReplayLoops(task.file ?? task.detector));
  };
