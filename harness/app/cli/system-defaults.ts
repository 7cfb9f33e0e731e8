/** What a run says of real systems that nobody gave any settings. */
import type { Candidate } from '../../base/model.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import { writeValue } from '../../catalogue/systems/settings/value.ts';

/** Enough to see whether they are one's own. */
const MOST_SETTINGS = 3;

/** A line for each of them, with the most important of its default values. */
export async function defaultsInUse(candidates: readonly Candidate[]): Promise<string[]> {
  const products = candidates.flatMap(({ pattern }) => (pattern?.isProduct ? pattern : []));
  const unset = products.filter(
    ({ params, defaultsNotice }) => Object.keys(params).length === 0 && !defaultsNotice,
  );
  const lines = unset.map(async ({ name, file }) => {
    const { system } = await loadSystem(file ?? name, process.cwd());
    const defaults = Object.entries(system.settings)
      .slice(0, MOST_SETTINGS)
      .map(([setting, definition]) => `${setting} ${writeValue(definition, definition.default)}`);
    if (defaults.length === 0) return [];
    return `${system.title} runs with its defaults: ${defaults.join(', ')}. To use your own settings, add --settings <file>`;
  });
  return [...new Set((await Promise.all(lines)).flat())];
}
