/** The worker job that replays a trace through detector configurations. */

import { refuseForeign } from '../../../base/workers/user-files.ts';
import type { BeginWork } from '../../../base/workers/work.ts';
import { loopsFor } from '../../../judge/tuning/loops.ts';
import type { ReplayInput, ReplayTask } from '../../../judge/tuning/replay-input.ts';
import type { SettingResult } from '../../../judge/tuning/result.ts';
import { trySettings } from '../../../judge/tuning/task.ts';

export const begin: BeginWork<ReplayInput, ReplayTask, SettingResult[]> =
  async (input, files) => async (task) => {
    refuseForeign([task], files);
    return trySettings(task, input, await loopsFor(task.file ?? task.detector));
  };
