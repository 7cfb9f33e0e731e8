/** The one parser of `name=value,name=value`. */
import { didYouMean } from './suggest.ts';

export interface Assignment {
  readonly name: string;
  /** Everything after the first `=`, so a value may contain more of them. Undefined without any. */
  readonly value: string | undefined;
  /** As written, for errors. */
  readonly text: string;
  /** An earlier assignment has the same name. Callers must refuse this or warn of it. */
  readonly isRepeated: boolean;
}

/** @param list separated by commas, or already split */
export function parseAssignments(list: string | readonly string[]): Assignment[] {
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
 * Reads `a=1,b=2,flag`. The value of a flag is an empty text.
 * @param known all valid names; a trailing `?` marks optional ones
 * @param what the subject of error messages
 * @throws RangeError without a place, which only the caller knows
 */
export function readSettings(text: string, known: readonly string[], what: string): Map<string, string> {
  const names = known.map((name) => name.replace('?', ''));
  const settings = new Map<string, string>();
  for (const { name, value = '', isRepeated } of text === '' ? [] : parseAssignments(text)) {
    if (!names.includes(name)) {
      const takes = names.length > 0 ? `it takes ${names.join(', ')}` : 'it takes nothing';
      throw new RangeError(`${what} has no "${name}"${didYouMean(name, names) || `; ${takes}`}`);
    }
    if (isRepeated) throw new RangeError(`${what}: ${name} is set twice`);
    settings.set(name, value.trim());
  }
  const missing = known.filter((name) => !name.endsWith('?') && !settings.has(name));
  if (missing.length > 0) throw new RangeError(`${what} lacks ${missing.join(' and ')}`);
  return settings;
}
