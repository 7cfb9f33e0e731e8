/**
 * Converts a candidate to and from the form that traces store and that `merge` hashes. That form has what the
 * user wrote only as part of the label.
 */
import type { Candidate } from '../base/model/candidate.ts';
import { parseAssignments } from '../base/util/assignments.ts';
import { type WithStoredPattern, withRestoredPattern, withStoredPattern } from './stored-pattern.ts';

type WrittenFields = Pick<Candidate, 'modelledSystem' | 'writtenParams'>;

export type StoredCandidate = WithStoredPattern<Omit<Candidate, keyof WrittenFields>>;

/** Matches the label of a system's model, such as `system:akka ×0.1 threshold=12`. */
const MODEL_LABEL = /^system:(?<system>.+?)(?: ×\S+)?(?<params>(?: [^\s=]+=\S+)*)$/;

export function toStoredCandidate(candidate: Candidate): StoredCandidate {
  const { modelledSystem: _system, writtenParams: _params, ...stored } = candidate;
  return withStoredPattern(stored);
}

export function restoreCandidate(stored: StoredCandidate): Candidate {
  // A protocol or a real system that detects failures itself is no model, whatever its name.
  const hasDetector = stored.pattern?.counts === undefined;
  return { ...withRestoredPattern(stored), ...(hasDetector && parseStoredModelLabel(stored.label)) };
}

/** Returns no fields for a label that is not that of a system's model. */
function parseStoredModelLabel(label: string): WrittenFields {
  const { system, params = '' } = MODEL_LABEL.exec(label)?.groups ?? {};
  if (system === undefined) return {};
  const assignments = parseAssignments(params.split(' ').filter(Boolean));
  return {
    modelledSystem: system,
    writtenParams: Object.fromEntries(assignments.map(({ name, value = '' }) => [name, value])),
  };
}
