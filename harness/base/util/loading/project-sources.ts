/** Inspects a user's file and the files that it imports by relative paths, without running them. */
import { readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ESTree } from 'rolldown/utils';
import { isOwnFile } from '../own-imports.ts';
import { OPTIONS_EXPORT } from './bundle.ts';
import { hasCommonJsOutput, listWholeModuleImports, usesCommonJsRequire } from './commonjs-projects.ts';
import { listEnvReads, needsViteFeatures } from './import-meta.ts';
import type { TypeScriptProject } from './project-config.ts';
import {
  findExportedValue,
  getImportedSpecifier,
  listSyntaxNodes,
  mentionsName,
  parseSource,
  requireRolldown,
} from './syntax.ts';

export interface ProjectSources {
  readonly files: readonly string[];
  /** The targets of `import()`, which may not exist under these paths. */
  readonly lazyImports: readonly string[];
  readonly envReads: readonly string[];
  readonly declaresOptions: boolean;
  /** Whether Node.js would load the code, but run it differently from the project's build. */
  readonly dependsOnBuild: boolean;
}

const PROJECT_PATH = /^(?:\.\.?|[@~])\//;
const NATIVE_SCRIPT = /\.[cm]?[jt]s$/;
const REQUIRE_SUFFIXES = ['', '.js', '.json', '/index.js'];
/** Spares a process the parser if nothing in a file can matter. A match decides nothing. */
const WORTH_PARSING = /\b(?:meta|bundler|class)\b|['"`][.@~]+\//;
const WORTH_PARSING_IN_TYPESCRIPT = /\brequire\b|\*\s*as\b/;
/** TypeScript assigns class fields, instead of defining them, for targets before ES2022. */
const ASSIGNING_TARGET = /^es(?:[356]|201\d|202[01])$/i;

export function inspectProjectSources(entry: string): ProjectSources {
  const files = new Set([entry]);
  const lazyImports: string[] = [];
  const envReads: string[] = [];
  let declaresOptions = false;
  let dependsOnBuild = false;
  for (const file of files) {
    // A built-in scenario imports all of flatline, which needs no compiler and takes many seconds to parse.
    if (isOwnFile(pathToFileURL(file).href)) continue;
    const source = NATIVE_SCRIPT.test(file) ? readFileSync(file, 'utf8') : '';
    const mayNeedCommonJs = file.endsWith('.ts') && WORTH_PARSING_IN_TYPESCRIPT.test(source);
    const program = mayNeedCommonJs || WORTH_PARSING.test(source) ? parseSource(source) : undefined;
    const nodes = listSyntaxNodes(program);
    declaresOptions ||= file === entry && isOptionsObject(findExportedValue(program, OPTIONS_EXPORT));
    dependsOnBuild ||=
      needsViteFeatures(nodes) ||
      (nodes.some(hasAmbiguousField) && assignsClassFields(file)) ||
      (mayNeedCommonJs && needsCommonJs(file, nodes));
    envReads.push(...listEnvReads(nodes));
    for (const { path, type } of listProjectImports(file, nodes)) {
      if (type === 'ImportExpression') lazyImports.push(path);
      const found = REQUIRE_SUFFIXES.map((suffix) => path + suffix).find(isExistingFile);
      if (found !== undefined) files.add(found);
    }
  }
  return { files: [...files], lazyImports, envReads, declaresOptions, dependsOnBuild };
}

function listProjectImports(
  file: string,
  nodes: readonly ESTree.Node[],
): { path: string; type: ESTree.Node['type'] }[] {
  return nodes.flatMap((node) => {
    const specifier = getImportedSpecifier(node);
    if (specifier === undefined || !PROJECT_PATH.test(specifier)) return [];
    return [{ path: resolve(dirname(file), specifier.replace(/\?.*/, '')), type: node.type }];
  });
}

function isExistingFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
}

/** Other exports of that name keep their meaning. */
function isOptionsObject(value: ESTree.Node | undefined): boolean {
  return value?.type === 'ObjectExpression' && mentionsName(value, 'alias', 'define', 'env');
}

/** Defining a field differs from assigning it if it has no value, or if a base class may have a setter. */
function hasAmbiguousField(node: ESTree.Node): boolean {
  if (node.type !== 'ClassDeclaration' && node.type !== 'ClassExpression') return false;
  return node.body.body.some(
    (member) =>
      member.type === 'PropertyDefinition' &&
      member.key.type !== 'PrivateIdentifier' &&
      !member.declare &&
      (member.value === null || node.superClass !== null),
  );
}

function assignsClassFields(file: string): boolean {
  if (!file.endsWith('ts')) return false;
  const { useDefineForClassFields, target = '' } = readCompilerOptions(file);
  return !(useDefineForClassFields ?? !ASSIGNING_TARGET.test(target));
}

function needsCommonJs(file: string, nodes: readonly ESTree.Node[]): boolean {
  const differsAsModule = usesCommonJsRequire(nodes) || listWholeModuleImports(nodes).length > 0;
  return differsAsModule && hasCommonJsOutput(file, readCompilerOptions(file).module);
}

function readCompilerOptions(file: string): TypeScriptProject['compilerOptions'] {
  try {
    const { resolveTsconfig } = requireRolldown<typeof import('rolldown/experimental')>('experimental');
    return resolveTsconfig(file)?.tsconfig.compilerOptions ?? {};
  } catch {
    // Node.js runs the file even if its tsconfig.json is broken.
    return {};
  }
}
