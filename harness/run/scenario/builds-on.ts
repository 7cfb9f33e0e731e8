/** Checks the names in the scenario key `buildsOn`. */
import type { ValidationProblem } from '../../base/util/problems.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { findScenarioFile, listBuiltInScenarios } from './find.ts';

/** @param folder the directory of the scenario that has the key */
export async function findUnknownPrerequisites(
  folder: string,
  names: readonly string[] = [],
): Promise<ValidationProblem[]> {
  if (names.length === 0) return [];
  const builtIn = await listBuiltInScenarios();
  const problems: ValidationProblem[] = [];
  for (const [i, name] of names.entries()) {
    if (builtIn.includes(name) || (await findScenarioFile(folder, name)) !== undefined) continue;
    const message = `unknown scenario "${name}"${didYouMean(name, builtIn)} (name a built-in one, or a file in the same directory without its extension)`;
    problems.push({ path: ['buildsOn', i], message });
  }
  return problems;
}
