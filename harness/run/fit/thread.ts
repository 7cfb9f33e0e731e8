/** The entry point of a worker thread that fits detectors. */
import { asFlatlineError, type ErrorDetails } from '../../base/util/errors.ts';
import {
  type DetectorFit,
  type DetectorFitTask,
  fitDetector,
} from '../../judge/tuning/search/fit-detector.ts';

/** An error is returned as plain data, because it would lose its code between threads. */
export type FitOrFailure = { readonly fit: DetectorFit } | { readonly failure: ErrorDetails };

export default async function fitInThread(task: DetectorFitTask): Promise<FitOrFailure> {
  try {
    return { fit: await fitDetector(task) };
  } catch (error) {
    return { failure: asFlatlineError(error).details };
  }
}
