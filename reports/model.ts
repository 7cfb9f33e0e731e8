/** What a report says. `sections/` decide that once for all formats; a renderer decides how it looks. */
import type { MeasuredOverhead } from '../harness/base/measured.ts';

/** The content that a reporter renders. All strings are plain text, which the reporter must escape. */
export interface Report<R = unknown> {
  /** The headline. */
  readonly title: string;
  /** Details about how the results were produced, shown at the end. */
  readonly facts: readonly Fact[];
  /** The body of the report. */
  readonly sections: readonly Section[];
  /** The file names that the built-in reporters use for this report. */
  readonly files: FileNames;
  /** The complete result, for machine-readable formats. */
  readonly result: R;
  /** CPU time and memory of the detectors, if they were measured. */
  readonly measured?: MeasuredOverhead;
}

/** The name of the report’s file in each format. */
type FileNames = Readonly<Record<'html' | 'markdown' | 'json' | 'csv', string>>;

export function filesNamed(name: string): FileNames {
  return { html: `${name}.html`, markdown: `${name}.md`, json: `${name}.json`, csv: `${name}.csv` };
}

export interface Section {
  /** Absent in the first section, which belongs to the title. */
  readonly heading?: string;
  /** For links to it. */
  readonly id?: string;
  /** For people who want to know more: a terminal shows it with `--verbose`, and Markdown collapses it. */
  readonly more?: true;
  readonly blocks: readonly Block[];
}

export type Block = Text | List | Facts | Table | Code | Chart | Details;

export type Verdict = 'pass' | 'fail' | 'warning' | 'inconclusive' | 'invalid';

export interface Text {
  readonly kind: 'text';
  readonly text: string;
  /** `aside` is less important than the text around it. */
  readonly tone?: Verdict | 'aside';
}

export function text(content: string, tone?: Text['tone']): Text {
  return { kind: 'text', text: content, ...(tone && { tone }) };
}

interface List {
  readonly kind: 'list';
  readonly items: readonly Omit<Text, 'kind'>[];
}

interface Facts {
  readonly kind: 'facts';
  readonly facts: readonly Fact[];
  /** Set if they are the evidence for a verdict in the line above them. */
  readonly verdict?: Verdict;
}

export type Fact = readonly [name: string, value: string | Cell];

export interface Cell {
  readonly text: string;
  /** Such as its interval. */
  readonly small?: string;
  /** Refers to a note below the table. */
  readonly mark?: string;
  readonly tooltip?: string;
  readonly verdict?: Verdict | undefined;
  /** The best of its column. */
  readonly best?: boolean;
  /** The id of a section or of a row of a table. */
  readonly link?: string;
  /** Something to type, or a place in a file. */
  readonly code?: true;
}

export interface Table {
  readonly kind: 'table';
  readonly title?: string;
  /** The first one names the rows. */
  readonly columns: readonly Column[];
  /** The most important ones first. */
  readonly rows: readonly TableRow[];
  /** Explain signs in the table. */
  readonly notes?: readonly string[];
}

export interface Column {
  readonly head: string;
  readonly definition?: string;
  /** Words are aligned left, figures right. */
  readonly words?: boolean;
  /** Where room is short, only a column if it tells rows apart. See `compact()`. */
  readonly minor?: boolean;
  /** The head of a column for the small texts, where there is no small print. Without it, they are left out there. */
  readonly small?: string;
}

export interface TableRow {
  readonly id?: string;
  /** The label of the setting that it shows. A page can mark one wherever it is. */
  readonly setting?: string;
  /** The setting in use today, or the one to choose. */
  readonly mark?: RowMark | undefined;
  readonly cells: readonly Cell[];
}

/** Lines to type, or to compare with a file. */
interface Code {
  readonly kind: 'code';
  readonly lines: readonly { readonly text: string; readonly change?: 'added' | 'removed' }[];
}

/** Left out where there are no pictures, because tables have the same figures. */
interface Chart {
  readonly kind: 'chart';
  /** Also what people get who cannot see the chart. */
  readonly title: string;
  /** How to read it. */
  readonly caption?: string;
  /**
   * Vega-Lite’s `TopLevelSpec` for `drawChart()`, or undefined if there is nothing to draw. This type is published, and Vega-Lite is
   * not installed there.
   */
  spec(): object | undefined;
  /** The same chart for phones, where the usual one would be cut off. */
  narrow?(): object | undefined;
  /** The name of its own file, without the extension, for charts that people use elsewhere. */
  readonly file?: string;
}

/** Collapsed unless `open`. Formats that cannot collapse anything leave out what is not open. */
interface Details {
  readonly kind: 'details';
  readonly summary: string;
  readonly verdict?: Verdict;
  readonly open?: boolean;
  readonly blocks: readonly Block[];
}

export type RowMark = 'current' | 'winner';

/** A column that knows its cells. */
export interface ColumnOf<T> extends Column {
  cell(item: T, index: number): string | Cell;
}

type CellOf<T> = ColumnOf<T>['cell'];

/** A column of words, aligned left. */
export function words<T>(head: string, cell: CellOf<T>, definition?: string): ColumnOf<T> {
  return { ...figures(head, cell, definition), words: true };
}

/** A column of figures, aligned right. */
export function figures<T>(head: string, cell: CellOf<T>, definition?: string): ColumnOf<T> {
  return { head, cell, ...(definition !== undefined && { definition }) };
}

/** One row per item. Columns without any value are left out. */
export function tableOf<T>(
  items: readonly T[],
  columns: readonly ColumnOf<T>[],
  {
    idOf,
    markOf,
    settingOf,
    ...about
  }: Pick<Table, 'title' | 'notes'> & {
    idOf?: ((item: T) => string) | undefined;
    markOf?: ((item: T) => RowMark | undefined) | undefined;
    settingOf?: (item: T) => string;
  } = {},
): Table {
  const all = columns.map((column, i) => {
    const cells = items.map((item, row) => column.cell(item, row));
    return { column, cells: cells.map((cell) => (typeof cell === 'string' ? { text: cell } : cell)), i };
  });
  const filled = all.filter(({ cells, i }) => i === 0 || cells.some(({ text }) => !['', '–'].includes(text)));
  return {
    kind: 'table',
    ...about,
    columns: filled.map(({ column }) => column),
    rows: items.map((item, row) => ({
      ...(idOf && { id: idOf(item) }),
      ...(markOf && { mark: markOf(item) }),
      ...(settingOf && { setting: settingOf(item) }),
      cells: filled.map(({ cells }) => cells[row]!),
    })),
  };
}

/** Notes begin with the name of their column, without its unit. */
function isAbout(note: string, { name }: { readonly name: string }): boolean {
  const [about] = note.split(': ', 1);
  return name === about || name.startsWith(`${about}, `);
}

/** Figures that say that nothing happened. */
const UNEVENTFUL = /^(0|0%|100%|–)$/;

/**
 * The table for a format with little room. Minor columns that do not tell rows apart become a note, unless nothing happened. If the
 * rest does not fit, the last minor columns are only named.
 */
export function compact(table: Table, fits: (table: Table) => boolean): Table {
  const all = table.columns.flatMap((column, i) => {
    const cells = table.rows.map((row) => row.cells[i]!);
    const small = cells.map((cell): Cell => ({ text: cell.small ?? '' }));
    const hasSmall = column.small !== undefined && small.some(({ text }) => text !== '');
    const name = column.head;
    const smallColumn = { head: column.small!, minor: true };
    return [
      { name, column, cells, isSmall: false },
      ...(hasSmall
        ? [{ name: `${name}, ${column.small}`, column: smallColumn, cells: small, isSmall: true }]
        : []),
    ];
  });
  const alike: string[] = [];
  const named: string[] = [];
  let kept = all.filter(({ name, column, cells, isSmall }, i) => {
    const equals = (other: readonly Cell[]): boolean =>
      other.every(({ text }, row) => text === cells[row]!.text);
    const constant = cells.every(({ text }) => text === cells[0]!.text);
    const repeats = all.slice(0, i).some((before) => equals(before.cells));
    if (isSmall || !column.minor || !(constant || repeats)) return true;
    if (constant && !UNEVENTFUL.test(cells[0]!.text)) alike.push(`${name}: ${cells[0]!.text}`);
    return false;
  });
  const current = (): Table => ({
    ...table,
    columns: kept.map(({ column }) => column),
    rows: table.rows.map((row, i) => ({ ...row, cells: kept.map(({ cells }) => cells[i]!) })),
    notes: [
      ...(table.notes ?? []).filter((note) => {
        const columns = all.filter((column) => isAbout(note, column));
        return columns.length === 0 || columns.some((column) => kept.includes(column));
      }),
      ...(alike.length > 0
        ? [`${table.rows.length === 1 ? 'also' : 'in every row'}: ${alike.join(' · ')}`]
        : []),
      ...(named.length > 0
        ? [`columns left out here for lack of space (see the HTML or Markdown report): ${named.join(' · ')}`]
        : []),
    ],
  });
  for (;;) {
    const last = kept.findLast(({ column }) => column.minor);
    if (!last || fits(current())) return current();
    named.unshift(last.name);
    kept = kept.filter((one) => one !== last);
  }
}
