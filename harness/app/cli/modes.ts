/**
 * Checks flags against the mode of a command, such as `tune --analytic`. Each mode lists the flags that it
 * uses, and any other flag is reported, so that no flag is ignored silently.
 */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { FlatlineError } from '../../base/util/errors.ts';
import type { Terminal } from './terminal.ts';

/**
 * One mode of a command, with the flags that it uses and rejects. Flags are spelled as users type them, such
 * as `--no-cache`. A positional argument is listed by a description, such as `a trace`.
 */
export interface CommandMode {
  /**
   * The name of the mode in messages, such as `--analytic`. It completes the sentence "--flag has no effect
   * with …".
   */
  readonly description: string;
  readonly takes: readonly string[];
  /**
   * The flags that cause an error in this mode: flags that would write a file, and flags that released
   * versions already rejected. Any other flag that is not in `takes` only causes a warning, because existing
   * scripts may pass it.
   */
  readonly refuses: readonly string[];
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

/** Throws `conflicting-options` for the first flag in `given` that the mode refuses. */
export function rejectRefusedFlags(mode: CommandMode, given: readonly string[]): void {
  const refused = given.find((flag) => mode.refuses.includes(flag));
  if (refused === undefined) return;
  throw new FlatlineError('conflicting-options', `${refused} has no effect with ${mode.description}`, {
    where: describeFlagLocation(refused),
    fix: `remove ${refused}`,
  });
}

/** Throws for a flag that the mode refuses, and warns about every other flag that the mode does not use. */
export function reportUnusedFlags(mode: CommandMode, given: readonly string[], terminal: Terminal): void {
  rejectRefusedFlags(mode, given);
  for (const flag of given) {
    if (mode.takes.includes(flag)) continue;
    terminal.warn({
      message: `${flag} has no effect with ${mode.description}`,
      where: describeFlagLocation(flag),
    });
  }
}

function describeFlagLocation(flag: string): string {
  return flag.startsWith('--') ? `flag ${flag}` : 'arguments';
}
