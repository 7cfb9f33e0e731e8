/** Finds the errors that a detector has only when it is old, such as those of a counter that overflows. */
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { collectProbeTimeouts } from '../../../base/timeout-probe.ts';
import { UNREAD } from '../../../base/upcoming-heartbeats.ts';
import { messageWithSourceLocation } from '../../../base/util/error-place.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { cacheDetectorProbe } from '../../../candidates/traits/probe-cache.ts';

/** An old detector threw an error, or returned a deadline that is not a number. */
export class OldAgeFailure extends Error {
  constructor(cause: unknown, age: number) {
    super(
      `within ${age.toLocaleString('en-US')} heartbeats of one peer: ${messageWithSourceLocation(cause)}`,
    );
  }
}

/** A refusal is a limit of flatline's replay, and not an error of the detector. */
export function isDetectorError(error: unknown): boolean {
  return !(error instanceof FlatlineError) || error.code === 'detector-failed';
}

export function requireNumbers(deadlines: Float64Array): Float64Array {
  if (deadlines.includes(Number.NaN)) throw new RangeError('a deadline is not a number');
  return deadlines;
}

/** Whether a configuration is known to work at an age. Aging is slow, so that is found out once. */
export const getAgeRecord = cacheDetectorProbe((): { works: boolean } => ({ works: false }));

/** Throws an `OldAgeFailure` if a detector does not get through `count` punctual heartbeats. */
export function probeOldAge(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
  count: number,
): void {
  const record = getAgeRecord(definition, params, interval, count);
  if (record.works) return;
  const arrivalOf = (seq: number): Ms => seq * interval;
  const horizonOf = (seq: number): Ms => (seq === count - 1 ? Number.POSITIVE_INFINITY : UNREAD);
  try {
    const detector = definition.create(params, { interval });
    requireNumbers(collectProbeTimeouts(detector, { count, interval, arrivalOf, horizonOf }));
  } catch (error) {
    if (isDetectorError(error)) throw new OldAgeFailure(error, count);
  }
  record.works = true;
}
