import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { FlatlineError } from '../../../base/util/errors.ts';
import { packageRoot } from '../../../base/util/host.ts';
import { systems } from '../index.ts';
import { applySettingChanges } from './write.ts';

/** Real-world settings files, which are kept outside the repository. */
const FOLDER = process.env['FLATLINE_SHARED_FILES'] ?? resolve(packageRoot(), '..', 'shared', 'reference');
const files = ['cases', 'cases/ok', 'inputs/settings', 'settings']
  .map((name) => join(FOLDER, name))
  .filter((folder) => existsSync(folder))
  .flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)))
  .filter((path) => statSync(path).isFile() && !/\.(?:log|csv|tsv|xlsx|md|txt)$|check\.sh$/.test(path));

/**
 * Returns a function that throws if a text is invalid in the file's format. Returns undefined for formats
 * other than JSON and YAML.
 */
const parserOf = (path: string): ((text: string) => void) | undefined => {
  if (path.endsWith('.json')) return JSON.parse;
  if (!/\.ya?ml$/.test(path)) return undefined;
  return (text) => {
    const fault = parseAllDocuments(text).flatMap(({ errors }) => errors)[0];
    if (fault) throw fault;
  };
};

function isValid(path: string, text: string): boolean {
  try {
    parserOf(path)?.(text);
    return true;
  } catch {
    return false;
  }
}

/** Returns both texts without their common prefix and suffix. */
function difference(before: string, after: string): [string, string] {
  let start = 0;
  while (start < before.length && before[start] === after[start]) start++;
  let end = 0;
  const most = Math.min(before.length, after.length) - start;
  while (end < most && before.at(-1 - end) === after.at(-1 - end)) end++;
  return [before.slice(start, before.length - end), after.slice(start, after.length - end)];
}

describe.skipIf(files.length === 0)('a file of real people', () => {
  // Without a case, the report would not show that anything was skipped.
  const cases = files.length > 0 ? files : ['each third-party settings file'];
  test.each(cases)('%s differs in one value or one new setting, and is still valid', (path) => {
    const text = readFileSync(path, 'utf8');
    const wasValid = isValid(path, text);
    for (const [name, system] of Object.entries(systems)) {
      const [setting, definition] =
        Object.entries(system.settings).find(([, { values }]) => values.length > 0) ?? [];
      if (setting === undefined) continue;
      const value = definition!.values.at(-1)!;
      try {
        const result = applySettingChanges(system, text, { [setting]: value }, { path });
        const [removed, added] = difference(text, result.text);
        expect(isValid(path, result.text), name).toBe(wasValid);
        expect(removed, name).toMatch(/^[\w.: *]{0,20}$/);
        expect(result.missing.length + result.replaced.length, name).toBeLessThan(2);
        expect(added.length, name).toBeLessThan(200);
      } catch (error) {
        // The file has conflicting values, or a value that cannot be determined.
        if (!(error instanceof FlatlineError)) throw error;
      }
    }
  });
});
