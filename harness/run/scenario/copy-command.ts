/** Names the command that copies a built-in scenario, for advice that asks the user to change a key. */
import { flatlineCommandPrefix } from '../../base/util/host.ts';

export const SCENARIO_PREFIX = 'scenario:';

export function formatCopyCommand(name: string): string {
  return `${flatlineCommandPrefix()} explain ${SCENARIO_PREFIX}${name} > ${name}.yaml`;
}
