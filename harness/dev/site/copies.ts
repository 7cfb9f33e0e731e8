/**
 * A bundler plugin that keeps the site's shared.js small. By default, a module that shared.js and another
 * script both use goes into shared.js whole, including the parts that only the other script needs. With this
 * plugin, other scripts share only selected modules, and get private copies of the rest.
 */
import { readFileSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import type { Plugin } from 'rolldown';

/**
 * The suffix that marks a module ID as a script's private copy of a module. The modules that a copy imports
 * are copied too, except for npm packages and the modules reused from shared.js.
 */
export const MODULE_COPY_SUFFIX = '?copy';

/**
 * Creates the plugin that resolves and loads private copies of modules.
 * @param findReplacement returns the stand-in for a module that a copy imports, if there is one
 */
export const createModuleCopyPlugin = (
  reused: readonly string[],
  findReplacement: (id: string, importer: string) => string | undefined,
): Plugin => ({
  name: 'with-copies',
  resolveId(id, copy) {
    if (id.endsWith(MODULE_COPY_SUFFIX)) return id;
    if (!copy?.endsWith(MODULE_COPY_SUFFIX)) return undefined;
    const importer = copy.replace(MODULE_COPY_SUFFIX, '');
    const replacement = findReplacement(id, importer);
    if (replacement) return replacement + MODULE_COPY_SUFFIX;
    if (!id.startsWith('.') && !isAbsolute(id)) return undefined;
    const path = resolve(importer, '..', id);
    return reused.includes(path) || !path.endsWith('.ts') ? path : path + MODULE_COPY_SUFFIX;
  },
  load: (id) =>
    id.endsWith(MODULE_COPY_SUFFIX)
      ? { code: readFileSync(id.replace(MODULE_COPY_SUFFIX, ''), 'utf8'), moduleType: 'ts' }
      : undefined,
});
