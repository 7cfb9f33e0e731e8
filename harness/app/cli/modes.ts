/**
 * Checks flags against the mode of a command, such as `tune --analytic`. Each mode lists the flags that it
 * uses, and any other flag is rejected, so that no flag is ignored silently.
 */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { FlatlineError } from '../../base/util/errors.ts';

/**
 * One mode of a command, with the flags that it uses. Flags are spelled as users type them, such
 * as `--no-cache`. A positional argument is listed by a description, such as `a trace`.
 */
export interface CommandMode {
  /**
   * The name of the mode in messages, such as `--analytic`. It completes the sentence "--flag has no effect
   * with …".
   */
  readonly description: string;
  readonly takes: readonly string[];
}

/**
 * Returns the long names of the flags that the user passed. Flags that only have their default are omitted.
 */
export function listPassedFlags(command: CommandUnknownOpts): string[] {
  const given = command.options.filter((option) => {
    const key = option.attributeName();
    const isNegated = command.getOptionValue(key) === false;
    return command.getOptionValueSource(key) === 'cli' && option.negate === isNegated;
  });
  return given.map((option) => `--${option.name()}`);
}

/** Throws `conflicting-options` for the first flag in `given` that the mode does not take. */
export function rejectUnusedFlags(mode: CommandMode, given: readonly string[]): void {
  const unused = given.find((flag) => !mode.takes.includes(flag));
  if (unused === undefined) return;
  throw new FlatlineError('conflicting-options', `${unused} has no effect with ${mode.description}`, {
    where: unused.startsWith('--') ? `flag ${unused}` : 'arguments',
    fix: `remove ${unused}`,
  });
}
