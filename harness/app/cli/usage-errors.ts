/** Turns errors of Commander, such as an unknown flag, into errors like all others. */
import type { CommanderError, CommandUnknownOpts } from '@commander-js/extra-typings';
import { type ErrorCode, type ErrorDetails, FlatlineError } from '../../base/util/errors.ts';

type Reader = (...found: string[]) => ErrorDetails;

/** By the text of Commander. The first match counts. */
const READERS: readonly (readonly [text: RegExp, read: Reader])[] = [
  [
    /^option '(.+?)' argument '(.*)' is invalid\. (.*)$/s,
    (flags, value, reason) => invalid(value!, reason!, `flag ${longName(flags!)}`),
  ],
  [
    /^command-argument value '(.*)' is invalid for argument '(.+?)'\. (.*)$/s,
    (value, name, reason) => invalid(value!, reason!, `argument <${name}>`),
  ],
  [
    /^option '(.+)' argument missing$/,
    (flags) => missing(`${longName(flags!)} needs a value`, `flag ${longName(flags!)}`),
  ],
  [/^required option '(.+)' not specified$/, (flags) => missing(`${longName(flags!)} is required`)],
  [/^missing required argument '(.+)'$/, (name) => missing(`the argument <${name}> is required`)],
  [
    /^unknown (option|command) '(.*?)'(?:\n\(Did you mean (.+)\?\))?$/s,
    (kind, name, near) => ({
      code: 'unknown-name',
      message: `unknown ${kind === 'option' ? 'flag' : 'command'} ${name}${near ? `; did you mean ${near}?` : ''}`,
    }),
  ],
  [
    /^too many arguments.*?\. Expected (\d+) arguments? but got \d+: (.*)\.$/s,
    (expected, given) => ({
      code: 'invalid-value',
      message: `too many arguments: expected ${expected}, got ${given}`,
    }),
  ],
  [
    /^option '(.+?)' cannot be used with option '(.+?)'$/,
    (one, other) => ({
      code: 'conflicting-options',
      message: `${longName(one!)} cannot be used with ${longName(other!)}`,
      fix: 'remove one of them',
    }),
  ],
];

/** @param command the command whose arguments are wrong */
export function usageError({ message }: CommanderError, command: CommandUnknownOpts): FlatlineError {
  const text = message.replace(/^error: /, '');
  const name = fullName(command);
  const rest = { where: `command ${name}`, fix: `see \`${name} --help\`` };
  for (const [pattern, read] of READERS) {
    const found = pattern.exec(text);
    if (found) return FlatlineError.from({ ...rest, ...read(...found.slice(1)) });
  }
  return new FlatlineError('invalid-value', text.replace(/\.$/, ''), rest);
}

function invalid(value: string, reason: string, where: string): ErrorDetails {
  const why = reason
    .replace(/\.$/, '')
    .replace(/^Allowed choices are/, 'expected one of')
    .replace(/^It must be/, 'expected')
    .replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
  // other reasons name the value themselves
  return { code: 'invalid-value', message: /^expected/.test(why) ? `${why}, not "${value}"` : why, where };
}

function missing(message: string, where?: string): ErrorDetails {
  const code: ErrorCode = 'missing-value';
  return { code, message, ...(where !== undefined && { where }) };
}

/** `--jobs` of `-j, --jobs <number>` */
function longName(flags: string): string {
  return /--[\w-]+/.exec(flags)?.[0] ?? flags;
}

function fullName(command: CommandUnknownOpts): string {
  return command.parent ? `${fullName(command.parent)} ${command.name()}` : command.name();
}
