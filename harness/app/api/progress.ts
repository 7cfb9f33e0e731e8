/**
 * Converts the progress of a run to events such as `trial-ended`, for other programs and for the `onProgress`
 * option.
 */
import { basename } from 'node:path';
import type { RunEvent } from '../../../reports/jsonl.ts';
import { type Progress, silentProgress, type TrialProgressInfo } from '../../base/progress.ts';

export function createProgressEmitter(emit: ((event: RunEvent) => void) | undefined): Progress {
  if (!emit) return silentProgress;
  let run = '';
  const trialFields = ({ scenario, trialIndex, trialCount }: TrialProgressInfo) => ({
    scenario,
    trial: trialIndex + 1,
    trials: trialCount,
  });
  return {
    ...silentProgress,
    recording: (folder) => {
      if (run) return;
      run = basename(folder);
      emit({ event: 'run-started', run, schema: 'flatline-events/1', folder });
    },
    begun: (trial) => emit({ event: 'trial-started', run, ...trialFields(trial) }),
    ended: (trial, how, why) => {
      const { again } = trial;
      emit({
        event: 'trial-ended',
        run,
        ...trialFields(trial),
        // The schema of the events has no outcome for a skipped trial.
        how: how === 'skipped' ? 'interrupted' : how,
        ...(why !== undefined && { why }),
        again,
      });
    },
    judging: () => emit({ event: 'scoring', run }),
  };
}
