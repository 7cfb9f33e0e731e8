/** Knows which files tsc compiles to CommonJS, and which of their code means something else in an ES module. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ESTree } from 'rolldown/utils';
import { listDeclaredNames, listFreeCallees, listFreeNames } from './free-names.ts';
import { getPropertyName, isIdentifier } from './syntax.ts';

/** These built-in modules inherit members, such as `process.on`, which their namespaces lack. */
const INHERITING_BUILTIN = /^(?:node:)?(?:cluster|process|stream)$/;

/** @param moduleOption the value of `module` in the file's tsconfig.json */
export function hasCommonJsOutput(file: string, moduleOption = ''): boolean {
  if (!/\.tsx?$/.test(file)) return file.endsWith('.cts');
  const format = moduleOption.toLowerCase();
  return format === 'commonjs' || (format.startsWith('node') && !isInModulePackage(file));
}

/** Returns whether the nearest package.json has the type `module`. */
export function isInModulePackage(path: string): boolean {
  const folder = dirname(path);
  const manifest = join(folder, 'package.json');
  if (existsSync(manifest)) return /"type"\s*:\s*"module"/.test(readFileSync(manifest, 'utf8'));
  return folder !== path && isInModulePackage(folder);
}

/** Returns whether a file uses the `require` of CommonJS, and not one that it declares itself. */
export function usesCommonJsRequire(nodes: readonly ESTree.Node[]): boolean {
  const [program] = nodes;
  if (program?.type !== 'Program' || !nodes.some((node) => isIdentifier(node, 'require'))) return false;
  const statements = program.body.filter((statement) => !('declare' in statement && statement.declare));
  return !statements.flatMap(listDeclaredNames).includes('require') && listFreeNames(program).has('require');
}

/** Returns each `* as name` that stands for `module.exports` itself, such as a function or a class. */
export function listWholeModuleImports(nodes: readonly ESTree.Node[]): ESTree.ImportNamespaceSpecifier[] {
  const [program] = nodes;
  if (program?.type !== 'Program') return [];
  let called: ReadonlySet<string> | undefined;
  return program.body.flatMap((statement) => {
    if (statement.type !== 'ImportDeclaration') return [];
    const [first] = statement.specifiers;
    if (first?.type !== 'ImportNamespaceSpecifier') return [];
    const { name } = first.local;
    called ??= new Set(program.body.flatMap(listFreeCallees));
    const inherits = INHERITING_BUILTIN.test(statement.source.value) && !readsDefault(nodes, name);
    return inherits || called.has(name) ? [first] : [];
  });
}

function readsDefault(nodes: readonly ESTree.Node[], namespace: string): boolean {
  return nodes.some(
    (node) =>
      node.type === 'MemberExpression' &&
      isIdentifier(node.object, namespace) &&
      getPropertyName(node) === 'default',
  );
}
