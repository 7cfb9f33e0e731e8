import { styleText } from 'node:util';
import stringWidth from 'string-width';
import { sumBy } from '../harness/base/stats/arrays.ts';
import { escapeForTerminal, escapeToSingleLine } from '../harness/base/util/escape.ts';
import { wrapText } from '../harness/base/util/text.ts';
import { defineReporter } from './define.ts';
import type { DisplayedVerdict, ReportLength } from './model.ts';
import {
  compactTable,
  type LabelledValue,
  type ReportBlock,
  type ReportEnding,
  selectEssentials,
  type TableBlock,
  type TableCell,
  type TableColumn,
  type TableRow,
  type TextBlock,
} from './model.ts';

/** Prints a report as plain text, without charts and without the blocks that other formats show collapsed. */
export default defineReporter({
  description: 'tables on standard output',
  render({ title, facts, sections, buildEnding }, { color, width, verbose, quiet }) {
    const style: Style = (tone, text) =>
      color && tone !== undefined ? styleText(TONE_STYLES[tone], text, { validateStream: false }) : text;
    const isBrief = !verbose && sections.some(({ more }) => more);
    const maxWidth = isBrief ? Math.min(width, BRIEF_WIDTH) : width;
    const drawingWidth = Number.isFinite(width) ? Math.min(width, MAX_DRAWING_WIDTH) : MAX_TEXT_WIDTH;
    const ending = buildEnding?.();
    if (ending && !verbose) {
      const screenWidth = Number.isFinite(width) ? width : MAX_TEXT_WIDTH;
      return { stdout: renderScreen(title, ending, style, screenWidth, quiet ? 'omit' : drawingWidth) };
    }
    const lines = sections.flatMap(({ heading, blocks, more }) => {
      if (isBrief && more) return [];
      const margin = heading === undefined ? 0 : 2;
      const shown = verbose ? blocks : selectEssentials(blocks);
      const body = fitDrawings(shown, quiet ? 'omit' : drawingWidth - margin).flatMap((block) => [
        ...renderBlock(block, style, maxWidth - margin),
        '',
      ]);
      if (heading === undefined || body.every((line) => line === '')) return body;
      return [style('heading', escapeForTerminal(heading)), ...indent(body)];
    });
    const below = sections[0]?.blocks[0];
    const verdict = findTitleVerdict(below);
    const titleLines = wrapTitle(title, below, isBrief ? maxWidth : Number.POSITIVE_INFINITY);
    const head = titleLines.map((line) => style(ending?.verdict ?? verdict ?? 'heading', line));
    const gap = below === undefined || below.kind === 'table' ? [''] : [];
    const output = [...head, ...gap, ...lines, ...(isBrief ? [] : renderFacts(facts))];
    if (ending && lines.length > 0) output.push('', ...head);
    return { stdout: joinLines(output) };
  },
});

function renderScreen(
  title: string,
  { verdict, screen }: ReportEnding,
  style: Style,
  width: number,
  drawingWidth: number | 'omit',
): string {
  const render = (blocks: readonly ReportBlock[]): string[] =>
    fitDrawings(selectEssentials(blocks), drawingWidth).flatMap((block) => {
      if (block.kind === 'table') return ['', ...renderTable(block, style, width, 'brief')];
      const lines = renderBlock(block, style, width);
      return block.kind === 'details' ? ['', ...lines] : lines;
    });
  const head = render(screen.head ?? []);
  const titleLines = wrapTitle(screen.title ?? title, screen.belowTitle[0], Math.min(width, MAX_TEXT_WIDTH));
  const hasGap = screen.aboveTitle.some(({ kind }) => kind === 'table');
  return joinLines([
    // The first table continues the line that says what ran.
    ...head.filter((_, i) => i !== head.indexOf('')),
    '',
    ...render(screen.aboveTitle),
    ...(hasGap ? [''] : []),
    ...titleLines.map((line) => style('heading', style(verdict, line))),
    ...render(screen.belowTitle),
  ]);
}

/** Returns the verdict of the check that a title states, given the block below the title. */
function findTitleVerdict(below: ReportBlock | undefined): DisplayedVerdict | undefined {
  return below?.kind === 'facts' ? below.verdict : undefined;
}

/** A check's verdict is never wrapped, so that a search of the CI log finds the whole line. */
function wrapTitle(title: string, below: ReportBlock | undefined, width: number): string[] {
  const text = escapeForTerminal(title);
  return wrapText(text, findTitleVerdict(below) ? text.length : Math.min(width, text.length));
}

/** Renders one block without colours, for a file or an annotation. */
export function renderPlainText(block: ReportBlock): string {
  const lines = renderBlock(block, (_, text) => text, MAX_TEXT_WIDTH);
  return joinLines(lines);
}

/** Leaves out leading, repeated and trailing empty lines. */
function joinLines(lines: readonly string[]): string {
  return lines
    .filter((line, i) => line !== '' || (lines[i - 1] ?? '') !== '')
    .join('\n')
    .trimEnd();
}

/**
 * The maximum line width of a report whose detail sections are hidden. This width fits any terminal and an
 * email.
 */
const BRIEF_WIDTH = 80;

const MAX_DRAWING_WIDTH = 120;

/** Draws the drawings among the blocks again, so that they fill the width with their indentation. */
function fitDrawings(blocks: readonly ReportBlock[], width: number | 'omit'): ReportBlock[] {
  const inside = width === 'omit' ? width : width - 2;
  return blocks.flatMap((block): ReportBlock[] => {
    if (block.kind === 'details') return [{ ...block, blocks: fitDrawings(block.blocks, inside) }];
    if (block.kind !== 'code' || !block.redraw) return [block];
    return inside === 'omit' ? [] : [{ ...block, lines: block.redraw(inside) }];
  });
}

const TONE_STYLES = {
  heading: 'bold',
  aside: 'dim',
  pass: 'green',
  fail: 'red',
  invalid: 'red',
  warning: 'yellow',
  inconclusive: 'yellow',
} as const;

const DIFF_STYLES = { added: ['+ ', 'pass'], removed: ['- ', 'fail'] } as const;

type Style = (tone: keyof typeof TONE_STYLES | undefined, text: string) => string;

/** Prose wraps at this width even on a wide terminal, because longer lines are hard to read. */
const MAX_TEXT_WIDTH = 100;

function renderBlock(block: ReportBlock, style: Style, width: number): string[] {
  switch (block.kind) {
    case 'text':
      return renderText(block, style, width);
    case 'list':
      return block.items.flatMap((item) => {
        const [first, ...rest] = renderText(item, style, width - 2);
        return [first!, ...indent(rest)];
      });
    case 'facts':
      return block.verdict ? indent(renderFacts(block.facts, width - 2)) : renderFacts(block.facts);
    case 'table':
      return [...renderTable(block, style, width, 'full'), ''];
    case 'code':
      // Code is never wrapped, because users copy it.
      return block.lines.map(({ text, change, tone: ownTone }) => {
        const [sign, tone] = change ? DIFF_STYLES[change] : ['', ownTone];
        return style(tone, `  ${sign}${escapeForTerminal(text)}`);
      });
    case 'details': {
      if (!block.open) return [];
      const { verdict, summary, blocks } = block;
      const start = verdict ? `${verdict.toUpperCase()}  ` : '';
      const inside = blocks.flatMap((child) => {
        if (child.kind === 'facts' && child.verdict) return renderFacts(child.facts, width - 2);
        const lines = renderBlock(child, style, width - 2);
        return child.kind === 'code' && child.redraw ? ['', ...lines, ''] : lines;
      });
      return [style(verdict, start + escapeForTerminal(summary)), ...indent(inside), ''];
    }
    case 'chart':
      return [];
  }
}

function renderText({ text, tone }: Omit<TextBlock, 'kind'>, style: Style, width: number): string[] {
  return wrapText(escapeForTerminal(text), Math.min(width, MAX_TEXT_WIDTH)).map((line) => style(tone, line));
}

/**
 * Renders labelled values as two aligned columns.
 * @param width the width at which to wrap prose. Commands are never wrapped, because users copy them.
 */
function renderFacts(facts: readonly LabelledValue[], width?: number): string[] {
  const names = facts.map(([name]) => escapeToSingleLine(name));
  const longest = Math.max(...names.map(({ length }) => length));
  return facts.flatMap(([, value], row) => {
    const { text, small, code }: TableCell = typeof value === 'string' ? { text: value } : value;
    const fullText = `${escapeForTerminal(text)}${small ? ` (${escapeForTerminal(small)})` : ''}`;
    const isWrapped = width !== undefined && !code;
    const lines = isWrapped
      ? wrapText(fullText, Math.max(20, Math.min(width, MAX_TEXT_WIDTH) - longest - 2))
      : [fullText];
    return lines.map((line, i) => `${(i === 0 ? names[row]! : '').padEnd(longest)}  ${line}`);
  });
}

function indent(lines: readonly string[]): string[] {
  return lines.map((line) => (line === '' ? '' : `  ${line}`));
}

const MAX_COLUMNS = 14;

/** A brief table drops minor columns until its headings fit in this many lines. */
const MAX_BRIEF_HEADING_LINES = 2;

function renderTable(fullTable: TableBlock, style: Style, width: number, length: ReportLength): string[] {
  if (fullTable.rows.length === 0)
    return fullTable.title === undefined ? [] : [escapeForTerminal(fullTable.title)];
  const layOut = ({ columns, rows }: TableBlock, maxHeadingLines: number): ColumnLayout[] =>
    columns.map((column, i) => layOutColumn(column, i, rows, maxHeadingLines));
  const fits = (columns: readonly ColumnLayout[]): boolean =>
    columns.length <= MAX_COLUMNS && sumBy(columns, (column) => column.width + 2) - 2 <= width;
  const maxHeadingLines = length === 'brief' ? MAX_BRIEF_HEADING_LINES : Number.POSITIVE_INFINITY;
  const table = compactTable(fullTable, (candidate) => fits(layOut(candidate, maxHeadingLines)), length);
  const flatLayouts = length === 'brief' ? [1, 2, 3].map((lines) => layOut(table, lines)) : [];
  const columns = flatLayouts.find(fits) ?? layOut(table, Number.POSITIVE_INFINITY);
  const hasBest = table.rows.some(({ cells }) => cells.some(({ best }) => best));
  const notes = [...(table.notes ?? []), ...(hasBest ? ['* the best value'] : [])];
  const height = Math.max(...columns.map(({ head }) => head.length));
  const isMarked = table.rows.some(({ mark }) => mark === 'current');
  const margin = (row?: TableRow): string => (!isMarked ? '' : row?.mark === 'current' ? '> ' : '  ');
  const line = (cellOf: (column: ColumnLayout) => readonly [string, Parameters<Style>[0]?]): string =>
    columns
      .map((column) => {
        const [text, tone] = cellOf(column);
        const space = ' '.repeat(Math.max(0, column.width - stringWidth(text)));
        return style(tone, column.words ? text + space : space + text);
      })
      .join('  ')
      .trimEnd();
  return [
    ...(table.title === undefined ? [] : ['', escapeForTerminal(table.title)]),
    ...Array.from({ length: height }, (_, i) =>
      style('aside', margin() + line(({ head }) => [head[i - height + head.length] ?? ''])),
    ),
    ...table.rows.flatMap((row, i) => {
      const { detail } = row.cells[0]!;
      return [
        margin(row) + line(({ texts, index }) => [texts[i]!, chooseCellTone(row.cells[index]!)]),
        ...(detail === undefined ? [] : [style('aside', `${margin()}  ${escapeToSingleLine(detail)}`)]),
      ];
    }),
    ...notes.flatMap((text) => renderText({ text, tone: 'aside' }, style, width)),
  ];
}

function chooseCellTone({ verdict, bar }: TableCell): Parameters<Style>[0] {
  return bar === undefined ? verdict : 'heading';
}

interface ColumnLayout {
  readonly index: number;
  readonly words: boolean;
  readonly head: readonly string[];
  readonly texts: readonly string[];
  readonly width: number;
}

/** Lays out one column. Its heading wraps to the width of the cells, unless that takes too many lines. */
function layOutColumn(
  { head, words = false }: TableColumn,
  index: number,
  rows: readonly TableRow[],
  maxHeadingLines: number,
): ColumnLayout {
  const cells = rows.map((row) => row.cells[index]!);
  const marks = cells.map(({ best, mark }) => (best ? '*' : mark));
  // If any cell has a footnote mark, every cell reserves room for a mark, so that the numbers stay aligned.
  const hasMarks = marks.some((mark) => mark !== undefined);
  const texts = cells.map(({ text }, i) => escapeForTerminal(text) + (hasMarks ? ` ${marks[i] ?? ' '}` : ''));
  const longest = Math.max(...[...texts, ...head.split(' ')].map((text) => stringWidth(text)));
  const heading = escapeForTerminal(head);
  let lines = wrapText(heading, longest);
  for (let room = longest + 1; lines.length > maxHeadingLines && room <= heading.length; room++)
    lines = wrapText(heading, room);
  // A number and its unit stay on one line, so a heading line can be wider than its longest word.
  const width = Math.max(longest, ...lines.map((line) => stringWidth(line)));
  return { index, words, head: lines, texts, width };
}
