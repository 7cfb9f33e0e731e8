/** Lists the scenarios in a directory, which may also hold detectors, faults, tests and a schema. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { FlatlineError } from '../../base/util/errors.ts';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { readTextFile } from '../../base/util/text-files.ts';

const NEVER_A_SCENARIO =
  /^\.|^flatline[.-](config|baseline)\.|^(suites\.yaml|schema\.json)$|\.(d|test|spec)\.\w+$/i;
/** Every scenario has one of these. A module is not imported to find out, because that would run it. */
const SIGN_OF_SCENARIO = /\bdefineScenario\b|\b(duration|phases|chaos)["']?\s*:/;
const SIGN_OF_PLUGIN = /\bexport default define(?!Scenario)/;

/** Does not descend into subdirectories. Throws if there is no scenario. */
export function listScenarioFiles(directory: string, where?: string): string[] {
  const paths = readdirSync(directory, { withFileTypes: true })
    .filter((entry) => !entry.isDirectory() && !NEVER_A_SCENARIO.test(entry.name))
    .map(({ name }) => join(directory, name))
    .filter(isScenarioFile)
    .sort();
  if (paths.length > 0) return paths;
  throw new FlatlineError(
    'file-not-found',
    `the directory ${escapeToSingleLine(directory)} has no scenario files`,
    {
      where,
      fix: "to search its subdirectories, pass a pattern such as './scenarios/**/*.yaml'",
    },
  );
}

function isScenarioFile(path: string): boolean {
  if (/\.ya?ml$/i.test(path)) return true;
  if (!/\.(json|[cm]?[tj]s)$/i.test(path)) return false;
  const text = readTextFile(path, 'scenario');
  const isLoadable = /\.json$/i.test(path) || /\bdefault\b|\bmodule\.exports\b/.test(text);
  return isLoadable && SIGN_OF_SCENARIO.test(text) && !SIGN_OF_PLUGIN.test(text);
}
