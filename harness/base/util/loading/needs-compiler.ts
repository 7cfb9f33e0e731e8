/** Recognises the files that Node.js cannot run by itself. */
import { statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { ProjectSources } from './project-sources.ts';

const LOADER_ERROR_CODES = new Set([
  'ERR_AMBIGUOUS_MODULE_SYNTAX',
  'ERR_IMPORT_ATTRIBUTE_MISSING',
  'ERR_INVALID_MODULE_SPECIFIER',
  'ERR_INVALID_TYPESCRIPT_SYNTAX',
  'ERR_MODULE_NOT_FOUND',
  'ERR_PACKAGE_IMPORT_NOT_DEFINED',
  'ERR_PACKAGE_PATH_NOT_EXPORTED',
  'ERR_UNKNOWN_FILE_EXTENSION',
  'ERR_UNSUPPORTED_DIR_IMPORT',
  'ERR_UNSUPPORTED_ESM_URL_SCHEME',
  'ERR_UNSUPPORTED_NODE_MODULES_TYPE_STRIPPING',
  'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX',
  'MODULE_NOT_FOUND',
]);
const COMMONJS_NAME_IN_MODULE = /^(require|module|exports|__dirname|__filename) is not defined/;

/** Returns whether an import may have failed only because Node.js does less than a project's build. */
export function isLoaderError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (LOADER_ERROR_CODES.has((error as NodeJS.ErrnoException).code ?? '')) return true;
  if (error instanceof SyntaxError) return !error.stack?.includes('at JSON.parse');
  return error instanceof ReferenceError && COMMONJS_NAME_IN_MODULE.test(error.message);
}

/** Returns whether a file or its relative imports would fail in Node.js in a way that its import may not show. */
export async function needsCompilerLater(sources: ProjectSources): Promise<boolean> {
  if (sources.declaresOptions || sources.dependsOnBuild) return true;
  for (const imported of sources.lazyImports) {
    if (!statSync(imported, { throwIfNoEntry: false })?.isFile()) return true;
    if (/\.[mc]?ts$|x$/.test(imported) && !(await canLink(imported))) return true;
  }
  return false;
}

/** Node.js links all modules before it evaluates the first, which here ends the evaluation. */
async function canLink(file: string): Promise<boolean> {
  const source = `import 'data:text/javascript,throw true'; import ${JSON.stringify(pathToFileURL(file).href)};`;
  const thrown: unknown = await import(`data:text/javascript,${encodeURIComponent(source)}`).catch(
    (error: unknown) => error,
  );
  return !isLoaderError(thrown);
}
