/** Makes text from the user's programs fit to be stored and shown. */
import { stripVTControlCharacters } from 'node:util';
import { createSecretRedactor } from './hide.ts';
import { PrivateKeyMask } from './private-keys.ts';

/** More text is searched for secrets than is kept, so that the cut cannot leave half a password. */
const MAX_SEARCHED_CHARACTERS = 10_000;

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns one line of at most `maxLength` characters, without colour codes, control characters and secrets.
 */
export type LineCleaner = (text: string, maxLength: number) => string;

/**
 * @param env the variables that the programs inherit, whose secret values are redacted too
 * @param commands the commands that started the programs, whose secrets they may repeat
 */
export function createLineCleaner(env: Environment, commands: readonly string[] = []): LineCleaner {
  const redact = createSecretRedactor(commands, env, 'output');
  return (text, maxLength) => {
    const redacted = redact(stripVTControlCharacters(text.slice(0, MAX_SEARCHED_CHARACTERS)));
    const line = redacted.replace(/[\s\p{Cc}]+/gu, ' ').trim();
    return line.length <= maxLength ? line : `${line.slice(0, maxLength - 1).toWellFormed()}…`;
  };
}

/**
 * Removes colour codes and secrets from any number of lines. A very long line loses its end.
 * @param commands the commands that started the program, whose secrets it may repeat
 */
export function cleanProgramOutput(printed: string, commands: readonly string[] = []): string {
  const lines = printed.split('\n').map((line) => line.slice(0, MAX_SEARCHED_CHARACTERS));
  const redact = createSecretRedactor(commands, process.env, 'output');
  const text = stripVTControlCharacters(lines.join('\n')).trim();
  const keyMask = new PrivateKeyMask();
  return redact(text.replace(/.+/g, (line) => keyMask.apply(line)));
}

/** Returns the last `maxLength` characters of a log, without colour codes and secrets. */
export function cleanLogTail(log: string, maxLength: number): string {
  const text = log.trim();
  // The search begins at the start of a line, where the name of a secret is.
  const searchStart = text.lastIndexOf('\n', text.length - MAX_SEARCHED_CHARACTERS) + 1;
  return cleanProgramOutput(text.slice(searchStart)).slice(-maxLength);
}
