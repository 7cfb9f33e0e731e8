/** The worker job that replays a trace through detector configurations. */

import { rejectUnsentFiles } from '../../../base/workers/user-files.ts';
import type { JobHandlerFactory } from '../../../base/workers/work.ts';
import { loopsFor } from '../../../judge/tuning/loops.ts';
import type { ReplayInput, ReplayTask } from '../../../judge/tuning/replay-input.ts';
import type { SettingResult } from '../../../judge/tuning/result.ts';
import { trySettings } from '../../../judge/tuning/task.ts';

export const begin: JobHandlerFactory<ReplayInput, ReplayTask, SettingResult[]> =
  async (input, files) => async (task) => {
    rejectUnsentFiles([task], files);
    return trySettings(task, input, await loopsFor(task.file ?? task.detector));
  };
