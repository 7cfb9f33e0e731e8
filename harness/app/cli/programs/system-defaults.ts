/** Tells the user when `flatline run` starts a real system with its default settings. */
import type { Candidate } from '../../../base/model/candidate.ts';
import { asClusterSystem } from '../../../base/subject.ts';
import { loadSystem } from '../../../catalogue/systems/model/load.ts';
import { formatSettingValue } from '../../../catalogue/systems/settings/value.ts';

/**
 * How many of a system's default settings the message lists. A few are enough for users to see whether their
 * own settings differ.
 */
const MAX_LISTED_SETTINGS = 3;

/**
 * Returns one message for each real system that runs with its default settings. Each message lists the
 * system's first few settings and their values.
 */
export async function describeSystemsOnDefaults(candidates: readonly Candidate[]): Promise<string[]> {
  // The defaults of a connection system are the user's own settings.
  const realSystems = candidates.flatMap(({ pattern }) => asClusterSystem(pattern) ?? []);
  const unconfigured = realSystems.filter(
    ({ params, defaultsNotice }) => Object.keys(params).length === 0 && !defaultsNotice,
  );
  const lines = unconfigured.map(async ({ name, file }) => {
    const { system } = await loadSystem(file ?? name, process.cwd());
    const defaults = Object.entries(system.settings)
      .slice(0, MAX_LISTED_SETTINGS)
      .map(([setting, definition]) => `${setting} ${formatSettingValue(definition, definition.default)}`);
    if (defaults.length === 0) return [];
    return `${system.title} runs with its defaults: ${defaults.join(', ')}. To use your own settings, add --settings <file>`;
  });
  return [...new Set((await Promise.all(lines)).flat())];
}
