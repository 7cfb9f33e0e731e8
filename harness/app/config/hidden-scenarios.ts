/** Finds the user's scenario files that do not run, because their names selected built-in scenarios. */
import { relative, resolve, sep } from 'node:path';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { findScenarioFile, isBuiltInScenarioFile } from '../../run/scenario/find.ts';
import type { LoadedConfig } from './config.ts';
import type { ScenarioRef } from './projects.ts';

/** Returns a warning for each hidden file. A suite hides none, because it always means built-in scenarios. */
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
        `warning: ${shown} is ignored, because "${name}" means the built-in scenario. To use your file, write its path or rename it`,
      );
    }
  }
  return warnings;
}
