/** The entry point of a worker thread that records tuning trials and fits detectors. */
import { asFlatlineError, type ErrorDetails } from '../../base/util/errors.ts';
import { type DetectorFitTask, fitDetector } from '../../judge/tuning/search/fit-detector.ts';
import { type RecordingTask, recordTrials } from './record-trials.ts';

export type FitThreadTask =
  | ({ readonly kind: 'record' } & RecordingTask)
  | ({ readonly kind: 'fit' } & DetectorFitTask);

/** An error is returned as plain data, because it would lose its code between threads. */
export type ValueOrFailure = { readonly value: unknown } | { readonly failure: ErrorDetails };

export default async function runInThread(task: FitThreadTask): Promise<ValueOrFailure> {
  try {
    return { value: await (task.kind === 'fit' ? fitDetector(task) : recordTrials(task)) };
  } catch (error) {
    return { failure: asFlatlineError(error).details };
  }
}
