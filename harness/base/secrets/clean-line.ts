/** Makes text from the user's programs fit to be stored and shown. */
import { stripVTControlCharacters } from 'node:util';
import { createProgramTextRedactor } from './program-text.ts';

/** More text is searched for secrets than is kept, so that the cut cannot leave half a password. */
const MAX_SEARCHED_CHARACTERS = 10_000;

/**
 * Returns one line of at most `maxLength` characters, without colour codes, control characters and secrets.
 */
export type LineCleaner = (text: string, maxLength: number) => string;

/** @param env the variables that the programs inherit, whose secret values are redacted too */
export function createLineCleaner(env: Readonly<Record<string, string | undefined>>): LineCleaner {
  const redact = createProgramTextRedactor(env, 'output');
  return (text, maxLength) => {
    const redacted = redact(stripVTControlCharacters(text.slice(0, MAX_SEARCHED_CHARACTERS)));
    const line = redacted.replace(/[\s\p{Cc}]+/gu, ' ').trim();
    return line.length <= maxLength ? line : `${line.slice(0, maxLength - 1).toWellFormed()}…`;
  };
}
