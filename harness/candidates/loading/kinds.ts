/** Classifies a candidate's detector by where it comes from, without loading it. */
import type { Candidate } from '../../base/model/candidate.ts';

/** The prefix of a candidate's `file` if the detector was passed to the API as an object. */
export const OBJECT_DETECTOR_PREFIX = 'object:';

/** Returns whether a detector was passed as an object, and so exists only in this thread. */
export function isObjectDetector(file: string | undefined): boolean {
  return file?.startsWith(OBJECT_DETECTOR_PREFIX) === true;
}

/**
 * Returns whether a candidate cannot run inside the observer processes of a live run. That applies to
 * protocols, monitors, detector objects and external programs. They are scored from the trace afterwards.
 */
export function isScoredByReplay(candidate: Pick<Candidate, 'file' | 'pattern' | 'isMonitor'>): boolean {
  const { file, pattern, isMonitor = false } = candidate;
  return isMonitor || pattern !== undefined || isObjectDetector(file) || isExternalProgram(file);
}

/**
 * Returns whether a detector is an external program. Such detectors are slow, because each heartbeat is a
 * round trip to the process.
 */
export function isExternalProgram(file: string | undefined): boolean {
  return file !== undefined && !isObjectDetector(file) && !/\.[cm]?[jt]s$/.test(file);
}

/** Returns an observer's candidate as that of its detector alone, which `loadDetector` loads with its behaviour. */
export function withoutOwnTrials(candidate: Candidate): Candidate {
  const { pattern, ...detector } = candidate;
  return pattern?.kind === 'observer' ? detector : candidate;
}
