import { basename } from 'node:path';
import { isBuiltInScenarioFile } from '../../harness/run/scenario/find.ts';

/** A built-in scenario lies in the package, whose path says nothing. In a clone, the path is already short. */
export function shortenBuiltInLocation(where: string): string {
  return isBuiltInScenarioFile(where) && !/^scenarios[/\\]/.test(where)
    ? `built-in ${basename(where)}`
    : where;
}
