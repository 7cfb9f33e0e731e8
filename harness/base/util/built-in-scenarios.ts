/** Where the scenario files that come with flatline are. */
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export const BUILT_IN_SCENARIO_FOLDER = fileURLToPath(new URL('../../../scenarios/', import.meta.url));

/** Also recognises the files of another installation, which a result from another machine can name. */
export function isBuiltInScenarioFile(file: string): boolean {
  const isInstalled = /(?:^|[\\/])node_modules[\\/]flatline[\\/]/.test(file);
  return isInstalled || dirname(resolve(file)) === resolve(BUILT_IN_SCENARIO_FOLDER);
}
