/** Reports the progress of a slow calibration, and ends one that takes too long. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import { findLoadingScope } from '../../../../base/util/loading/loading-scope.ts';
import { MINUTE } from '../../../../base/util/units.ts';

/** Most calibrations take seconds, and print nothing. Both are judgement calls. */
const PROGRESS_PERIOD_MS: Ms = 15_000;
const MAX_CALIBRATION_TIME_MS: Ms = 5 * MINUTE;

/** Time is counted in periods, so that the time in which flatline was suspended does not count. */
export async function limitCalibrationTime<Value>(
  { label, file }: { readonly label: string; readonly file: string },
  work: (stop: AbortSignal) => Promise<Value>,
): Promise<Value> {
  const scope = findLoadingScope();
  const limit = formatDurationSpaced(MAX_CALIBRATION_TIME_MS);
  const controller = new AbortController();
  let elapsed: Ms = 0;
  const timer = setInterval(() => {
    elapsed += PROGRESS_PERIOD_MS;
    if (elapsed >= MAX_CALIBRATION_TIME_MS) controller.abort();
    else
      scope?.log(`${label}: measuring the heartbeat, ${formatDurationSpaced(elapsed)} of at most ${limit}`);
  }, PROGRESS_PERIOD_MS);
  try {
    const value = await work(controller.signal);
    // A calibration can take a stopped trial for a wrong guess, and still return.
    if (!controller.signal.aborted) return value;
  } catch (error) {
    if (!controller.signal.aborted) throw error;
  } finally {
    clearInterval(timer);
  }
  throw new FlatlineError('invalid-file', `measuring the heartbeat did not end within ${limit}`, {
    where: file,
    fix: 'look for a timer that fires every few milliseconds, as with a delay of NaN or undefined; or export `settings`, `server` and `client`, so that nothing is measured',
  });
}
