/** Lets the code of a bundle import the modules that were left to Node.js, and hand over its exports. */
import { createRequire, isBuiltin } from 'node:module';
import { dirname, extname, isAbsolute, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isLoaderError } from './needs-compiler.ts';

type Namespace = Readonly<Record<string, unknown>>;
/** Maps the absolute path of each bundled module to a function that evaluates it. */
type ModuleLoaders = Readonly<Record<string, () => unknown>>;
type ModuleRequire = ((specifier: string) => unknown) & Pick<NodeJS.Require, 'resolve'>;

const COMPUTED_PATH_ADVICE =
  "correct the path; to load TypeScript, start it with a fixed directory, as in require('./plugins/' + name)";

export interface BundleScope {
  /** Set by the bundle. */
  exports?: Namespace;
  readonly require: NodeJS.Require;
  /** Returns the `require` for the computed paths of one source file. */
  createRequire(importer: string, bundled: ModuleLoaders): ModuleRequire;
  import(specifier: string, options?: ImportCallOptions): Promise<Namespace>;
  /** Rejects if the module lacks the export, as an `import` statement does. */
  importExport(specifier: string, name: string): Promise<unknown>;
}

export function createBundleScope(file: string): BundleScope {
  const importModule: BundleScope['import'] = async (specifier, options) =>
    import(toImportableUrl(specifier, file), options);
  return {
    require: createRequire(file),
    createRequire: createModuleRequire,
    import: importModule,
    async importExport(specifier, name) {
      const module = await importModule(specifier);
      if (name in module) return module[name];
      const shown = specifier.replace(/^.*\/node_modules\//, '');
      throw new SyntaxError(`The module '${shown}' does not provide an export named '${name}'`);
    },
  };
}

function createModuleRequire(importer: string, bundled: ModuleLoaders): ModuleRequire {
  const requireInNode = createRequire(importer);
  function requireComputed(specifier: string): unknown {
    const isPath = isAbsolute(specifier) || specifier.startsWith('.');
    const load = isPath && bundled[resolve(dirname(importer), specifier)];
    if (load) return load();
    try {
      return requireInNode(specifier);
    } catch (error) {
      if (!isLoaderError(error)) throw error;
      // The frames of Node's loader would leave no room in the stack for the line of the call.
      Error.captureStackTrace(error as Error, requireComputed);
      throw Object.assign(error as Error, isPath && { fix: COMPUTED_PATH_ADVICE });
    }
  }
  return Object.assign(requireComputed, { resolve: requireInNode.resolve });
}

/** The compiler has resolved every literal import but that of flatline. */
function toImportableUrl(specifier: string, importer: string): string {
  if (specifier.startsWith('.')) return new URL(specifier, pathToFileURL(importer)).href;
  if (isBuiltin(specifier) || URL.canParse(specifier)) return specifier;
  try {
    return pathToFileURL(createRequire(importer).resolve(specifier)).href;
  } catch (error) {
    if (specifier !== 'flatline') throw error;
    return new URL(`../../../index${extname(import.meta.url)}`, import.meta.url).href;
  }
}
