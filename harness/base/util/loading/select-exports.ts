/** Removes from a module the exports that a process does not need, with all that only they use. */
import { type ESTree, parseSync } from 'rolldown/utils';
import type { ExportSelection } from './bundle.ts';
import { listDeclaredNames, listFreeNames } from './free-names.ts';

/** A top-level statement, or one name of an `export { … }`. */
interface Piece {
  readonly start: number;
  readonly end: number;
  readonly exported: readonly string[];
  readonly declared: readonly string[];
  readonly used: ReadonlySet<string>;
  /** The module of an `export * from`. */
  readonly starSource?: string | undefined;
}

/** Returns false only if an imported module cannot have an export. */
type ExportCheck = (specifier: string, name: string) => boolean;

/** The name of `export * from`, which can supply any export that the module lacks. */
const ANY_NAME = '*';
/** A statement that uses one of these is meant for the page. */
const PAGE_GLOBALS = new Set(['window', 'document', 'location', 'localStorage', 'sessionStorage']);

/** Overwrites what it removes with spaces, so that every position stays the same. */
export function selectExports(
  source: string,
  lang: 'jsx' | 'ts' | 'tsx',
  selection: ExportSelection,
  mayExport: ExportCheck,
): string {
  const { program, errors } = parseSync('', source, { lang });
  // The compiler reports the error.
  if (errors.length > 0) return source;
  const statements = program.body.map((statement) => ({ statement, pieces: toPieces(statement, source) }));
  const allPieces = statements.flatMap(({ pieces }) => pieces);
  const kept = new Set(choosePieces(allPieces, selection, mayExport));
  const removed = statements.flatMap(
    ({ statement, pieces }): { start: number; end: number; mark: string }[] =>
      pieces.some((piece) => kept.has(piece))
        ? pieces.filter((piece) => !kept.has(piece)).map(({ start, end }) => ({ start, end, mark: ' ' }))
        : // Without a semicolon, the statements on both sides could join.
          [{ start: getStart(statement), end: statement.end, mark: ';' }],
  );
  const text = removed.reduce(
    (rest, { start, end, mark }) =>
      rest.slice(0, start) + mark + rest.slice(start + 1, end).replace(/[^\r\n]/g, ' ') + rest.slice(end),
    source,
  );
  return program.body.some(({ type }) => type.startsWith('Export')) ? `${text}\nexport {};` : text;
}

function choosePieces(
  pieces: readonly Piece[],
  { kind, names }: ExportSelection,
  mayExport: ExportCheck,
): Piece[] {
  const ownNames = pieces.flatMap(({ exported }) => exported);
  const isNamed = ({ exported }: Piece): boolean => exported.some((name) => names.includes(name));
  const isOther = ({ exported }: Piece): boolean => exported.some((name) => !names.includes(name));
  const reach = (roots: readonly Piece[]): Set<Piece> => {
    const reached = new Set(roots);
    for (const { used } of reached)
      for (const piece of pieces) if (piece.declared.some((name) => used.has(name))) reached.add(piece);
    return reached;
  };
  const named = reach(pieces.filter(isNamed));
  const others = reach(pieces.filter(isOther));
  const exclusiveNames = [...named].filter((piece) => !others.has(piece)).flatMap(({ declared }) => declared);
  const loose = pieces.filter((piece) => !named.has(piece) && !others.has(piece));
  // A statement such as `app.get(…)` goes where `app` goes.
  const servesNamed = (piece: Piece): boolean => {
    const used = [...reach([piece])].flatMap((reached) => [...reached.used]);
    return used.some((name) => exclusiveNames.includes(name)) && !used.some((name) => PAGE_GLOBALS.has(name));
  };
  if (kind === 'except') return [...reach([...others, ...loose.filter((piece) => !servesNamed(piece))])];
  const lacking = names.filter((name) => !ownNames.includes(name));
  const stars = pieces.filter(
    ({ starSource }) => starSource && lacking.some((name) => mayExport(starSource, name)),
  );
  return [...reach([...named, ...stars, ...loose.filter(servesNamed)])];
}

function toPieces(statement: ESTree.Program['body'][number], source: string): Piece[] {
  const { end } = statement;
  if (statement.type === 'ExportNamedDeclaration' && statement.specifiers.length > 0)
    return statement.specifiers.map((specifier) => ({
      start: specifier.start,
      end: specifier.end + (/^\s*,/.exec(source.slice(specifier.end, end))?.[0].length ?? 0),
      exported: [getName(specifier.exported)],
      declared: [],
      used: new Set(statement.source ? [] : [getName(specifier.local)]),
    }));
  const declared = listDeclaredNames(statement);
  const exported = listExportedNames(statement, declared);
  const isStar = statement.type === 'ExportAllDeclaration' && !statement.exported;
  const starSource = isStar ? statement.source.value : undefined;
  return [
    { start: getStart(statement), end, exported, declared, used: listFreeNames(statement), starSource },
  ];
}

function listExportedNames(statement: ESTree.Node, declared: readonly string[]): readonly string[] {
  if (statement.type === 'ExportNamedDeclaration') return declared;
  if (statement.type === 'ExportDefaultDeclaration') return ['default'];
  if (statement.type !== 'ExportAllDeclaration') return [];
  return [statement.exported ? getName(statement.exported) : ANY_NAME];
}

/** The decorators of a class can stand before its `export`. */
function getStart(statement: ESTree.Node): number {
  const declaration = 'declaration' in statement ? statement.declaration : undefined;
  const decorators = declaration && 'decorators' in declaration ? declaration.decorators : undefined;
  return Math.min(statement.start, decorators?.[0]?.start ?? statement.start);
}

function getName(name: ESTree.ModuleExportName): string {
  return name.type === 'Identifier' ? name.name : name.value;
}
