/**
 * Resolves the imports among flatline's own files without the disk. For each of those thousands of imports, Node.js
 * would look for symbolic links and a package.json, which took a fifth of a short command's time.
 */
import nodeModule from 'node:module';

const ROOT_URL = new URL('../../../', import.meta.url).href;
const EXTENSION = import.meta.url.endsWith('.ts') ? '.ts' : '.js';
const FORMAT = EXTENSION === '.ts' ? 'module-typescript' : 'module';
/** Matches a path from the root. Templates and the test subjects in `harness/dev/` load as a user's files do. */
const OWN_PATH = /^(?:harness\/(?!dev\/|app\/cli\/templates\/)|reports\/|scenarios\/|detectors\/|packages\/)/;

export function isOwnFile(url: string): boolean {
  return url.startsWith(ROOT_URL) && OWN_PATH.test(url.slice(ROOT_URL.length));
}

/** Call this only in a process of flatline's own. Returns a function that restores the usual resolution. */
export function resolveOwnImportsDirectly(): () => void {
  // Yarn's hooks must see every import.
  if (process.versions['pnp'] !== undefined) return () => undefined;
  const hooks = nodeModule.registerHooks({
    resolve(specifier, context, next) {
      const { parentURL = '' } = context;
      const isOwn = specifier.startsWith('.') && specifier.endsWith(EXTENSION) && isOwnFile(parentURL);
      if (!isOwn) return next(specifier, context);
      return { url: new URL(specifier, parentURL).href, format: FORMAT, shortCircuit: true };
    },
  });
  return () => hooks.deregister();
}
