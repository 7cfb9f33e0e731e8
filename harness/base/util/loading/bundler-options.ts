/** Reads the options that a file passes to the compiler. */
import { dirname, resolve } from 'node:path';
import { type BundleRequest, CompileError, OPTIONS_EXPORT } from './bundle.ts';

export interface BundlerOptions {
  /** The replacement of each import that is or starts with a name. `false` is an empty module. */
  readonly alias: Readonly<Record<string, string | false>>;
  /** The code that replaces each global name. */
  readonly define: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, unknown>>;
}

const OPTION_NAMES = ['alias', 'define', 'env'];
/** The values of a production build of Vite. */
const DEFAULT_ENV = { MODE: 'production', PROD: true, DEV: false, BASE_URL: '/' };
/**
 * A test for Node.js fails, so that a library takes its path for browsers. Code that uses these globals without a
 * test still finds them, as it does where a bundler adds polyfills.
 */
const BROWSER_DEFINITIONS = {
  global: 'globalThis',
  'globalThis.process.versions': '{}',
  'typeof Buffer': '"undefined"',
  'typeof process': '"undefined"',
  'typeof setImmediate': '"undefined"',
};

export function readBundlerOptions(exported: unknown, file: string): BundlerOptions {
  const fail = (message: string): never => {
    const fix = `write: export const ${OPTIONS_EXPORT} = { alias: { '~': './src', fs: false }, define: { __DEV__: false }, env: { API_URL: '/api' } }`;
    throw new CompileError({ message: `${OPTIONS_EXPORT}${message}`, file, fix });
  };
  const listEntries = (value: unknown, name: string): [string, unknown][] =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.entries(value)
      : fail(`${name} must be an object`);
  const options = Object.fromEntries(listEntries(exported, ''));
  const unknown = Object.keys(options).find((name) => !OPTION_NAMES.includes(name));
  if (unknown !== undefined) fail(` has no option ${unknown}`);
  const alias = listEntries(options['alias'] ?? {}, '.alias').map(([name, target]) => {
    if (target === false) return [name, target];
    if (typeof target !== 'string') return fail(`.alias['${name}'] must be a path, a package or false`);
    return [name, target.startsWith('.') ? resolve(dirname(file), target) : target];
  });
  const define = listEntries(options['define'] ?? {}, '.define').map(([name, value]) => [
    name,
    typeof value === 'string' ? value : (JSON.stringify(value) ?? 'undefined'),
  ]);
  return {
    alias: Object.fromEntries(alias),
    define: Object.fromEntries(define),
    env: Object.fromEntries(listEntries(options['env'] ?? {}, '.env')),
  };
}

/** Returns the code that replaces each global name. It never has values from `.env` or from the environment. */
export function listDefinitions(
  { define, env }: BundlerOptions,
  target: BundleRequest['target'],
): Record<string, string> {
  const isForNode = target === 'node';
  return {
    ...defineObject('import.meta.env', { ...DEFAULT_ENV, SSR: isForNode, ...env }),
    'import.meta.hot': 'undefined',
    ...(!isForNode && defineObject('process.env', { NODE_ENV: 'production', ...env })),
    ...(!isForNode && BROWSER_DEFINITIONS),
    ...define,
  };
}

/** A variable that is passed on from an environment which lacks it is not supplied. */
export function isVariableSupplied(name: string, options: BundlerOptions): boolean {
  const code = listDefinitions(options, 'node')[`import.meta.env.${name}`] ?? 'undefined';
  return code !== 'undefined' || 'import.meta.env' in options.define;
}

/** Also defines each member, so that the compiler can drop the branches that depend on it. */
function defineObject(name: string, values: Readonly<Record<string, unknown>>): Record<string, string> {
  const members = Object.entries(values)
    .filter(([key]) => /^[A-Za-z_$][\w$]*$/.test(key))
    .map(([key, value]) => [`${name}.${key}`, JSON.stringify(value) ?? 'undefined']);
  return { [name]: JSON.stringify(values), ...Object.fromEntries(members) };
}
