/**
 * Warns when `--system`, or a setting in it, is repeated, as in `--system kafka:a=1s,a=2s`. The last value
 * wins. Scripts rely on that, so a repetition is not an error.
 */
import { FlatlineError } from '../../base/util/errors.ts';
import type { Terminal } from './terminal.ts';

/**
 * Warns if `--system` is passed more than once to a command that takes one system. Such a command uses only
 * the last `--system` and its settings.
 */
export function warnIfSystemFlagRepeated(flag: unknown, argv: readonly string[], terminal: Terminal): void {
  const uses = argv.filter((word) => word === '--system' || word.startsWith('--system='));
  if (typeof flag === 'string' && uses.length > 1) warnOfRepeatedSystemFlag(terminal);
}

export function warnOfRepeatedSystemFlag(terminal: Terminal): void {
  terminal.warn({
    message:
      '--system is given more than once; using only the last one. To pass several settings, separate them with commas: name:a=1s,b=2s',
    where: 'flag --system',
  });
}

/**
 * Warns about each setting that appears more than once in a `--system` value.
 * @param flag The value of `--system`, or undefined if it is not set.
 */
export async function warnIfSettingsRepeated(flag: unknown, terminal: Terminal): Promise<void> {
  for (const spec of [flag].flat()) {
    if (typeof spec !== 'string' || !spec.includes(',')) continue;
    const { parseSystemSpec } = await import('../../catalogue/systems/model/parse-spec.ts');
    const { withRestrictedLoading } = await import('../../base/util/loading/loading-scope.ts');
    try {
      const { repeated } = await withRestrictedLoading('listing', () => parseSystemSpec(spec, process.cwd()));
      for (const name of repeated)
        terminal.warn({
          message: `${name} is set more than once; using the last value`,
          where: 'flag --system',
        });
    } catch (error) {
      // An invalid value is ignored here, because the command parses the flag again and reports the error.
      if (!(error instanceof FlatlineError)) throw error;
    }
  }
}
