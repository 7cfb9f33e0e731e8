/** Reads the file of a built-in scenario for `flatline explain`, ready to be saved and edited. */
import { readFile } from 'node:fs/promises';
import { stringify } from 'yaml';
import { FlatlineError } from '../../base/util/errors.ts';
import { isYamlOrJsonPath } from '../../base/util/source-file.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { findBuiltInScenarioFile, listBuiltInScenarios, readScenario } from '../../run/scenario/find.ts';

const SCHEMA_COMMENT = '# yaml-language-server: $schema=./node_modules/flatline/scenarios/schema.json';

/** Returns the scenario as YAML, also if it is written in TypeScript. */
export async function collectScenarioFacts(name: string): Promise<{ name: string; yaml: string }> {
  const path = await findBuiltInScenarioFile(name);
  if (path === undefined) {
    const suggestion = didYouMean(name, await listBuiltInScenarios());
    throw new FlatlineError('unknown-name', `unknown built-in scenario "${name}"${suggestion}`, {
      where: 'argument <name>',
      fix: 'see `flatline list scenarios`',
    });
  }
  const text = isYamlOrJsonPath(path)
    ? await readFile(path, 'utf8')
    : stringify((await readScenario(path)).value);
  const lines = text
    .trimEnd()
    .split(/\r?\n/)
    .filter((line) => !line.startsWith('# yaml-language-server:'));
  return { name, yaml: [SCHEMA_COMMENT, ...lines].join('\n') };
}
