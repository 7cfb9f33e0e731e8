/** Imports detectors, scenarios and configurations that users write in TypeScript or JavaScript. */
import { existsSync } from 'node:fs';
import nodeModule from 'node:module';
import { extname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type ErrorDetails, FlatlineError, messageOf } from './errors.ts';

/**
 * Imports a user's file. TypeScript is always loaded as an ES module: `npm init` makes a package CommonJS, in which Node
 * would reject the first import.
 */
export async function importModule(path: string): Promise<{ readonly default?: unknown }> {
  if (!hooked) nodeModule.registerHooks({ resolve: typescriptAsModule });
  hooked = true;
  return (await import(pathToFileURL(path).href)) as { default?: unknown };
}

let hooked = false;

type Resolve = NonNullable<Parameters<typeof nodeModule.registerHooks>[0]['resolve']>;

const typescriptAsModule: Resolve = (specifier, context, next) => {
  const found = specifier === 'flatline' ? resolveFlatline(next, context) : next(specifier, context);
  // not .cts, which is CommonJS
  return /\.ts$/i.test(new URL(found.url).pathname) ? { ...found, format: 'module-typescript' } : found;
};

/** A project may have its own version; a file outside of any project gets this one. */
function resolveFlatline(next: Parameters<Resolve>[2], context: Parameters<Resolve>[1]): ReturnType<Resolve> {
  try {
    return next('flatline', context);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    return {
      url: new URL(`../../index${extname(import.meta.url)}`, import.meta.url).href,
      shortCircuit: true,
    };
  }
}

/**
 * Imports another copy of a module of flatline. V8 optimises a loop for the classes it has seen, so a loop for a single detector is
 * several times as fast as one for all.
 * @param module without the ending of its file, relative to `importer`
 */
export async function importCopy<T>(module: string, importer: string, name: string): Promise<T> {
  // a query makes Node load the file again
  const url = new URL(`${module}${extname(importer)}?${encodeURIComponent(name)}`, importer);
  return (await import(url.href)) as T;
}

/**
 * Returns the default export of a scenario, a configuration or a reporter.
 * @param file its path, as shown to the user
 * @param helper the function that types it, for advice
 */
export async function importDefault(
  path: string,
  file: string,
  kind: 'scenario' | 'config file' | 'reporter',
  helper: string,
): Promise<unknown> {
  if (!existsSync(path))
    throw new FlatlineError('file-not-found', `cannot load the ${kind}: file not found`, { where: file });
  const module = await importModule(path).catch((error: unknown) => {
    const { why, line, fix } = explainImportError(error, path, file);
    throw new FlatlineError('invalid-file', `cannot load the ${kind}: ${why}`, {
      where: line === undefined ? file : `${file}:${line}`,
      fix,
    });
  });
  const { default: exported } = module;
  if (exported !== undefined && typeof exported !== 'function') return exported;
  const why = exported === undefined ? 'it has no default export' : 'its default export is a function';
  throw new FlatlineError('invalid-file', `cannot load the ${kind}: ${why}`, {
    where: file,
    fix: `add: export default ${helper}({ … })`,
  });
}

/** A file that a scenario or a flag names, but that cannot be used. */
export interface UnusableFile {
  /** For the place that names the file. */
  readonly message: string;
  /** If no file names it, as on the command line. */
  readonly error: ErrorDetails;
}

/**
 * Loads the default export of a detector, a fault, a pattern or a system.
 * @param written its path, as the user wrote it
 */
export async function importNamed<T>(
  written: string,
  file: string,
  {
    kind,
    helper,
    isValid,
    load = async (path) => (await importModule(path)).default,
    instead = () => undefined,
  }: {
    readonly kind: 'detector' | 'fault' | 'pattern' | 'system';
    /** The function that defines it. */
    readonly helper: string;
    isValid(value: object | undefined): value is T & object;
    load?(path: string): Promise<unknown>;
    /** What to do if the default export is something else that flatline knows. */
    instead?(value: object): string | undefined;
  },
): Promise<{ readonly value: T } | UnusableFile> {
  if (!existsSync(file)) {
    const message = `${kind} file ${written} not found`;
    return { message, error: { code: 'file-not-found', message, fix: 'check the path' } };
  }
  const unusable = (why: string, line: string | undefined, fix: string | undefined): UnusableFile => {
    const place = line === undefined ? '' : `:${line}`;
    return {
      message: `cannot load the ${kind} ${written}${place}: ${why}${fix ? `; ${fix}` : ''}`,
      error: {
        code: 'invalid-file',
        message: `cannot load the ${kind}: ${why}`,
        where: `${file}${place}`,
        fix,
      },
    };
  };
  try {
    const value = (await load(file)) as object | undefined;
    if (isValid(value)) return { value };
    return unusable(
      `its default export is not a ${kind}`,
      undefined,
      (typeof value === 'object' && instead(value)) || `add: export default ${helper}({ … })`,
    );
  } catch (error) {
    const { why, line, fix } = explainImportError(error, file, written);
    return unusable(why, line, fix);
  }
}

/** Why an import failed, with the place (`3:7`) and advice if they are known. */
function explainImportError(
  error: unknown,
  path: string,
  file: string,
): { readonly why: string; readonly line?: string; readonly fix?: string } {
  // the place names the user's file, and this one is of no interest
  const why = messageOf(error)
    .replace(` imported from ${path}`, '')
    .replace(/ imported from \S*[\\/]modules\.\w+$/, '');
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  const line = stack.split(path)[1]?.match(/^:(\d+(?::\d+)?)/)?.[1];
  const fix = fixOf(why, file);
  return { why, ...(line !== undefined && { line }), ...(fix !== undefined && { fix }) };
}

function fixOf(why: string, file: string): string | undefined {
  const missing = /^Cannot find package '([^']+)'/.exec(why)?.[1];
  if (missing !== undefined) return `install the package in the directory of ${file}: npm install ${missing}`;
  if (/strip-only mode/.test(why))
    return 'avoid enums, namespaces and parameter properties, which Node.js does not support in TypeScript files';
  if (/outside a module|Unexpected token 'export'/.test(why))
    return `Node.js loads ${file} as CommonJS: rename it to .mjs or .ts, or add "type": "module" to its package.json`;
  return undefined;
}
