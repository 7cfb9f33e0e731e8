/**
 * Finds the declarations that a module exports. Uses only a parser, because the type checker would take
 * seconds.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type ESTree, type ParseResult, parseSync } from 'rolldown/utils';

export interface ParsedModule {
  readonly path: string;
  readonly text: string;
  readonly statements: ESTree.Program['body'];
  readonly comments: ParseResult['comments'];
}

export interface ModuleDeclaration {
  readonly module: ParsedModule;
  /**
   * The offset at which the statement starts, including `export`. A doc comment ends just before this offset.
   */
  readonly start: number;
  readonly node: ESTree.Node;
}

const parsedModules = new Map<string, ParsedModule>();

export function parseModule(path: string): ParsedModule {
  return parsedModules.get(path) ?? parseAndCache(path);
}

function parseAndCache(path: string): ParsedModule {
  const text = readFileSync(path, 'utf8');
  const { program, comments } = parseSync(path, text);
  const module = { path, text, statements: program.body, comments };
  parsedModules.set(path, module);
  return module;
}

export function listExportedNames({ statements }: ParsedModule): string[] {
  const names = statements.flatMap((statement) => {
    if (statement.type === 'ExportAllDeclaration')
      return statement.exported ? [getExportName(statement.exported)] : [];
    if (statement.type !== 'ExportNamedDeclaration') return [];
    if (statement.declaration) return listDeclaredNames(statement.declaration);
    return statement.specifiers.map(({ exported }) => getExportName(exported));
  });
  return [...new Set(names)];
}

/**
 * Returns the declarations of `name`, following imports and re-exports. An overloaded function has several.
 */
export function findDeclarations(module: ParsedModule, name: string): ModuleDeclaration[] {
  const local = module.statements.flatMap((statement): ModuleDeclaration[] => {
    const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
    return node && listDeclaredNames(node).includes(name) ? [{ module, start: statement.start, node }] : [];
  });
  if (local.length > 0) return local;
  for (const statement of module.statements) {
    const origin = findOrigin(statement, name);
    if (!origin?.source.startsWith('.')) continue;
    const declarations = findDeclarations(
      parseModule(join(dirname(module.path), origin.source)),
      origin.name,
    );
    if (declarations.length > 0) return declarations;
  }
  return [];
}

/** Returns the module that a statement imports or re-exports `name` from, and the name in that module. */
function findOrigin(statement: ESTree.Node, name: string): { source: string; name: string } | undefined {
  if (statement.type === 'ExportAllDeclaration' && !statement.exported)
    return { source: statement.source.value, name };
  if (statement.type === 'ExportNamedDeclaration' && statement.source) {
    const specifier = statement.specifiers.find(({ exported }) => getExportName(exported) === name);
    return specifier && { source: statement.source.value, name: getExportName(specifier.local) };
  }
  if (statement.type === 'ImportDeclaration') {
    const specifier = statement.specifiers.find(({ local }) => local.name === name);
    if (specifier?.type === 'ImportSpecifier')
      return { source: statement.source.value, name: getExportName(specifier.imported) };
  }
  return undefined;
}

function listDeclaredNames(node: ESTree.Node): string[] {
  if (node.type === 'VariableDeclaration')
    return node.declarations.flatMap(({ id }) => (id.type === 'Identifier' ? [id.name] : []));
  if (node.type === 'ExportAllDeclaration') return node.exported ? [getExportName(node.exported)] : [];
  // Any other node with an `id` is a class, function, interface or type alias.
  return 'id' in node && node.id?.type === 'Identifier' ? [node.id.name] : [];
}

function getExportName(node: ESTree.ModuleExportName): string {
  return node.type === 'Literal' ? node.value : node.name;
}

/**
 * Returns the text of the doc comment that ends right before `start`, or an empty string if there is none.
 */
export function readDocCommentBefore({ text, comments }: ParsedModule, start: number): string {
  const comment = comments.findLast(({ end }) => end <= start);
  const isAttached = comment?.value.startsWith('*') && /^ *\n? *$/.test(text.slice(comment.end, start));
  return isAttached ? comment!.value.replace(/^[ \t]*\* ?/gm, '').trim() : '';
}
