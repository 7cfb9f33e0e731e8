/** `--system kafka:a=1s,a=2s` uses the last value. Scripts rely on that, so every command warns instead of refusing it. */
import { FlatlineError } from '../../base/util/errors.ts';
import type { Terminal } from './terminal.ts';

/** Commands that take one system keep only the last `--system`, with only its values. */
export function warnOfRepeatedFlag(flag: unknown, argv: readonly string[], terminal: Terminal): void {
  const uses = argv.filter((word) => word === '--system' || word.startsWith('--system='));
  if (typeof flag !== 'string' || uses.length < 2) return;
  terminal.warn({
    message:
      '--system is given more than once; using only the last one. To pass several settings, separate them with commas: name:a=1s,b=2s',
    where: 'flag --system',
  });
}

/** @param flag the value of `--system`, if the command has one */
export async function warnOfRepeatedSettings(flag: unknown, terminal: Terminal): Promise<void> {
  for (const written of [flag].flat()) {
    if (typeof written !== 'string' || !written.includes(',')) continue;
    const { systemAsWritten } = await import('../../catalogue/systems/model/parse-spec.ts');
    try {
      const { repeated } = await systemAsWritten(written, process.cwd());
      for (const name of repeated)
        terminal.warn({
          message: `${name} is set more than once; using the last value`,
          where: 'flag --system',
        });
    } catch (error) {
      // the command reads the flag too, and reports what is wrong with it
      if (!(error instanceof FlatlineError)) throw error;
    }
  }
}
