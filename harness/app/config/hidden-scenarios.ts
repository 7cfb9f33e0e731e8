/**
 * Finds the user's scenario files that do not run although they were named: the name selected the built-in
 * scenario of a suite, or the file lies beside a config file in another directory.
 */
import { relative, resolve, sep } from 'node:path';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { findScenarioFile, isBuiltInScenarioFile } from '../../run/scenario/find.ts';
import type { LoadedConfig } from './config.ts';
import type { ScenarioRef } from './projects.ts';

/** Returns a warning for each hidden file. A suite alone hides none, because it names no scenario of the user. */
export async function describeHiddenScenarioFiles(
  refs: readonly ScenarioRef[],
  config: LoadedConfig | undefined,
): Promise<string[]> {
  const selectedPaths = new Set(refs.map(({ path }) => path));
  const builtIn = refs.filter(({ context, path }) => context.isNamed && isBuiltInScenarioFile(path));
  const folders = new Set([resolve('scenarios'), resolve(config?.folder ?? '.', 'scenarios')]);
  const warnings: string[] = [];
  for (const name of new Set(builtIn.map((ref) => ref.name))) {
    for (const folder of folders) {
      const file = await findScenarioFile(folder, name);
      if (file === undefined || selectedPaths.has(file)) continue;
      const shown = escapeToSingleLine(relative('.', file).replaceAll(sep, '/'));
      warnings.push(
        `warning: ${shown} is ignored, because "${name}" means the built-in scenario here. To use your file, write its path or rename it`,
      );
    }
  }
  return warnings;
}
