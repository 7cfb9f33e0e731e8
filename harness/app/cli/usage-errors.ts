/**
 * Converts Commander's usage errors, such as an unknown flag, into flatline errors with a code, a location
 * and a fix.
 */
import type { EventEmitter } from 'node:events';
import type { CommanderError, CommandUnknownOpts } from '@commander-js/extra-typings';
import { type ErrorCode, type ErrorDetails, FlatlineError } from '../../base/util/errors.ts';

type DetailsBuilder = (...groups: string[]) => ErrorDetails;

/**
 * Patterns for Commander's error messages, each with a function that builds the error details. The first
 * match wins.
 */
const MESSAGE_PATTERNS: readonly (readonly [text: RegExp, read: DetailsBuilder])[] = [
  [
    /^option '(.+?)' argument '(.*)' is invalid\. (.*)$/s,
    (flags, value, reason) => invalidValueDetails(value!, reason!, `flag ${longName(flags!)}`),
  ],
  [
    /^command-argument value '(.*)' is invalid for argument '(.+?)'\. (.*)$/s,
    (value, name, reason) => invalidValueDetails(value!, reason!, `argument <${name}>`),
  ],
  [
    /^option '(.+)' argument missing$/,
    (flags) => missingValueDetails(`${longName(flags!)} needs a value`, `flag ${longName(flags!)}`),
  ],
  [
    /^required option '(.+)' not specified$/,
    (flags) => missingValueDetails(`${longName(flags!)} is required`),
  ],
  [/^missing required argument '(.+)'$/, (name) => missingValueDetails(`the argument <${name}> is required`)],
  [
    /^unknown (option|command) '(.*?)'(?:\n\(Did you mean (.+)\?\))?$/s,
    (kind, name, suggestion) => ({
      code: 'unknown-name',
      message: `unknown ${kind === 'option' ? 'flag' : 'command'} ${name}${suggestion ? `; did you mean ${suggestion}?` : ''}`,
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
    (first, second) => ({
      code: 'conflicting-options',
      message: `${longName(first!)} cannot be used with ${longName(second!)}`,
      fix: 'remove one of them',
    }),
  ],
];

export class UnknownFlagError extends FlatlineError {
  readonly flag: string;

  constructor(flag: string, { code, message, ...details }: ErrorDetails) {
    super(code, message, details);
    this.flag = flag;
  }
}

/**
 * Converts a Commander error into a `FlatlineError`.
 * @param command The command whose arguments are invalid.
 */
export function commanderUsageError({ message }: CommanderError, command: CommandUnknownOpts): FlatlineError {
  const text = message.replace(/^error: /, '');
  const name = fullName(command);
  const defaults = { where: `command ${name}`, fix: `see \`${name} --help\`` };
  for (const [pattern, read] of MESSAGE_PATTERNS) {
    const match = pattern.exec(text);
    if (!match) continue;
    const details = { ...defaults, ...read(...match.slice(1)) };
    const [, flag] = /^unknown option '([^'=]+)/.exec(text) ?? [];
    return flag === undefined ? FlatlineError.from(details) : new UnknownFlagError(flag, details);
  }
  return new FlatlineError('invalid-value', text.replace(/\.$/, ''), defaults);
}

function invalidValueDetails(value: string, reason: string, where: string): ErrorDetails {
  const why = reason
    .replace(/\.$/, '')
    .replace(/^Allowed choices are/, 'expected one of')
    .replace(/^It must be/, 'expected')
    .replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
  // Only an "expected …" reason gets the value appended, because the other reasons already quote it.
  return { code: 'invalid-value', message: /^expected/.test(why) ? `${why}, not "${value}"` : why, where };
}

function missingValueDetails(message: string, where?: string): ErrorDetails {
  const code: ErrorCode = 'missing-value';
  return { code, message, ...(where !== undefined && { where }) };
}

/** Extracts the long flag from an option's declaration: `--jobs` from `-j, --jobs <number>`. */
function longName(flags: string): string {
  return /--[\w-]+/.exec(flags)?.[0] ?? flags;
}

function fullName(command: CommandUnknownOpts): string {
  return command.parent ? `${fullName(command.parent)} ${command.name()}` : command.name();
}

/**
 * Reports a missing value if a flag that needs one is followed by another flag. Commander would take the
 * second flag as the value. A value that looks like a flag can still follow an equals sign.
 */
export function rejectFlagsAsValues(command: CommandUnknownOpts, argv: readonly string[]): void {
  for (const child of command.commands) rejectFlagsAsValues(child, argv);
  const flags = ['-h', '--help', ...command.options.flatMap(({ short, long }) => [short, long])];
  for (const option of command.options.filter(({ required }) => required)) {
    const name = longName(option.flags);
    // Commander's own listener parses the value, and would report it as invalid first.
    (command as unknown as EventEmitter).prependListener(`option:${option.name()}`, (value: string) => {
      const isNextArgument = argv.some(
        (arg, i) => [option.short, option.long].includes(arg) && argv[i + 1] === value,
      );
      if (!isNextArgument || !flags.includes(value.split('=')[0])) return;
      throw new FlatlineError('missing-value', `${name} needs a value`, {
        where: `flag ${name}`,
        fix: `write ${option.flags.slice(option.flags.indexOf(name))} before ${value.split('=')[0]}`,
      });
    });
  }
}
