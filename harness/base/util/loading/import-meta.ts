/** Finds what a module expects of `import.meta`. */
import type { ESTree } from 'rolldown/utils';
import { getPropertyName, skipTypeCasts } from './syntax.ts';

export function isImportMeta(written: ESTree.Node | null | undefined, member: string): boolean {
  const node = written && skipTypeCasts(written);
  if (node?.type !== 'MemberExpression') return false;
  return skipTypeCasts(node.object).type === 'MetaProperty' && getPropertyName(node) === member;
}

/** Returns the variables that a module reads from `import.meta.env`, also through `const env = import.meta.env`. */
export function listEnvReads(nodes: readonly ESTree.Node[]): string[] {
  const aliases = nodes.flatMap((node) =>
    node.type === 'VariableDeclarator' && node.id.type === 'Identifier' && isImportMeta(node.init, 'env')
      ? [node.id.name]
      : [],
  );
  const isEnv = (node: ESTree.Node | null): boolean =>
    node?.type === 'Identifier' ? aliases.includes(node.name) : isImportMeta(node, 'env');
  return nodes
    .flatMap((node): readonly ESTree.Node[] => {
      if (node.type === 'MemberExpression') return isEnv(node.object) ? [node] : [];
      if (node.type !== 'VariableDeclarator' || node.id.type !== 'ObjectPattern') return [];
      return isEnv(node.init) ? node.id.properties : [];
    })
    .flatMap((node) => getPropertyName(node) ?? []);
}

/** Code that checks for `import.meta.env` is meant to run without it too. */
export function needsViteFeatures(nodes: readonly ESTree.Node[]): boolean {
  return nodes.some(usesViteFeature) && !nodes.some(checksForEnv);
}

function usesViteFeature(node: ESTree.Node): boolean {
  if (node.type === 'MemberExpression') return !node.optional && isImportMeta(node.object, 'env');
  if (node.type === 'VariableDeclarator') return isImportMeta(node.init, 'env');
  return node.type === 'CallExpression' && isImportMeta(node.callee, 'glob');
}

function checksForEnv(node: ESTree.Node): boolean {
  if (node.type === 'UnaryExpression')
    return node.operator === 'typeof' && isImportMeta(node.argument, 'env');
  if (node.type === 'ConditionalExpression') return isImportMeta(node.test, 'env');
  if (node.type === 'LogicalExpression') return node.operator === '&&' && isImportMeta(node.left, 'env');
  return node.type === 'BinaryExpression' && isImportMeta(node.left, 'env');
}
