/**
 * The format-independent content of a report. The modules in `sections/` build it once, and each reporter
 * decides how it looks.
 */

import type { MeasuredOverhead } from '../harness/base/measured.ts';
import type { TitledPanel, TradeoffData } from './charts/tradeoff/model.ts';

/** The content that a reporter renders. All strings are plain text, which the reporter must escape. */
export interface Report<R = unknown> {
  /** The headline. */
  readonly title: string;
  /** What was measured, such as a product or a recording. HTML pages show it at the top. */
  readonly subject?: string;
  /** Details about how the results were produced, shown at the end. */
  readonly facts: readonly LabelledValue[];
  /** The body of the report. */
  readonly sections: readonly ReportSection[];
  /** The file names that the built-in reporters use for this report. */
  readonly files: FileNames;
  /** The complete result, for machine-readable formats. */
  readonly result: R;
  /** CPU time and memory of the detectors, if they were measured. */
  readonly measured?: MeasuredOverhead;
  /** Builds what the terminal needs to end with the title. Runs and comparisons have it. */
  buildEnding?(): ReportEnding;
  /** Arranges the content as one page for a review, with its details in folds. */
  buildReview?(): ReportContent;
  /** Arranges the content for a web page, if that differs from `sections`. @internal */
  buildPage?(): ReportContent;
}

export type ReportContent = Pick<Report, 'title' | 'facts' | 'sections'>;

export interface ReportEnding {
  /** The colour of the title. Absent if the run succeeded, and had no checks. */
  readonly verdict: DisplayedVerdict | undefined;
  /** What the terminal shows in place of the sections, unless it is verbose. */
  readonly screen: ReportScreen;
}

/** `brief` is for a terminal without `--verbose`: the answer and its limits, without the method. */
export type ReportLength = 'full' | 'brief';

export interface ReportScreen {
  /** What ran, and the tables. An empty line follows them. */
  readonly head?: readonly ReportBlock[];
  /** Replaces the report's title, which must make sense without the head. */
  readonly title?: string;
  /** Says which configuration to use, if the title only counts checks. It is also a block below the title. */
  readonly answer?: string;
  /** The most important block is last, because the first may scroll away. */
  readonly aboveTitle: readonly ReportBlock[];
  readonly belowTitle: readonly ReportBlock[];
}

/** The name of the report’s file in each format. */
type FileNames = Readonly<Record<'html' | 'markdown' | 'json' | 'csv', string>>;

/** Returns a report's file name in each format, given the name without an extension. */
export function buildReportFileNames(name: string): FileNames {
  return { html: `${name}.html`, markdown: `${name}.md`, json: `${name}.json`, csv: `${name}.csv` };
}

export interface ReportSection {
  /** The section's heading. Absent in the first section, which follows the report's title. */
  readonly heading?: string;
  /** The anchor for links to this section. */
  readonly id?: string;
  /** Marks a detail section, which the terminal shows only with `--verbose` and Markdown collapses. */
  readonly more?: true;
  readonly blocks: readonly ReportBlock[];
}

export type ReportBlock = TextBlock | List | Facts | TableBlock | Code | Chart | Details;

/** A block is essential, unless it is marked. */
interface Importance {
  /** Marks a detail, such as the method or a hint, which the terminal shows only with `--verbose`. */
  readonly more?: true;
}

/** Marks blocks as details. Never mark a check that did not pass, or what changes the meaning of a verdict. */
export function markAsDetails<Block extends Importance>(blocks: readonly Block[]): Block[] {
  return blocks.map((block) => ({ ...block, more: true }));
}

/** Leaves out the details, also those inside other blocks. */
export function selectEssentials(blocks: readonly ReportBlock[]): ReportBlock[] {
  return blocks.flatMap((block): ReportBlock[] => {
    if (block.more) return [];
    if (block.kind === 'details') return [{ ...block, blocks: selectEssentials(block.blocks) }];
    if (block.kind === 'list') return [{ ...block, items: block.items.filter(({ more }) => !more) }];
    return [block];
  });
}

export type DisplayedVerdict = 'pass' | 'fail' | 'warning' | 'inconclusive' | 'invalid';

export interface TextBlock extends Importance {
  readonly kind: 'text';
  readonly text: string;
  /** How to style the text: as a verdict, or as an `aside` that is less important than the text around it. */
  readonly tone?: DisplayedVerdict | 'aside';
}

export function createTextBlock(content: string, tone?: TextBlock['tone']): TextBlock {
  return { kind: 'text', text: content, ...(tone && { tone }) };
}

interface List extends Importance {
  readonly kind: 'list';
  readonly items: readonly Omit<TextBlock, 'kind'>[];
}

interface Facts extends Importance {
  readonly kind: 'facts';
  readonly facts: readonly LabelledValue[];
  /** Set if the facts are the evidence for a verdict in the line above them. */
  readonly verdict?: DisplayedVerdict;
}

export type LabelledValue = readonly [name: string, value: string | TableCell];

export interface TableCell {
  readonly text: string;
  /** Secondary text in small print, such as the value's confidence interval. */
  readonly small?: string;
  /** A line of code below the name of a row, such as the setting to paste. Every format shows it. */
  readonly detail?: string;
  /**
   * The length of the cell's bar, as a fraction of the column's largest value. The column that ranks the rows
   * has bars, and so have the costs.
   */
  readonly bar?: number;
  /** The symbol that stands for the row in a chart, and the name of its colour in the page's palette. */
  readonly symbol?: { readonly glyph: string; readonly colour: string };
  /** A footnote mark that refers to a note below the table. */
  readonly mark?: string;
  readonly tooltip?: string;
  readonly verdict?: DisplayedVerdict | undefined;
  /** Whether the cell has the best of the values that it is compared with. */
  readonly best?: boolean;
  /** The id of the section or table row that the cell links to. */
  readonly link?: string;
  /** Shows the text as code, for a command or a file location. */
  readonly code?: true;
}

export interface TableBlock extends Importance {
  readonly kind: 'table';
  readonly title?: string;
  /** Set if the full report has the table too, so that a review can leave it out. */
  readonly isDetail?: true;
  /** The table's columns. The first column names the rows. */
  readonly columns: readonly TableColumn[];
  /** The table's rows, the most important first. */
  readonly rows: readonly TableRow[];
  /** Footnotes that explain the marks in the table. */
  readonly notes?: readonly string[];
}

export interface TableColumn {
  readonly head: string;
  readonly definition?: string;
  /** Whether the column holds left-aligned text rather than right-aligned numbers. */
  readonly words?: boolean;
  /**
   * Whether the column is of minor importance. `compactTable` drops such a column if it is constant, if it
   * repeats another column, or if the table is too wide.
   */
  readonly minor?: boolean;
  /** Whether the HTML report keeps the column off its first screen, and shows it in a table further down. */
  readonly secondary?: true;
  /**
   * The heading of an extra column for the cells' secondary text (`TableCell.small`), in formats that have no
   * small print. If the heading is absent, those formats omit the secondary text.
   */
  readonly small?: string;
}

export interface TableRow {
  readonly id?: string;
  /**
   * The label of the configuration that the row shows, so that the HTML report can highlight it in every
   * table.
   */
  readonly setting?: string;
  /** Marks the row as the current configuration or as the winner. */
  readonly mark?: RowHighlight | undefined;
  readonly cells: readonly TableCell[];
}

/** A block of commands to type, of lines to compare with a file, or of a drawing in text. */
interface Code extends Importance {
  readonly kind: 'code';
  readonly lines: readonly CodeLine[];
  /** Draws the lines again for a width in characters. Only drawings, such as timelines, have it. */
  redraw?(width: number): readonly CodeLine[];
}

export interface CodeLine {
  readonly text: string;
  readonly change?: 'added' | 'removed';
  readonly tone?: TextBlock['tone'] | undefined;
}

/** The width of a drawing in formats that have no width of their own. GitHub shows it without scrolling. */
const DEFAULT_DRAWING_WIDTH = 96;

export function createDrawingBlock(draw: (width: number) => readonly CodeLine[]): ReportBlock {
  return { kind: 'code', lines: draw(DEFAULT_DRAWING_WIDTH), redraw: draw };
}

/** A chart. Text-only formats omit charts, because the tables contain the same values. */
interface Chart extends Importance {
  readonly kind: 'chart';
  /** The chart's title, which also serves as its text alternative. */
  readonly title: string;
  /** An explanation of how to read the chart. */
  readonly caption?: string;
  /**
   * Returns a Vega-Lite `TopLevelSpec` for `renderChartToSvg()`, or undefined if there is nothing to draw. It
   * is typed as `object` because this type is published, and users do not have Vega-Lite installed.
   */
  spec(): object | undefined;
  /** Returns a narrow version of the chart for phones, where the usual version would be cut off. */
  narrow?(): object | undefined;
  /** The data of a trade-off chart, from which a page draws it with values that can be read. @internal */
  readonly tradeoff?: TitledPanel<TradeoffData>;
  /** The file name without its extension, if the chart is also written to a file of its own. */
  readonly file?: string;
}

/**
 * A collapsible block, closed unless `open` is set. Formats that cannot collapse content omit closed blocks.
 */
interface Details extends Importance {
  readonly kind: 'details';
  readonly summary: string;
  readonly verdict?: DisplayedVerdict;
  readonly open?: boolean;
  readonly blocks: readonly ReportBlock[];
}

export type RowHighlight = 'current' | 'winner';

/** A table column together with the function that computes its cell for an item. */
export interface ColumnDefinition<T> extends TableColumn {
  cell(item: T, index: number): string | TableCell;
}

type CellRenderer<T> = ColumnDefinition<T>['cell'];

/** Defines a left-aligned column of text. */
export function defineTextColumn<T>(
  head: string,
  cell: CellRenderer<T>,
  definition?: string,
): ColumnDefinition<T> {
  return { ...defineNumberColumn(head, cell, definition), words: true };
}

/** Defines a right-aligned column of numbers. */
export function defineNumberColumn<T>(
  head: string,
  cell: CellRenderer<T>,
  definition?: string,
): ColumnDefinition<T> {
  return { head, cell, ...(definition !== undefined && { definition }) };
}

export function markColumnSecondary<T>(column: ColumnDefinition<T>): ColumnDefinition<T> {
  return { ...column, secondary: true };
}

/** Builds a table with one row per item. Columns without any value are left out. */
export function buildTable<T>(
  items: readonly T[],
  columns: readonly ColumnDefinition<T>[],
  {
    idOf,
    markOf,
    settingOf,
    ...about
  }: Pick<TableBlock, 'title' | 'notes'> & {
    idOf?: ((item: T) => string) | undefined;
    markOf?: ((item: T) => RowHighlight | undefined) | undefined;
    settingOf?: (item: T) => string;
  } = {},
): TableBlock {
  const computed = columns.map((column, i) => {
    const cells = items.map((item, row) => column.cell(item, row));
    return { column, cells: cells.map((cell) => (typeof cell === 'string' ? { text: cell } : cell)), i };
  });
  const filled = computed.filter(
    ({ cells, i }) => i === 0 || cells.some(({ text }) => !['', '–'].includes(text)),
  );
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

/**
 * Whether a table's footnote is about a column. Such a footnote begins with the column's name, without the
 * unit, and a colon.
 */
function isNoteAboutColumn(note: string, { name }: { readonly name: string }): boolean {
  const [about] = note.split(': ', 1);
  return name === about || name.startsWith(`${about}, `);
}

/**
 * Matches the table values that are not worth a note because nothing happened, such as 0 false positives or
 * 100% accuracy.
 */
const UNEVENTFUL_VALUE = /^(0|0%|100%|–)$/;

/**
 * Reduces a table for a format with little room. First drops the columns marked `minor` that are constant or
 * repeat another column. A constant value moves to a note, unless it is 0, 0%, 100% or missing. Then drops
 * `minor` columns from the right until the table fits, and names them in a note.
 * @param length `brief` adds neither note
 */
export function compactTable(
  table: TableBlock,
  fits: (table: TableBlock) => boolean,
  length: ReportLength = 'full',
): TableBlock {
  const candidates = table.columns.flatMap((column, i) => {
    const cells = table.rows.map((row) => row.cells[i]!);
    const small = cells.map((cell): TableCell => ({ text: cell.small ?? '' }));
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
  const constantValues: string[] = [];
  const droppedNames: string[] = [];
  let kept = candidates.filter(({ name, column, cells, isSmall }, i) => {
    const equals = (other: readonly TableCell[]): boolean =>
      other.every(({ text }, row) => text === cells[row]!.text);
    const constant = cells.every(({ text }) => text === cells[0]!.text);
    const repeats = candidates.slice(0, i).some((before) => equals(before.cells));
    if (isSmall || !column.minor || !(constant || repeats)) return true;
    if (constant && !UNEVENTFUL_VALUE.test(cells[0]!.text))
      constantValues.push(`“${name}” is ${cells[0]!.text}`);
    return false;
  });
  const current = (): TableBlock => ({
    ...table,
    columns: kept.map(({ column }) => column),
    rows: table.rows.map((row, i) => ({ ...row, cells: kept.map(({ cells }) => cells[i]!) })),
    notes: [
      ...(table.notes ?? []).filter((note) => {
        const columns = candidates.filter((column) => isNoteAboutColumn(note, column));
        return columns.length === 0 || columns.some((column) => kept.includes(column));
      }),
      ...(length === 'full' && constantValues.length > 0
        ? [`${table.rows.length === 1 ? 'Also' : 'In every row'}, ${constantValues.join('; ')}.`]
        : []),
      ...(length === 'full' && droppedNames.length > 0
        ? [`columns left out here for lack of space (see the HTML report): ${droppedNames.join(' · ')}`]
        : []),
    ],
  });
  for (;;) {
    const last = kept.findLast(({ column }) => column.minor);
    if (!last || fits(current())) return current();
    droppedNames.unshift(last.name);
    kept = kept.filter((entry) => entry !== last);
  }
}

/** Gives a warning without a check the same `WARNING` label as the warning of a check. */
export function createWarningBlock(text: string): TextBlock {
  return createTextBlock(`WARNING  ${text}`, 'warning');
}
