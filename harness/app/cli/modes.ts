/** A command with several modes lists the flags that each takes. Any other flag is reported, so that none is ignored silently. */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { FlatlineError } from '../../base/util/errors.ts';
import type { Terminal } from './terminal.ts';

/** Flags are written as users type them, such as `--no-cache`. An argument has a description, such as `a trace`. */
export interface Mode {
  /** Completes the sentence "--flag has no effect with …". */
  readonly description: string;
  readonly takes: readonly string[];
  /**
   * Unused flags that are errors: those that ask for a file, and those that released versions refused. The
   * others get a warning, because scripts may pass them.
   */
  readonly refuses: readonly string[];
}

/** The long names of the flags on the command line, without those that only have a default. */
export function givenFlags(command: CommandUnknownOpts): string[] {
  const given = command.options.filter((option) => {
    const key = option.attributeName();
    const isNegated = command.getOptionValue(key) === false;
    return command.getOptionValueSource(key) === 'cli' && option.negate === isNegated;
  });
  return given.map((option) => `--${option.name()}`);
}

/** @throws `conflicting-options` for the first flag that the mode refuses */
export function refuseFlags(mode: Mode, given: readonly string[]): void {
  const refused = given.find((flag) => mode.refuses.includes(flag));
  if (refused === undefined) return;
  throw new FlatlineError('conflicting-options', `${refused} has no effect with ${mode.description}`, {
    where: placeOf(refused),
    fix: `remove ${refused}`,
  });
}

/** Throws for a flag that the mode refuses, and warns of each other one that it does not take. */
export function reportUnusedFlags(mode: Mode, given: readonly string[], terminal: Terminal): void {
  refuseFlags(mode, given);
  for (const flag of given) {
    if (mode.takes.includes(flag)) continue;
    terminal.warn({ message: `${flag} has no effect with ${mode.description}`, where: placeOf(flag) });
  }
}

function placeOf(flag: string): string {
  return flag.startsWith('--') ? `flag ${flag}` : 'arguments';
}
