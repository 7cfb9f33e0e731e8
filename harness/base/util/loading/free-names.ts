/** Finds the names that a statement declares, and those that it takes from outside. */
import type { ESTree } from 'rolldown/utils';

type Node = ESTree.Node;

/** The children of a node that never refer to a value. */
const SKIPPED_KEYS = new Set([
  'typeAnnotation',
  'typeArguments',
  'typeParameters',
  'returnType',
  'label',
  'implements',
]);
const TYPE_DECLARATIONS = new Set(['TSInterfaceDeclaration', 'TSTypeAliasDeclaration']);

export function listDeclaredNames(node: Node | null | undefined): string[] {
  if (!node) return [];
  return node.type === 'Identifier' ? [node.name] : listDeclaringChildren(node).flatMap(listDeclaredNames);
}

function listDeclaringChildren(node: Node): readonly (Node | null)[] {
  if (node.type === 'ImportDeclaration') return node.specifiers.map(({ local }) => local);
  if (node.type === 'ExportNamedDeclaration') return [node.declaration];
  if (node.type === 'ExportDefaultDeclaration')
    return node.declaration.type.endsWith('Declaration') ? [node.declaration] : [];
  if (node.type === 'VariableDeclaration') return node.declarations.map(({ id }) => id);
  if (node.type === 'ObjectPattern') return node.properties;
  if (node.type === 'Property') return [node.value];
  if (node.type === 'ArrayPattern') return node.elements;
  if (node.type === 'AssignmentPattern') return [node.left];
  if (node.type === 'RestElement') return [node.argument];
  if (node.type === 'TSParameterProperty') return [node.parameter];
  // Functions, classes, enums and namespaces.
  return 'id' in node && !TYPE_DECLARATIONS.has(node.type) ? [node.id] : [];
}

export function listFreeNames(node: Node): Set<string> {
  if (node.type === 'ImportDeclaration' || TYPE_DECLARATIONS.has(node.type)) return new Set();
  const names = new Set(listChildren(node).flatMap((child) => [...listFreeNames(child)]));
  if (node.type === 'Identifier' || node.type === 'JSXIdentifier') names.add(node.name);
  // The classic JSX runtime calls a factory that the source does not name.
  if (node.type === 'JSXElement' || node.type === 'JSXFragment') names.add('React').add('h').add('Fragment');
  for (const name of listScopedNames(node)) names.delete(name);
  return names;
}

/** Returns the names that a syntax node calls, constructs or extends, but does not declare itself. */
export function listFreeCallees(node: Node): string[] {
  const names = listChildren(node).flatMap(listFreeCallees);
  if ('callee' in node && node.callee.type === 'Identifier') names.push(node.callee.name);
  if ('superClass' in node && node.superClass?.type === 'Identifier') names.push(node.superClass.name);
  const scoped = listScopedNames(node);
  return names.filter((name) => !scoped.includes(name));
}

/** Returns a syntax node and its descendants, except the scopes that declare their own `name`. */
export function listFreeNodes(node: Node, name: string): Node[] {
  if (listScopedNames(node).includes(name)) return [];
  return [node, ...listChildren(node).flatMap((child) => listFreeNodes(child, name))];
}

function listChildren(node: Node): Node[] {
  const isComputed = 'computed' in node && node.computed;
  return Object.entries(node)
    .filter(([key]) => !SKIPPED_KEYS.has(key) && (isComputed || (key !== 'key' && key !== 'property')))
    .flatMap(([, value]): unknown => value)
    .filter((value): value is Node => typeof value === 'object' && value !== null && 'type' in value);
}

/** Returns the names that are visible only inside a node. */
function listScopedNames(node: Node): string[] {
  if ('params' in node && Array.isArray(node.params)) return node.params.flatMap(listDeclaredNames);
  if (node.type === 'BlockStatement') return node.body.flatMap(listDeclaredNames);
  if (node.type === 'CatchClause') return listDeclaredNames(node.param);
  const isLoopOverValues = node.type === 'ForOfStatement' || node.type === 'ForInStatement';
  const head = isLoopOverValues ? node.left : node.type === 'ForStatement' ? node.init : null;
  return head?.type === 'VariableDeclaration' ? listDeclaredNames(head) : [];
}
