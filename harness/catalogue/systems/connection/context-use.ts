/** Tells from the source of a role's function whether it uses a member of its first argument. */
import type { ESTree } from 'rolldown/utils';
import {
  getPropertyName,
  isIdentifier,
  listSyntaxNodes,
  mentionsName,
  parseSource,
} from '../../../base/util/loading/syntax.ts';

/** `unknown` means that the function passes its context on. */
export type ContextUse = 'mentions' | 'never' | 'unknown';

type ContextMember = 'up' | 'port' | 'offer';

/** The members whose use says nothing about a member. A role that reads `host` may build its whole address. */
const UNRELATED_MEMBERS: Readonly<Record<ContextMember, readonly string[]>> = {
  up: ['host', 'port', 'down', 'offer'],
  port: ['up', 'down', 'offer'],
  offer: ['host', 'port', 'up', 'down'],
};

/** Returns `never` only if the function cannot get at the member. */
export function classifyContextUse(source: string, member: ContextMember): ContextUse {
  const definition = parseFunctionSource(source);
  if (!definition) return 'unknown';
  const unproven = mentionsName(definition, member) ? 'mentions' : 'unknown';
  // With these, a function can reach its context without naming it.
  if (mentionsName(definition, 'arguments', 'eval')) return unproven;
  const [first] = definition.params;
  if (!first) return 'never';
  const context = first.type === 'AssignmentPattern' ? first.left : first;
  const nodes = listSyntaxNodes(definition);
  if (context.type === 'Identifier') {
    const uses = nodes.filter((node) => node !== context && isIdentifier(node, context.name));
    const unrelatedUses = nodes
      .filter((node) => node.type === 'MemberExpression' && isIdentifier(node.object, context.name))
      .filter((node) => UNRELATED_MEMBERS[member].includes(getPropertyName(node) ?? ''));
    return uses.length > unrelatedUses.length ? unproven : 'never';
  }
  if (context.type !== 'ObjectPattern' || !context.properties.every(getPropertyName)) return unproven;
  return usesProperty(context, member, nodes) ? 'mentions' : 'never';
}

/** A file that began as a copy of an example may take a member and never use it. */
function usesProperty(
  pattern: ESTree.ObjectPattern,
  member: ContextMember,
  nodes: readonly ESTree.Node[],
): boolean {
  const taken = pattern.properties.find((property) => getPropertyName(property) === member);
  if (taken?.type !== 'Property') return false;
  return !taken.shorthand || nodes.some((node) => node.start >= taken.end && isIdentifier(node, member));
}

/** Accepts a function, an arrow function or a method. Returns undefined for a bound function, which has no source. */
export function parseFunctionSource(
  source: string,
): ESTree.Function | ESTree.ArrowFunctionExpression | undefined {
  for (const node of listSyntaxNodes(parseSource(`(${source})`) ?? parseSource(`({ ${source} })`))) {
    if (node.type === 'FunctionExpression' || node.type === 'ArrowFunctionExpression') return node;
  }
  return undefined;
}
