/** The worker job that replays a trace through detector configurations. */

import { rejectUnsentFiles } from '../../../base/workers/user-files.ts';
import type { JobHandlerFactory } from '../../../base/workers/work.ts';
import { loadReplayLoops } from '../../../judge/tuning/loops.ts';
import type { ReplayInput, ReplayTask } from '../../../judge/tuning/replay-input.ts';
import type { ConfigurationReplayResult } from '../../../judge/tuning/result.ts';
import { runReplayTask } from '../../../judge/tuning/task.ts';

export const begin: JobHandlerFactory<ReplayInput, ReplayTask, ConfigurationReplayResult[]> =
  async (input, files) => async (task) => {
    rejectUnsentFiles([task], files);
    return runReplayTask(task, input, await loadReplayLoops(task.file ?? task.detector));
  };
