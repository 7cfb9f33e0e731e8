/** Parses a module and the project's files that it imports, and finds what their names and exports refer to. */
import { existsSync, statSync } from 'node:fs';
import { dirname, extname, join, resolve } from 'node:path';
import { type ESTree, parseSync } from 'rolldown/utils';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { listDeclaredNames } from '../../../../base/util/loading/free-names.ts';
import {
  getImportedSpecifier,
  getPropertyName,
  isIdentifier,
  listSyntaxNodes,
  parseSourceFile,
} from '../../../../base/util/loading/syntax.ts';
import { readTextFile } from '../../../../base/util/text-files.ts';
import { adviseOnOtherLanguage, adviseOnSyntaxError } from './unreadable.ts';

type Node = ESTree.Node;
export type NamedSyntaxNode = readonly [name: string, node: Node];

const SCRIPT_EXTENSION = /^\.[cm]?[jt]sx?$/;
const IMPORT_SUFFIXES = ['', '.ts', '.tsx', '.js', '.jsx', '/index.ts', '/index.js'];
/** Matches the import prefixes `@/` and `~/`, which most application templates map to `src/`. */
const SOURCE_ALIAS = /^[@~]\//;

/** The syntax trees of a module and of the project's files that it imports, which are parsed on demand. */
export class ModuleGraph {
  readonly entry: ESTree.Program;
  readonly #parents = new Map<Node, Node>();
  readonly #files = new Map<Node, string>();
  /** The syntax tree of each file, or undefined if it cannot be parsed. */
  readonly #programs = new Map<string, ESTree.Program | undefined>();

  constructor(file: string) {
    this.entry = parseEntry(file);
    this.#add(resolve(file), this.entry);
  }

  /** Lists the nodes around a node, from the innermost to its program. */
  listAncestors(node: Node): Node[] {
    const parent = this.#parents.get(node);
    return parent ? [parent, ...this.listAncestors(parent)] : [];
  }

  getProgram(node: Node): Node {
    return this.listAncestors(node).at(-1) ?? node;
  }

  /**
   * Returns the value or the type that `name` refers to in the scope of `place`. Returns undefined for a
   * parameter or a package's export.
   */
  findDeclaration(name: string, place: Node): Node | undefined {
    for (const scope of this.listAncestors(place)) {
      if ('params' in scope && scope.params.flatMap(listDeclaredNames).includes(name)) return undefined;
      if (scope.type !== 'Program' && scope.type !== 'BlockStatement') continue;
      const declared = new Map(scope.body.flatMap(listDeclarations)).get(name);
      if (declared) return declared;
      const statement = scope.body.find((any) => listDeclaredNames(any).includes(name));
      if (statement) return this.#findImport(statement, name);
    }
    return undefined;
  }

  /** Returns the export `name` of the file that `importer`, an import or a call of `require`, loads. */
  findExportOf(importer: Node, name: string): Node | undefined {
    // Follow type-only imports too, because a type shows which options a caller must pass.
    const specifier =
      importer.type === 'ImportDeclaration' ? importer.source.value : getImportedSpecifier(importer);
    const file = specifier && findImportedFile(specifier, this.#files.get(this.getProgram(importer))!);
    if (!file) return undefined;
    if (!this.#programs.has(file)) this.#add(file, parseSourceFile(file));
    const program = this.#programs.get(file);
    return program && listExports(program).get(name);
  }

  #findImport(statement: Node, name: string): Node | undefined {
    if (statement.type !== 'ImportDeclaration') return undefined;
    const specifier = statement.specifiers.find(({ local }) => local.name === name);
    const imported = specifier?.type === 'ImportSpecifier' ? getOwnName(specifier.imported) : 'default';
    return this.findExportOf(statement, imported ?? name);
  }

  #add(file: string, program: ESTree.Program | undefined): void {
    this.#programs.set(file, program);
    if (program) this.#files.set(program, file);
    for (const node of listSyntaxNodes(program)) {
      for (const child of Object.values(node).flat()) {
        if (typeof child?.type === 'string') this.#parents.set(child, node);
      }
    }
  }
}

/** Returns the name of a variable, a declaration or a member, such as `open` for `this.#open`. */
export function getOwnName(node: Node | null | undefined): string | undefined {
  if (!node) return undefined;
  if (node.type === 'Identifier' || node.type === 'PrivateIdentifier') return node.name;
  if (node.type === 'MemberExpression') return node.computed ? undefined : getOwnName(node.property);
  if ('key' in node) return getOwnName(node.key);
  return 'id' in node ? getOwnName(node.id) : undefined;
}

/**
 * Returns a module's exports by name. `module.exports` counts as the export `default`, unless it only lists
 * names, as in `{ Feed, connect }`.
 */
export function listExports(program: ESTree.Program): Map<string, Node> {
  return new Map(
    program.body.flatMap((statement): NamedSyntaxNode[] => {
      if (statement.type === 'ExportDefaultDeclaration') return [['default', statement.declaration]];
      if (statement.type === 'ExpressionStatement') return listCommonJsExports(statement.expression);
      if (statement.type !== 'ExportNamedDeclaration' || statement.source) return [];
      const listed = statement.specifiers.flatMap(({ local, exported, exportKind }): NamedSyntaxNode[] => {
        const isType = exportKind === 'type' || statement.exportKind === 'type';
        return exported.type === 'Identifier' && !isType ? [[exported.name, local]] : [];
      });
      return [...listDeclarations(statement), ...listed];
    }),
  );
}

/**
 * Lists the names that a statement declares, with their values. A variable without an initial value is listed
 * with its declarator instead.
 */
export function listDeclarations(node: Node | null): NamedSyntaxNode[] {
  if (!node || ('declare' in node && node.declare)) return [];
  if (node.type === 'ExportNamedDeclaration' || node.type === 'ExportDefaultDeclaration')
    return listDeclarations(node.declaration);
  if (node.type === 'VariableDeclaration') return node.declarations.flatMap(listDeclarations);
  const name = 'id' in node ? getOwnName(node) : undefined;
  if (name === undefined) return [];
  return [[name, node.type === 'VariableDeclarator' ? (node.init ?? node) : node]];
}

function listCommonJsExports(expression: Node): NamedSyntaxNode[] {
  if (expression.type !== 'AssignmentExpression' || expression.left.type !== 'MemberExpression') return [];
  const { left, right } = expression;
  const name = getPropertyName(left);
  if (name !== undefined && getOwnName(left.object) === 'exports') return [[name, right]];
  if (name !== 'exports' || !isIdentifier(left.object, 'module')) return [];
  const properties = right.type === 'ObjectExpression' ? right.properties : [];
  const named = properties.flatMap((property): NamedSyntaxNode[] =>
    property.type === 'Property' && property.shorthand ? [[getOwnName(property)!, property.value]] : [],
  );
  return named.length > 0 && named.length === properties.length ? named : [['default', right]];
}

function findImportedFile(specifier: string, importer: string): string | undefined {
  const sourceFolder = SOURCE_ALIAS.test(specifier) ? /^.*[\\/]src(?=[\\/])/.exec(importer)?.[0] : undefined;
  if (sourceFolder === undefined && !specifier.startsWith('.')) return undefined;
  const path = join(sourceFolder ?? dirname(importer), specifier.replace(SOURCE_ALIAS, ''));
  // Drop a `.js` extension first, because TypeScript lets `./feed.js` name `./feed.ts`.
  return IMPORT_SUFFIXES.map((suffix) => path.replace(/\.js$/, '') + suffix).find(isScriptFile);
}

function isScriptFile(path: string): boolean {
  return SCRIPT_EXTENSION.test(extname(path)) && existsSync(path) && statSync(path).isFile();
}

function parseEntry(file: string): ESTree.Program {
  const source = readTextFile(file, 'module');
  const extension = extname(file);
  if (!SCRIPT_EXTENSION.test(extension))
    throw new FlatlineError('invalid-file', 'the module is neither JavaScript nor TypeScript', {
      where: file,
      fix: adviseOnOtherLanguage(file, source),
    });
  const typedLang = extension === '.tsx' ? 'tsx' : 'ts';
  const lang = extension.includes('t') ? typedLang : 'jsx';
  const { program, errors } = parseSync(file, source, { lang, preserveParens: false });
  const [error] = errors;
  if (!error) return program;
  const line = source.slice(0, error.labels[0]?.start).split('\n').length;
  throw new FlatlineError('invalid-file', `cannot parse the module: ${error.message}`, {
    where: `${file}:${line}`,
    fix: adviseOnSyntaxError(file, source, lang !== 'jsx'),
  });
}
