/** Turns each source file of a bundle into JavaScript, with the settings of its project. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, extname, isAbsolute, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin, SourceDescription } from 'rolldown';
import { type ESTree, parseSync, type TsconfigCompilerOptions, transformSync } from 'rolldown/utils';
import { formatAddCommand } from '../package-manager.ts';
import { CompileError, OPTIONS_EXPORT } from './bundle.ts';
import { listWholeModuleImports } from './commonjs-projects.ts';
import { type Compilation, isInInstalledPackage, toCompileProblem } from './compilation.ts';
import { rewriteComputedImports } from './computed-imports.ts';
import { rewriteComputedRequires } from './computed-requires.ts';
import { isImportMeta, listEnvReads } from './import-meta.ts';
import { findOwningConfig, isCompiledToCommonJs, type TypeScriptProject } from './project-config.ts';
import { mayModuleExport } from './resolve-imports.ts';
import { selectExports } from './select-exports.ts';
import { getConstantString, isIdentifier, listSyntaxNodes, parseSource } from './syntax.ts';

type Language = 'jsx' | 'ts' | 'tsx';
type CompilerOptions = TypeScriptProject['compilerOptions'];

const SCRIPT = /\.[cm]?[jt]sx?$/;
const LOCATION_NAMES = /\bimport\.meta\.(url|dirname|filename)\b|\b__(dir|file)name\b/;

export function createSourcePlugin(compilation: Compilation): Plugin {
  return {
    name: 'transform-source',
    load(file) {
      if (!isAbsolute(file)) return undefined;
      compilation.noteInput(file);
      try {
        return loadSource(file, compilation);
      } catch (error) {
        if (!(error instanceof CompileError)) throw error;
        compilation.problems.push(error.problem);
        return { code: 'module.exports = {};', moduleType: 'js' };
      }
    },
  };
}

/** Returns undefined for a file that Rolldown can read as it is. */
function loadSource(file: string, compilation: Compilation): SourceDescription | undefined {
  const { request, entry, exportsTypes, noteInput } = compilation;
  if (file.endsWith('.json') || extname(file) === '') return undefined;
  if (!SCRIPT.test(file))
    throw new CompileError({
      message: `flatline cannot compile ${extname(file)} files`,
      file,
      fix: `import a bundle that your own build has made, or leave the file out with: export const ${OPTIONS_EXPORT} = { alias: { IMPORT: false } }`,
    });
  let source = readFileSync(file, 'utf8');
  const isInstalled = isInInstalledPackage(file);
  if (isInstalled && /\.[cm]?js$/.test(file) && !LOCATION_NAMES.test(source) && file !== entry)
    return undefined;

  const language = getLanguage(file);
  const config = isInstalled ? undefined : findOwningConfig(file);
  for (const path of config?.files ?? []) noteInput(path);
  const compilerOptions = config?.compilerOptions ?? {};
  if (file === entry && request.selection)
    source = selectExports(source, language, request.selection, (specifier, name) =>
      mayModuleExport(file, specifier, name),
    );
  const nodes = listSyntaxNodes(parseSource(source));
  for (const path of nodes.flatMap((node) => findWorkerPath(node) ?? []))
    compilation.workerFiles.add(resolve(dirname(file), path));
  if (!isInstalled) source = adaptOwnSource(source, file, nodes, compilation);
  if (exportsTypes) source += declareExportedTypes(source, language);
  const define = defineLocation(file);
  if (needsEsbuild(nodes, compilerOptions))
    return transformWithEsbuild(file, source, compilerOptions, define);
  const { code, map, errors } = transformSync(file, source, {
    lang: language,
    sourceType: 'unambiguous',
    sourcemap: true,
    define,
    tsconfig: { compilerOptions: toTransformSettings(compilerOptions) },
  });
  if (errors[0]) throw new CompileError({ ...toCompileProblem(errors[0]), file });
  return { code, map: JSON.stringify(map), moduleType: 'js' };
}

function adaptOwnSource(
  source: string,
  file: string,
  nodes: readonly ESTree.Node[],
  { envReads, request }: Compilation,
): string {
  for (const name of listEnvReads(nodes)) envReads.add(name);
  const callable = isCompiledToCommonJs(file) ? makeNamespacesCallable(source, nodes) : source;
  const rewritten = rewriteComputedImports(callable, file, nodes);
  return request.target === 'worker' ? rewritten : rewriteComputedRequires(rewritten, file, nodes);
}

/** Returns the path in `new Worker(new URL(path, import.meta.url))`. */
function findWorkerPath(node: ESTree.Node): string | undefined {
  if (node.type !== 'NewExpression' || !isIdentifier(node.callee, 'Worker')) return undefined;
  const [url] = node.arguments;
  if (url?.type !== 'NewExpression' || !isImportMeta(url.arguments[1], 'url')) return undefined;
  return getConstantString(url.arguments[0]);
}

/** Create React App and Next.js allow JSX in every JavaScript file. */
function getLanguage(file: string): Language {
  if (file.endsWith('.tsx')) return 'tsx';
  return file.endsWith('ts') ? 'ts' : 'jsx';
}

/** A project that preserves JSX leaves it to a bundler, and those use the automatic runtime. */
function toTransformSettings(options: CompilerOptions): TsconfigCompilerOptions {
  const jsx = options.jsx === 'react' ? 'react' : 'react-jsx';
  return { ...(options as TsconfigCompilerOptions), jsx };
}

/** In a bundle, these names would otherwise describe no file. */
function defineLocation(file: string): Record<string, string> {
  return {
    'import.meta.url': JSON.stringify(pathToFileURL(file).href),
    'import.meta.filename': JSON.stringify(file),
    'import.meta.dirname': JSON.stringify(dirname(file)),
    __filename: JSON.stringify(file),
    __dirname: JSON.stringify(dirname(file)),
  };
}

/** In CommonJS, `import * as parse from 'parse'` can be a function. A namespace cannot, but a default import can. */
function makeNamespacesCallable(source: string, nodes: readonly ESTree.Node[]): string {
  return listWholeModuleImports(nodes).reduce((text, { start, local }) => {
    const blanks = text.slice(start, local.start).replace(/\S/g, ' ');
    return text.slice(0, start) + blanks + text.slice(local.start);
  }, source);
}

function declareExportedTypes(source: string, lang: Language): string {
  const entries = parseSync('', source, { lang }).module.staticExports.flatMap(
    (statement) => statement.entries,
  );
  const values = new Set(entries.filter(({ isType }) => !isType).map(({ exportName }) => exportName.name));
  const types = new Set(
    entries.map(({ exportName }) => exportName.name).filter((name) => name && !values.has(name)),
  );
  if (types.size === 0) return '';
  const specifiers = [...types].map((name) => `__flatlineType as ${name}`);
  return `\nvar __flatlineType; export { ${specifiers.join(', ')} };`;
}

/** Rolldown compiles neither standard decorators nor the variables that a namespace exports. */
function needsEsbuild(nodes: readonly ESTree.Node[], { experimentalDecorators }: CompilerOptions): boolean {
  return nodes.some((node) => {
    if (node.type === 'Decorator' || node.type === 'AccessorProperty') return !experimentalDecorators;
    if (node.type !== 'TSModuleDeclaration' || node.declare || !node.body) return false;
    return node.body.body.some((statement) => {
      const declaration = statement.type === 'ExportNamedDeclaration' ? statement.declaration : null;
      return declaration?.type === 'VariableDeclaration' && declaration.kind !== 'const';
    });
  });
}

function transformWithEsbuild(
  file: string,
  source: string,
  options: CompilerOptions,
  define: Record<string, string>,
): SourceDescription {
  const esbuild = requireEsbuild(file);
  try {
    const { code, map } = esbuild.transformSync(source, {
      loader: getLanguage(file),
      sourcefile: file,
      sourcemap: true,
      target: 'es2022',
      define,
      tsconfigRaw: JSON.stringify({ compilerOptions: toTransformSettings(options) }),
    });
    return { code, map, moduleType: 'js' };
  } catch (error) {
    const [first] = (error as Partial<import('esbuild').TransformFailure>).errors ?? [];
    if (!first) throw error;
    const { text, location } = first;
    throw new CompileError({
      message: text,
      file,
      position: location ? `${location.line}:${location.column + 1}` : undefined,
    });
  }
}

function requireEsbuild(file: string): typeof import('esbuild') {
  for (const parent of [import.meta.url, file]) {
    try {
      return createRequire(parent)('esbuild') as typeof import('esbuild');
    } catch {
      // It is optional, so it may be installed in either place.
    }
  }
  throw new CompileError({
    message: 'standard decorators and variables exported from namespaces need the package esbuild',
    file,
    fix: `run ${formatAddCommand('esbuild', 'devDependencies')}, or set "experimentalDecorators" in tsconfig.json if your decorators are of that kind`,
  });
}
