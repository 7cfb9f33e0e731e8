/** Checks the lists of patterns in a definition, which is not always type-checked. */
import { isRegExp } from '../../../base/util/objects.ts';

/**
 * Throws unless the value is absent or a list of regular expressions.
 * @param field the path of the value in the definition, such as `run.leads`
 */
export function assertPatternList(field: string, value: unknown): void {
  if (value === undefined || value === null) return;
  if (isRegExp(value)) throw new TypeError(`${field} must be a list of patterns: write [${value}]`);
  if (Array.isArray(value) && value.every(isRegExp)) return;
  throw new TypeError(
    `${field} must be a list of regular expressions: write each between slashes, as in [/some words/], not in quotes`,
  );
}
