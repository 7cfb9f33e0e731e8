/** Parses configuration labels, such as `phi threshold=8`. */
import type { Candidate } from '../../base/model.ts';

/**
 * Splits a label into the detector's name and its parameters, such as `threshold=8`. The name can contain
 * spaces, because a detector can be named after its file.
 */
export function splitLabelIntoNameAndParams({
  label,
  detector,
}: Pick<Candidate, 'label'> & Partial<Pick<Candidate, 'detector'>>): {
  readonly name: string;
  readonly params: readonly string[];
} {
  // The detector's known name is removed first, because the name itself may look like a parameter.
  const knownName = detector !== undefined && `${label} `.startsWith(`${detector} `) ? detector : '';
  const [name = '', ...params] = label.slice(knownName.length).split(/ (?=[^\s=]+=)/);
  return { name: knownName + name, params };
}
