/** Finds the declarations that a module exports. It only parses, because the type checker would take seconds. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type ESTree, type ParseResult, parseSync } from 'rolldown/utils';

export interface ParsedModule {
  readonly path: string;
  readonly text: string;
  readonly statements: ESTree.Program['body'];
  readonly comments: ParseResult['comments'];
}

export interface Declared {
  readonly module: ParsedModule;
  /** Where the statement starts, including `export`. Its doc comment ends here. */
  readonly start: number;
  readonly node: ESTree.Node;
}

const parsedModules = new Map<string, ParsedModule>();

export function parseModule(path: string): ParsedModule {
  return parsedModules.get(path) ?? parseAndRemember(path);
}

function parseAndRemember(path: string): ParsedModule {
  const text = readFileSync(path, 'utf8');
  const { program, comments } = parseSync(path, text);
  const module = { path, text, statements: program.body, comments };
  parsedModules.set(path, module);
  return module;
}

export function exportedNames({ statements }: ParsedModule): string[] {
  const names = statements.flatMap((statement) => {
    if (statement.type === 'ExportAllDeclaration')
      return statement.exported ? [nameOf(statement.exported)] : [];
    if (statement.type !== 'ExportNamedDeclaration') return [];
    if (statement.declaration) return declaredNames(statement.declaration);
    return statement.specifiers.map(({ exported }) => nameOf(exported));
  });
  return [...new Set(names)];
}

/** Follows imports and re-exports. An overloaded function has several declarations. */
export function declarationsOf(module: ParsedModule, name: string): Declared[] {
  const local = module.statements.flatMap((statement): Declared[] => {
    const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
    return node && declaredNames(node).includes(name) ? [{ module, start: statement.start, node }] : [];
  });
  if (local.length > 0) return local;
  for (const statement of module.statements) {
    const origin = originOf(statement, name);
    if (!origin?.source.startsWith('.')) continue;
    const found = declarationsOf(parseModule(join(dirname(module.path), origin.source)), origin.name);
    if (found.length > 0) return found;
  }
  return [];
}

/** The module that a statement takes `name` from, and its name there. */
function originOf(statement: ESTree.Node, name: string): { source: string; name: string } | undefined {
  if (statement.type === 'ExportAllDeclaration' && !statement.exported)
    return { source: statement.source.value, name };
  if (statement.type === 'ExportNamedDeclaration' && statement.source) {
    const specifier = statement.specifiers.find(({ exported }) => nameOf(exported) === name);
    return specifier && { source: statement.source.value, name: nameOf(specifier.local) };
  }
  if (statement.type === 'ImportDeclaration') {
    const specifier = statement.specifiers.find(({ local }) => local.name === name);
    if (specifier?.type === 'ImportSpecifier')
      return { source: statement.source.value, name: nameOf(specifier.imported) };
  }
  return undefined;
}

function declaredNames(node: ESTree.Node): string[] {
  if (node.type === 'VariableDeclaration')
    return node.declarations.flatMap(({ id }) => (id.type === 'Identifier' ? [id.name] : []));
  if (node.type === 'ExportAllDeclaration') return node.exported ? [nameOf(node.exported)] : [];
  // a class, function, interface or type alias
  return 'id' in node && node.id?.type === 'Identifier' ? [node.id.name] : [];
}

function nameOf(node: ESTree.ModuleExportName): string {
  return node.type === 'Literal' ? node.value : node.name;
}

/** The doc comment that ends right before `start`, without its stars. Empty if there is none. */
export function docCommentBefore({ text, comments }: ParsedModule, start: number): string {
  const comment = comments.findLast(({ end }) => end <= start);
  const isAttached = comment?.value.startsWith('*') && /^ *\n? *$/.test(text.slice(comment.end, start));
  return isAttached ? comment!.value.replace(/^[ \t]*\* ?/gm, '').trim() : '';
}
