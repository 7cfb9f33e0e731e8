/**
 * Resolves and compiles each CommonJS file once for all processes. A module's state lives in a call of its
 * compiled function, so each process still gets a fresh instance.
 */
import { readFileSync } from 'node:fs';
import { dirname, sep } from 'node:path';
import { getCurrentProcess } from './current.ts';
import {
  type AnyFunction,
  type CommonJsModule,
  commonJsLoader,
  compileCommonJs,
  makeRequireFunction,
} from './internals.ts';
import { noteLoadedModule } from './loaded-files.ts';

const PACKAGES_DIRECTORY = `${sep}node_modules${sep}`;

/** The file that each `require()` has resolved to, by directory and request. */
const resolvedFiles = new Map<string, string>();
/** `run` is undefined for a file that has the syntax of an ES module. */
const compiledFiles = new Map<string, { readonly source: string; readonly run: AnyFunction | undefined }>();

function toResolutionKey(request: string, parent: CommonJsModule): string {
  return `${parent.path}\0${request}`;
}

export function findResolvedFile(request: string, parent: CommonJsModule): string | undefined {
  return resolvedFiles.get(toResolutionKey(request, parent));
}

function rememberResolutions(): void {
  const resolveFilename = commonJsLoader._resolveFilename;
  commonJsLoader._resolveFilename = (request, parent, isMain, options) => {
    const isRepeatable = parent?.path && !options?.paths;
    const known = isRepeatable ? findResolvedFile(request, parent) : undefined;
    const file = known ?? resolveFilename.call(commonJsLoader, request, parent, isMain, options);
    if (isRepeatable) resolvedFiles.set(toResolutionKey(request, parent), file);
    noteLoadedModule(file);
    return file;
  };
}

function findCompiled(source: string, file: string): AnyFunction | undefined {
  if (compiledFiles.get(file)?.source !== source)
    compiledFiles.set(file, { source, run: compileCommonJs(source, file) });
  return compiledFiles.get(file)!.run;
}

function evaluate(run: AnyFunction, module: CommonJsModule, file: string): unknown {
  return run.call(module.exports, module.exports, makeRequireFunction(module), module, file, dirname(file));
}

function rememberCompilations(): void {
  const { prototype } = commonJsLoader;
  const compile = prototype._compile;
  prototype._compile = function (source, file, format) {
    const isJavaScript = format === undefined || format === 'commonjs';
    const run = isJavaScript && getCurrentProcess() ? findCompiled(source, file) : undefined;
    if (!run) return compile.call(this, source, file, format);
    return evaluate(run, this, file);
  };
}

/** Creating a large table from a literal, such as that of all MIME types, takes a ninth of the time to parse it. */
function rememberJsonAsLiterals(): void {
  const parse = commonJsLoader._extensions['.json'];
  commonJsLoader._extensions['.json'] = (module, file) => {
    parse(module, file);
    if (!getCurrentProcess() || !file.includes(PACKAGES_DIRECTORY)) return;
    // In a literal, this key sets the prototype.
    if (JSON.stringify(module.exports).includes('"__proto__"')) return;
    findCompiled(`module.exports = ${readFileSync(file, 'utf8')}`, file);
  };
}

/**
 * Evaluates a file of an installed package that another process has loaded, without looking at the disk.
 * Returns undefined for any other file, which the user may have edited since.
 */
export function evaluateKnownFile(file: string, parent: CommonJsModule): CommonJsModule | undefined {
  const run = compiledFiles.get(file)?.run;
  if (!run || !file.includes(PACKAGES_DIRECTORY)) return undefined;
  const module = new commonJsLoader(file, parent);
  module.filename = file;
  module.paths = commonJsLoader._nodeModulePaths(module.path);
  commonJsLoader._cache[file] = module;
  try {
    evaluate(run, module, file);
    module.loaded = true;
  } finally {
    if (!module.loaded) delete commonJsLoader._cache[file];
  }
  return module;
}

export function installCommonJsReuse(): void {
  rememberResolutions();
  rememberCompilations();
  rememberJsonAsLiterals();
}
