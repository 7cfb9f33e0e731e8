/** Draws the rows of a timeline as a sequence diagram in plain text. */
import stringWidth from 'string-width';
import type { SequenceTimeline, TimelineRow } from '../../../harness/base/result/failure.ts';
import { findMax, sum } from '../../../harness/base/stats/arrays.ts';
import { escapeToSingleLine } from '../../../harness/base/util/escape.ts';
import type { CodeLine } from '../../model.ts';
import { fillSingleRowGaps, findRowColumn, formatRowText, formatRowTime } from './rows.ts';

const TIME_HEADING = 'time, s';
const EVIDENCE_MARK = '> ';
const NO_MARK = '  ';
const GAP = '  ';
/** The room between the text of one column and the next column, in which an arrow fits. */
const ARROW_WIDTH = 6;
const MIN_COLUMN_WIDTH = 14;
const MAX_COLUMN_WIDTH = 50;
/** The width that the last column keeps when room is short, because its text cannot run into a neighbour. */
const LAST_COLUMN_WIDTH = 40;

interface Layout {
  readonly columns: SequenceTimeline['columns'];
  /** Where the text of each column starts, counted from the end of the time column. */
  readonly offsets: readonly number[];
  /** The width of all columns of nodes together. */
  readonly width: number;
}

/** Whether the short form of a failure's timeline shows a row. */
export function isKeyRow({ emphasis }: TimelineRow): boolean {
  return emphasis === 'evidence' || emphasis === 'key';
}

/**
 * Draws the chosen rows, and counts the rows that are skipped between them. A row holds one event, so its
 * text may run into the columns on its right.
 */
export function drawTextTimeline(
  { columns, rows }: SequenceTimeline,
  isShown: (row: TimelineRow, index: number) => boolean,
  width: number,
): CodeLine[] {
  const chosen = fillSingleRowGaps(rows.map(isShown));
  const shown = [...rows.entries()].filter(([i]) => chosen[i]);
  if (shown.length === 0) return [];
  const timeWidth = findMax([TIME_HEADING.length, ...shown.map(([, { at }]) => formatRowTime(at).length)]);
  const margin = (mark: string, time: string): string => mark + time.padStart(timeWidth) + GAP;
  const layout = layOutColumns(
    columns,
    shown.map(([, row]) => row),
    width - margin(NO_MARK, '').length,
  );
  const lines: CodeLine[] = [{ text: margin(NO_MARK, TIME_HEADING) + drawHeading(layout), tone: 'aside' }];
  for (const [position, [index, row]] of shown.entries()) {
    const [previousIndex, previous] = shown[position - 1] ?? [index - 1, undefined];
    const skipped = index - previousIndex - 1;
    if (skipped > 0) lines.push({ text: `${margin(NO_MARK, '⋮')}(${skipped} rows skipped)`, tone: 'aside' });
    const time = formatRowTime(row.at);
    const isNewTime = skipped > 0 || !previous || time !== formatRowTime(previous.at);
    const mark = row.emphasis === 'evidence' ? EVIDENCE_MARK : NO_MARK;
    const tone = chooseTone(row);
    for (const [i, text] of drawRow(row, layout).entries()) {
      const start = i === 0 ? margin(mark, isNewTime ? time : '') : margin(NO_MARK, '');
      lines.push(tone ? { text: start + text, tone } : { text: start + text });
    }
  }
  return lines;
}

function layOutColumns(columns: Layout['columns'], rows: readonly TimelineRow[], width: number): Layout {
  const wanted = columns.map((node, column) => {
    const own = rows.filter((row) => findRowColumn(row, columns) === column);
    const texts = [node, ...own.map((row) => formatRowText(row, columns))].map(escapeToSingleLine);
    const longest = findMax(texts.map((text) => stringWidth(text)));
    return Math.min(Math.max(MIN_COLUMN_WIDTH, longest + ARROW_WIDTH), MAX_COLUMN_WIDTH);
  });
  const leading = wanted.slice(0, -1);
  const lastWidth = Math.min((wanted.at(-1) ?? 0) - ARROW_WIDTH, LAST_COLUMN_WIDTH, width / columns.length);
  const scale = Math.min(1, (width - lastWidth) / sum(leading));
  const widths = leading.map((wantedWidth) => Math.max(MIN_COLUMN_WIDTH, Math.floor(wantedWidth * scale)));
  return { columns, offsets: columns.map((_, column) => sum(widths.slice(0, column))), width };
}

function drawHeading({ columns, offsets }: Layout): string {
  return columns.reduce(
    (line, node, column) =>
      (column === 0 ? '' : `${line} `).padEnd(offsets[column]!) + escapeToSingleLine(node),
    '',
  );
}

function drawRow(row: TimelineRow, { columns, offsets, width }: Layout): string[] {
  const text = escapeToSingleLine(formatRowText(row, columns));
  const column = findRowColumn(row, columns);
  if (column === undefined) return wrapWithIndent(`~ ${text} ~`, width);
  const offset = offsets[column]!;
  const arrow = row.kind === 'event' ? row.arrow : undefined;
  const peerOffset = arrow && offsets[columns.indexOf(arrow.peer)];
  const pointsLeft = peerOffset !== undefined && peerOffset < offset;
  const room = width - offset - (arrow && !pointsLeft ? ARROW_WIDTH : 0);
  const [first = '', ...rest] = wrapWithIndent(text, room).map((line) => ' '.repeat(offset) + line);
  if (!arrow) return [first, ...rest];
  const isLost = arrow.arrival === 'lost';
  if (pointsLeft) {
    const head = isLost ? 'x--' : '<'.padEnd(offset - peerOffset - 1, '-');
    return [`${head} `.padStart(offset) + first.slice(offset), ...rest];
  }
  const length = Math.max(2, (peerOffset ?? 0) - stringWidth(first) - 2);
  return [`${first} ${isLost ? '--x' : `${'-'.repeat(length)}>`}`, ...rest];
}

/** Breaks a text at spaces, or inside a word that is too long. Later lines are indented. */
function wrapWithIndent(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    if (stringWidth(line + segment) > Math.max(width, MIN_COLUMN_WIDTH)) {
      const space = segment === ' ' ? line.length : line.lastIndexOf(' ');
      const end = space > GAP.length ? space : line.length;
      lines.push(line.slice(0, end));
      line = GAP + line.slice(end).trimStart();
      if (segment === ' ') continue;
    }
    line += segment;
  }
  return [...lines, line];
}

function chooseTone(row: TimelineRow): CodeLine['tone'] {
  if (row.emphasis === 'evidence') return 'fail';
  if (row.kind === 'fault') return 'warning';
  if (row.kind !== 'event') return 'aside';
  return row.category === 'up' ? 'pass' : undefined;
}
