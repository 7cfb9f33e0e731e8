/** Parses lists of the form `name=value,name=value`. */
import { didYouMean } from './suggest.ts';

export interface NameValueAssignment {
  readonly name: string;
  /** The text after the first `=`, which may contain further `=` signs. Undefined if there is no `=`. */
  readonly value: string | undefined;
  /** The whole assignment as the user wrote it, for error messages. */
  readonly text: string;
  /** True if an earlier assignment has the same name. Callers must reject the repetition or warn about it. */
  readonly isRepeated: boolean;
}

/** Parses assignments from a comma-separated string, or from a list that is already split. */
export function parseAssignments(list: string | readonly string[]): NameValueAssignment[] {
  const seen = new Set<string>();
  return (typeof list === 'string' ? list.split(',') : list).map((text) => {
    const equals = text.indexOf('=');
    const name = (equals < 0 ? text : text.slice(0, equals)).trim();
    const value = equals < 0 ? undefined : text.slice(equals + 1);
    const isRepeated = seen.has(name);
    seen.add(name);
    return { name, value, text, isRepeated };
  });
}

/**
 * Parses a list such as `a=1,b=2,flag`, and validates its names. A name without `=` gets an empty value.
 * @param known the valid names. A trailing `?` marks a name as optional.
 * @param what the subject of error messages
 * @throws RangeError for an unknown, repeated or missing name. The caller adds the location.
 */
export function parseKnownAssignments(
  text: string,
  known: readonly string[],
  what: string,
): Map<string, string> {
  const names = known.map((name) => name.replace('?', ''));
  const values = new Map<string, string>();
  for (const { name, value = '', isRepeated } of text === '' ? [] : parseAssignments(text)) {
    if (!names.includes(name)) {
      const takes = names.length > 0 ? `it takes ${names.join(', ')}` : 'it takes nothing';
      throw new RangeError(`${what} has no "${name}"${didYouMean(name, names) || `; ${takes}`}`);
    }
    if (isRepeated) throw new RangeError(`${what}: ${name} is set twice`);
    values.set(name, value.trim());
  }
  const missing = known.filter((name) => !name.endsWith('?') && !values.has(name));
  if (missing.length > 0) throw new RangeError(`${what} lacks ${missing.join(' and ')}`);
  return values;
}
