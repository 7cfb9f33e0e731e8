/** The entry point of a worker thread that records tuning trials and fits detectors. */

import type { MessagePort } from 'node:worker_threads';
import { containTask } from '../../base/side-effects/contain.ts';
import { asFlatlineError, type ErrorDetails } from '../../base/util/errors.ts';
import { type DetectorFitTask, fitDetector } from '../../judge/tuning/search/fit-detector.ts';
import { type RecordingTask, recordTrials } from './record-trials.ts';

export type FitThreadTask =
  | ({ readonly kind: 'record' } & RecordingTask)
  | ({ readonly kind: 'fit'; readonly statusPort: MessagePort } & DetectorFitTask);

/** An error is returned as plain data, because it would lose its code between threads. */
export type ValueOrFailure = { readonly value: unknown } | { readonly failure: ErrorDetails };

export default async function runInThread(task: FitThreadTask): Promise<ValueOrFailure> {
  try {
    if (task.kind === 'record') return { value: await containTask(() => recordTrials(task)) };
    return {
      value: await containTask(() => fitDetector(task, (status) => task.statusPort.postMessage(status))),
    };
  } catch (error) {
    return { failure: asFlatlineError(error).details };
  }
}
