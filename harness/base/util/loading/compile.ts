/** Bundles a user's file with Rolldown. No process that runs a trial loads this. */

import { existsSync, realpathSync } from 'node:fs';
import type { SourceMapPayload } from 'node:module';
import { dirname } from 'node:path';
import { type OutputChunk, type Plugin, type RolldownLog, rolldown } from 'rolldown';
import { viteImportGlobPlugin } from 'rolldown/experimental';
import { parseSync } from 'rolldown/utils';
import { getErrorMessage } from '../errors.ts';
import { createAssetPlugin } from './assets.ts';
import { type Bundle, type BundleRequest, CompileError, OPTIONS_EXPORT, SCOPE_NAME } from './bundle.ts';
import { readFileStamp } from './bundle-cache.ts';
import { createBundleScope } from './bundle-scope.ts';
import {
  type BundlerOptions,
  isVariableSupplied,
  listDefinitions,
  readBundlerOptions,
} from './bundler-options.ts';
import { type Compilation, toCompileProblem } from './compilation.ts';
import { resolveMapSource } from './map-sources.ts';
import { createResolvePlugin, getResolveOptions } from './resolve-imports.ts';
import { findExportedValue, parseSourceFile } from './syntax.ts';
import { createSourcePlugin } from './transform-source.ts';

const ENTRY_ID = '\0flatline-entry';

export async function compileBundle(
  request: BundleRequest,
): Promise<{ bundle: Bundle; workerFiles: readonly string[] }> {
  const stamps = new Map<string, string>();
  const options = await loadOptions(request.optionsFile ?? request.file, stamps);
  const { code, map, missingVariables, workerFiles } = await compileWithOptions(request, options, stamps);
  const sortedStamps = [...stamps].sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    bundle: { code, map, missingVariables, env: options.env, stamps: Object.fromEntries(sortedStamps) },
    workerFiles,
  };
}

/** Evaluates the export with the options, and nothing else of the file. */
async function loadOptions(file: string, stamps: Map<string, string>): Promise<BundlerOptions> {
  stamps.set(file, readFileStamp(file));
  const defaults = readBundlerOptions({}, file);
  if (!findExportedValue(parseSourceFile(file), OPTIONS_EXPORT)) return defaults;
  const selection = { kind: 'only', names: [OPTIONS_EXPORT] } as const;
  const { code } = await compileWithOptions({ file, target: 'node', selection }, defaults, stamps);
  const scope = createBundleScope(file);
  const source = `export default async (${SCOPE_NAME}, require) => {\n${code}\n}`;
  try {
    const module = await import(`data:text/javascript,${encodeURIComponent(source)}`);
    await module.default(scope, scope.require);
  } catch (error) {
    throw new CompileError({
      message: `its export ${OPTIONS_EXPORT} failed: ${getErrorMessage(error)}`,
      file,
    });
  }
  return readBundlerOptions(scope.exports![OPTIONS_EXPORT], file);
}

async function compileWithOptions(
  request: BundleRequest,
  options: BundlerOptions,
  stamps: Map<string, string>,
): Promise<Omit<Bundle, 'stamps' | 'env'> & { workerFiles: readonly string[] }> {
  const compilation: Compilation = {
    request,
    entry: realpathSync(request.file),
    options,
    problems: [],
    workerFiles: new Set(),
    envReads: new Set(),
    exportsTypes: false,
    noteInput(path) {
      stamps.getOrInsertComputed(path, () => readFileStamp(path));
    },
  };
  const chunk = await generateChunk(compilation)
    .catch((error: unknown) => {
      if (!listErrors(error).some(({ code }) => code === 'MISSING_EXPORT')) throw error;
      return generateChunk({ ...compilation, exportsTypes: true });
    })
    .catch((error: unknown) => {
      const [first] = listErrors(error);
      if (first && compilation.problems.length === 0) compilation.problems.push(toCompileProblem(first));
      if (compilation.problems.length === 0) throw error;
    });
  // Files are compiled in parallel, so the order of their problems varies.
  const [problem] = compilation.problems.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  if (!chunk || problem) throw new CompileError(problem!);
  const code = request.target === 'node' ? chunk.code : preferDeclaredDefaults(chunk.code);
  return {
    code: request.target === 'worker' ? code : toFunctionBody(code),
    map: toAbsoluteMap(chunk, dirname(compilation.entry)),
    missingVariables: [...compilation.envReads].filter((name) => !isVariableSupplied(name, options)).sort(),
    workerFiles: [...compilation.workerFiles],
  };
}

function listErrors(error: unknown): readonly RolldownLog[] {
  return (error as { errors?: RolldownLog[] }).errors ?? [];
}

async function generateChunk(compilation: Compilation): Promise<OutputChunk> {
  const { request, entry, options } = compilation;
  const isForNode = request.target === 'node';
  const build = await rolldown({
    input: ENTRY_ID,
    cwd: dirname(entry),
    platform: isForNode ? 'node' : 'browser',
    // The plugins apply tsconfig.json, because they also know jsconfig.json and files that no project includes.
    tsconfig: false,
    resolve: getResolveOptions(request.target),
    transform: { define: listDefinitions(options, request.target), target: 'node26' },
    // Node.js evaluates every import, and so does a development server.
    treeshake: isForNode ? { annotations: false, moduleSideEffects: () => true } : true,
    logLevel: 'silent',
    plugins: [
      createEntryPlugin(compilation),
      createAssetPlugin(compilation),
      createResolvePlugin(compilation),
      createSourcePlugin(compilation),
      viteImportGlobPlugin({ root: dirname(entry), sourcemap: true }),
    ],
  });
  try {
    const { output } = await build.generate({
      dir: dirname(entry),
      format: request.target === 'worker' ? 'iife' : 'esm',
      codeSplitting: false,
      // Frameworks such as NestJS look things up by the names of classes.
      keepNames: isForNode,
      polyfillRequire: false,
      minify: false,
      comments: false,
      sourcemap: 'hidden',
      sourcemapExcludeSources: true,
    });
    return output[0];
  } finally {
    await build.close();
  }
}

function createEntryPlugin({ request, entry }: Compilation): Plugin {
  const path = JSON.stringify(entry);
  const source =
    request.target === 'worker'
      ? `import ${path};`
      : `import * as file from ${path}; ${SCOPE_NAME}.exports = file;`;
  return {
    name: 'entry',
    resolveId(id, importer) {
      if (id === ENTRY_ID) return id;
      return importer === ENTRY_ID ? { id: entry, moduleSideEffects: true } : undefined;
    },
    load: { filter: { id: /^\0flatline-entry$/ }, handler: () => source },
  };
}

/**
 * Makes the default import of a CommonJS module that was compiled from an ES module its `default`, as most
 * bundlers do. Rolldown follows Node.js in packages of the type `module`.
 */
function preferDeclaredDefaults(code: string): string {
  return code.replace('isNodeMode || !mod', '!mod');
}

/** Replaces the remaining imports with calls of the `BundleScope`, and keeps every line in its place. */
function toFunctionBody(code: string): string {
  const { staticImports, dynamicImports, importMetas } = parseSync('bundle.mjs', code).module;
  // The metadata of decorators keeps the imports of types, which no package has at run time.
  const mayImportTypes = code.includes('__decorateMetadata(');
  const edits = [
    ...staticImports.map(({ start, end, moduleRequest, entries }) => {
      const specifier = JSON.stringify(moduleRequest.value);
      const module = `await ${SCOPE_NAME}.import(${specifier})`;
      const declarations = entries.map(({ importName, localName }) => {
        const name = JSON.stringify(importName.name ?? 'default');
        const member = mayImportTypes
          ? `(${module})[${name}]`
          : `await ${SCOPE_NAME}.importExport(${specifier}, ${name})`;
        const value = importName.kind === 'NamespaceObject' ? module : member;
        return `const ${localName.value} = ${value};`;
      });
      return { start, end, text: declarations.join(' ') || `${module};` };
    }),
    ...dynamicImports.map(({ start }) => ({ start, end: start, text: `${SCOPE_NAME}.` })),
    ...importMetas.map(({ start, end }) => ({ start, end, text: '({})' })),
  ];
  return edits
    .sort((a, b) => b.start - a.start)
    .reduce((text, edit) => text.slice(0, edit.start) + edit.text + text.slice(edit.end), code)
    .replace(/^export \{\s*\};?\s*$(?![\s\S])/m, '');
}

/** The source of a module that a plugin has generated becomes empty. */
function toAbsoluteMap({ map }: OutputChunk, folder: string): SourceMapPayload {
  const sources = (map?.sources ?? []).map((source) => {
    if (source === null) return '';
    const path = resolveMapSource(folder, source);
    return !path.includes('\0') && existsSync(path) ? path : '';
  });
  const mappings = map?.mappings ?? '';
  return { version: 3, file: '', sourceRoot: '', sources, sourcesContent: [], names: [], mappings };
}
