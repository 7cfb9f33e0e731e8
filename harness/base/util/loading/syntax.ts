/** Parses a user's source with Rolldown, for the checks that must come before its import. */
import { readFileSync } from 'node:fs';
import type { ESTree } from 'rolldown/utils';

type Parser = typeof import('rolldown/parseAst');

/** No dialect accepts all of `<Type>value`, JSX and a `return` at the top level. */
const DIALECTS = [
  { lang: 'ts', sourceType: 'module' },
  { lang: 'tsx', sourceType: 'module' },
  { lang: 'jsx', sourceType: 'commonjs' },
] as const;

let parser: Parser | undefined;

/** Loads native code, which most processes never need. Throws if npm has left it out. */
export function requireRolldown<Module>(entry: 'parseAst' | 'experimental'): Module {
  return process.getBuiltinModule('node:module').createRequire(import.meta.url)(`rolldown/${entry}`);
}

/** Returns undefined if the source cannot be parsed. Its import then reports any error, with the position. */
export function parseSource(source: string): ESTree.Program | undefined {
  for (const dialect of DIALECTS) {
    try {
      parser ??= requireRolldown<Parser>('parseAst');
      return parser.parseAst(source, dialect);
    } catch {
      // The next dialect may fit.
    }
  }
  return undefined;
}

export function parseSourceFile(file: string): ESTree.Program | undefined {
  return parseSource(readFileSync(file, 'utf8').replace(/^\uFEFF/, ''));
}

/** Returns a node and all nodes below it. */
export function listSyntaxNodes(root: ESTree.Node | undefined): ESTree.Node[] {
  const nodes = root ? [root] : [];
  for (const node of nodes) {
    for (const child of Object.values(node).flat()) {
      if (typeof child?.type === 'string') nodes.push(child);
    }
  }
  return nodes;
}

export function isIdentifier(node: ESTree.Node | undefined, ...names: readonly string[]): boolean {
  return node?.type === 'Identifier' && names.includes(node.name);
}

/** Returns whether a variable or a property has one of the names. Comments and other strings do not count. */
export function mentionsName(root: ESTree.Node | undefined, ...names: readonly string[]): boolean {
  return listSyntaxNodes(root).some(
    (node) => isIdentifier(node, ...names) || names.includes(getPropertyName(node) ?? ''),
  );
}

export function skipTypeCasts(node: ESTree.Node): ESTree.Node {
  const isCast =
    node.type === 'TSAsExpression' ||
    node.type === 'TSSatisfiesExpression' ||
    node.type === 'TSTypeAssertion' ||
    node.type === 'TSNonNullExpression';
  return isCast ? skipTypeCasts(node.expression) : node;
}

export function getConstantString(node: ESTree.Node | null | undefined): string | undefined {
  if (node?.type === 'Literal') return typeof node.value === 'string' ? node.value : undefined;
  const isPlainTemplate = node?.type === 'TemplateLiteral' && node.expressions.length === 0;
  return isPlainTemplate ? (node.quasis[0]?.value.cooked ?? undefined) : undefined;
}

/** Returns `name` for `a.name`, `a['name']` and the property of `{ name: 1 }`. */
export function getPropertyName(node: ESTree.Node): string | undefined {
  if (node.type !== 'MemberExpression' && node.type !== 'Property') return undefined;
  const key = node.type === 'Property' ? node.key : node.property;
  return !node.computed && key.type === 'Identifier' ? key.name : getConstantString(key);
}

/** Returns the value of `export const name = value`. */
export function findExportedValue(
  program: ESTree.Program | undefined,
  name: string,
): ESTree.Node | undefined {
  for (const statement of program?.body ?? []) {
    const declaration = statement.type === 'ExportNamedDeclaration' ? statement.declaration : undefined;
    if (declaration?.type !== 'VariableDeclaration') continue;
    const value = declaration.declarations.find(({ id }) => isIdentifier(id, name))?.init;
    if (value) return skipTypeCasts(value);
  }
  return undefined;
}

/** Returns the module that a node imports, re-exports or requires at run time. */
export function getImportedSpecifier(node: ESTree.Node): string | undefined {
  if (node.type === 'CallExpression')
    return isIdentifier(node.callee, 'require') ? getConstantString(node.arguments[0]) : undefined;
  if (node.type === 'TSExternalModuleReference') return node.expression.value;
  if (node.type === 'ImportExpression') return getConstantString(node.source);
  if (node.type === 'ImportDeclaration') return node.importKind === 'type' ? undefined : node.source.value;
  const isExport = node.type === 'ExportNamedDeclaration' || node.type === 'ExportAllDeclaration';
  return isExport && node.exportKind !== 'type' ? node.source?.value : undefined;
}
