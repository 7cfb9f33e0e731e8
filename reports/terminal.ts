import { styleText } from 'node:util';
import stringWidth from 'string-width';
import { sumBy } from '../harness/base/stats/arrays.ts';
import { printable } from '../harness/base/util/escape.ts';
import { wrapText } from '../harness/base/util/text.ts';
import { defineReporter } from './define.ts';
import {
  type Block,
  type Cell,
  type Column,
  compact,
  type Fact,
  type Table,
  type TableRow,
  type Text,
} from './model.ts';

/** Without charts, and without anything that is collapsed elsewhere. */
export default defineReporter({
  description: 'tables on standard output',
  render({ title, facts, sections }, { color, width, verbose }) {
    const style: Style = (tone, text) =>
      color && tone !== undefined ? styleText(FORMATS[tone], text, { validateStream: false }) : text;
    const isBrief = !verbose && sections.some(({ more }) => more);
    const room = isBrief ? Math.min(width, NARROW) : width;
    const lines = sections.flatMap(({ heading, blocks, more }) => {
      if (isBrief && more) return [];
      const inside = heading === undefined ? room : room - 2;
      const body = blocks.flatMap((block) => [...linesOf(block, style, inside), '']);
      if (heading === undefined || body.length === 0) return body;
      return [style('heading', printable(heading)), ...indented(body)];
    });
    const below = sections[0]?.blocks[0];
    const verdict = below?.kind === 'facts' ? below.verdict : undefined;
    // the title line of a check stays whole, so that a search of the log finds it
    const head = wrapText(printable(title), isBrief && !verdict ? room : printable(title).length).map(
      (line) => style(verdict ?? 'heading', line),
    );
    const gap = below === undefined || below.kind === 'table' ? [''] : [];
    const all = [...head, ...gap, ...lines, ...(isBrief ? [] : factLines(facts))];
    return {
      stdout: all
        .filter((line, i) => line !== '' || all[i - 1] !== '')
        .join('\n')
        .trimEnd(),
    };
  },
});

/** Fits into any terminal, and into a mail. */
const NARROW = 80;

const FORMATS = {
  heading: 'bold',
  aside: 'dim',
  pass: 'green',
  fail: 'red',
  invalid: 'red',
  warning: 'yellow',
  inconclusive: 'yellow',
} as const;

const CHANGES = { added: ['+ ', 'pass'], removed: ['- ', 'fail'] } as const;

type Style = (tone: keyof typeof FORMATS | undefined, text: string) => string;

/** Longer lines are hard to read. */
const TEXT_WIDTH = 100;

function linesOf(block: Block, style: Style, width: number): string[] {
  switch (block.kind) {
    case 'text':
      return textLines(block, style, width);
    case 'list':
      return block.items.flatMap((item) => {
        const [first, ...rest] = textLines(item, style, width - 2);
        return [first!, ...indented(rest)];
      });
    case 'facts':
      return block.verdict ? indented(factLines(block.facts, width - 2)) : factLines(block.facts);
    case 'table':
      return tableLines(block, style, width);
    case 'code':
      // not wrapped, because people copy it
      return block.lines.map(({ text, change }) => {
        const [sign, tone] = change ? CHANGES[change] : ['', undefined];
        return style(tone, `  ${sign}${printable(text)}`);
      });
    case 'details': {
      if (!block.open) return [];
      const { verdict, summary, blocks } = block;
      const start = verdict ? `${verdict.toUpperCase()}  ` : '';
      const inside = blocks.flatMap((one) =>
        one.kind === 'facts' && one.verdict
          ? factLines(one.facts, width - 2)
          : linesOf(one, style, width - 2),
      );
      return [style(verdict, start + printable(summary)), ...indented(inside), ''];
    }
    case 'chart':
      return [];
  }
}

function textLines({ text, tone }: Omit<Text, 'kind'>, style: Style, width: number): string[] {
  return wrapText(printable(text), Math.min(width, TEXT_WIDTH)).map((line) => style(tone, line));
}

/** @param width wraps prose at this width. Commands are never wrapped, because people copy them. */
function factLines(facts: readonly Fact[], width?: number): string[] {
  const longest = Math.max(...facts.map(([name]) => name.length));
  return facts.flatMap(([name, value]) => {
    const { text, small, code }: Cell = typeof value === 'string' ? { text: value } : value;
    const whole = `${printable(text)}${small ? ` (${printable(small)})` : ''}`;
    const isWrapped = width !== undefined && !code;
    const lines = isWrapped
      ? wrapText(whole, Math.max(20, Math.min(width, TEXT_WIDTH) - longest - 2))
      : [whole];
    return lines.map((line, i) => `${(i === 0 ? name : '').padEnd(longest)}  ${line}`);
  });
}

function indented(lines: readonly string[]): string[] {
  return lines.map((line) => (line === '' ? '' : `  ${line}`));
}

const MAX_COLUMNS = 14;

function tableLines(whole: Table, style: Style, width: number): string[] {
  if (whole.rows.length === 0) return whole.title === undefined ? [] : [printable(whole.title), ''];
  const table = compact(whole, (tried) => {
    const columns = tried.columns.map((column, i) => printed(column, i, tried.rows));
    const total = sumBy(columns, (column) => column.width + 2) - 2;
    return columns.length <= MAX_COLUMNS && total <= width;
  });
  const columns = table.columns.map((column, i) => printed(column, i, table.rows));
  const hasBest = table.rows.some(({ cells }) => cells.some(({ best }) => best));
  const notes = [...(table.notes ?? []), ...(hasBest ? ['* best in its column'] : [])];
  const height = Math.max(...columns.map(({ head }) => head.length));
  const isMarked = table.rows.some(({ mark }) => mark === 'current');
  const margin = (row?: TableRow): string => (!isMarked ? '' : row?.mark === 'current' ? '> ' : '  ');
  const line = (cellOf: (column: Printed) => readonly [string, Parameters<Style>[0]?]): string =>
    columns
      .map((column) => {
        const [text, tone] = cellOf(column);
        const space = ' '.repeat(Math.max(0, column.width - stringWidth(text)));
        return style(tone, column.words ? text + space : space + text);
      })
      .join('  ')
      .trimEnd();
  return [
    ...(table.title === undefined ? [] : ['', printable(table.title)]),
    ...Array.from({ length: height }, (_, i) =>
      style('aside', margin() + line(({ head }) => [head[i - height + head.length] ?? ''])),
    ),
    ...table.rows.map(
      (row, i) => margin(row) + line(({ texts, index }) => [texts[i]!, row.cells[index]!.verdict]),
    ),
    ...notes.flatMap((text) => textLines({ text, tone: 'aside' }, style, width)),
    '',
  ];
}

interface Printed {
  readonly index: number;
  readonly words: boolean;
  readonly head: readonly string[];
  readonly texts: readonly string[];
  readonly width: number;
}

/** The head gets as many lines as it needs to be no wider than the cells. */
function printed({ head, words = false }: Column, index: number, rows: readonly TableRow[]): Printed {
  const cells = rows.map((row) => row.cells[index]!);
  const marks = cells.map(({ best, mark }) => (best ? '*' : mark));
  // every cell has room for a mark, so that figures align
  const room = marks.some((mark) => mark !== undefined);
  const texts = cells.map(({ text }, i) => printable(text) + (room ? ` ${marks[i] ?? ' '}` : ''));
  const longest = Math.max(...[...texts, ...head.split(' ')].map((text) => stringWidth(text)));
  const lines = wrapText(printable(head), longest);
  // a number and its unit stay on one line, which can then be wider than any word
  const width = Math.max(longest, ...lines.map((line) => stringWidth(line)));
  return { index, words, head: lines, texts, width };
}
