/**
 * Lets ES modules import the packages of Yarn Plug'n'Play. Yarn's own loader runs in a thread, which loads
 * `node:net` before the runtime can replace the sockets, and answers in real time. These hooks are synchronous.
 * Yarn's runtime, `.pnp.cjs`, already serves `require()`, and makes `node:fs` read inside archives.
 */
import fs from 'node:fs';
import nodeModule, { type LoadHookSync, type ResolveHookSync } from 'node:module';
import { basename, dirname, extname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** See https://yarnpkg.com/advanced/pnpapi. */
interface PnpApi {
  resolveRequest(request: string, issuer: string, options: { conditions: Set<string> }): string | null;
}

/** Matches the files that exist only for Yarn's runtime: those in archives, and those of virtual packages. */
const YARN_ONLY_URL = /^file:.*(?:\.zip|\/__virtual__)\//;

const pnpModule = nodeModule as typeof nodeModule & { findPnpApi(path: string): PnpApi | null };

const resolve: ResolveHookSync = (specifier, context, next) => {
  const { parentURL, conditions } = context;
  if (nodeModule.isBuiltin(specifier) || isRequire(conditions)) return next(specifier, context);
  const issuer = parentURL?.startsWith('file:') ? fileURLToPath(parentURL) : join(process.cwd(), '/');
  if (/^\.{0,2}\//.test(specifier) || URL.canParse(specifier)) {
    const url = URL.parse(specifier, pathToFileURL(issuer).href)?.href ?? '';
    return YARN_ONLY_URL.test(url) ? { url, shortCircuit: true } : next(specifier, context);
  }
  const api = pnpModule.findPnpApi(issuer);
  const path = api && resolvePackage(api, specifier, issuer, conditions);
  return path ? { url: pathToFileURL(path).href, shortCircuit: true } : next(specifier, context);
};

const load: LoadHookSync = (url, context, next) => {
  if (!YARN_ONLY_URL.test(url) || isRequire(context.conditions)) return next(url, context);
  const path = fileURLToPath(url);
  return { format: findFormat(path), source: fs.readFileSync(path, 'utf8'), shortCircuit: true };
};

/** Some versions of Node.js pass the conditions as a set. */
function isRequire(conditions: Iterable<string> = []): boolean {
  return !new Set(conditions).has('import');
}

function resolvePackage(api: PnpApi, specifier: string, issuer: string, conditions: string[]): string | null {
  try {
    return api.resolveRequest(specifier, issuer, { conditions: new Set(conditions) });
  } catch (thrown) {
    const error = thrown as NodeJS.ErrnoException;
    // Code that probes for an optional package expects the code of a failed `import`.
    if (error.code === 'MODULE_NOT_FOUND') error.code = 'ERR_MODULE_NOT_FOUND';
    throw error;
  }
}

function findFormat(path: string): 'module' | 'commonjs' | 'json' {
  const extension = extname(path);
  if (extension === '.json') return 'json';
  const isModule = extension === '.mjs' || (extension === '.js' && isModuleScope(dirname(path)));
  return isModule ? 'module' : 'commonjs';
}

function isModuleScope(folder: string): boolean {
  const manifest = join(folder, 'package.json');
  if (fs.existsSync(manifest))
    return (JSON.parse(fs.readFileSync(manifest, 'utf8')) as { type?: string }).type === 'module';
  const parent = dirname(folder);
  return basename(folder) !== 'node_modules' && parent !== folder && isModuleScope(parent);
}

/** @param runtime the path of `.pnp.cjs` */
export function installPlugAndPlay(runtime: string): void {
  // The runtime asks whether stderr has colours. Creating that stream for a pipe would load `node:net`.
  const stderr = Object.getOwnPropertyDescriptor(process, 'stderr')!;
  Object.defineProperty(process, 'stderr', { value: { hasColors: () => false }, configurable: true });
  try {
    const require = nodeModule.createRequire(join(process.cwd(), '/'));
    (require(runtime) as { setup(): void }).setup();
  } finally {
    Object.defineProperty(process, 'stderr', stderr);
  }
  nodeModule.syncBuiltinESMExports();
  nodeModule.registerHooks({ resolve, load });
}
