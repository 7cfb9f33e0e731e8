/** Draws the source lines around a failure's location, with a caret under its column. */
import stringWidth from 'string-width';
import type { SourceLocation } from '../../../harness/base/result/failure.ts';
import { findMax } from '../../../harness/base/stats/arrays.ts';
import { escapeToSingleLine } from '../../../harness/base/util/escape.ts';
import type { CodeLine } from '../../model.ts';

const TAB = '  ';
const ELLIPSIS = '…';
/** The characters that stay visible from the caret on, when a long line is cut. */
const MIN_WIDTH_AFTER_CARET = 24;

/** Formats a location as `file:line:column`, which terminals and editors turn into a link. */
export function formatFailureLocation({ file, line, column, caller }: SourceLocation): string {
  return `${file}:${line}:${column}${caller === undefined ? '' : `, called from ${caller}`}`;
}

/** Returns no lines if the file could not be read. */
export function drawExcerpt(location: SourceLocation, width: number): CodeLine[] {
  const { excerpt, line: faultyLine, column, library } = location;
  const faulty = excerpt.find(({ line }) => line === faultyLine);
  if (!faulty) return [];
  const numberWidth = findMax(excerpt.map(({ line }) => String(line).length));
  const gutter = (label: string): string => `  ${label.padStart(numberWidth)}| `;
  const room = width - gutter('').length;
  const beforeCaret = toPrintable(faulty.text.slice(0, column - 1));
  const start = Math.max(0, beforeCaret.length + MIN_WIDTH_AFTER_CARET - room);
  const isCut = start > 0 && toPrintable(faulty.text).length > room;
  const cut = (text: string): string => (isCut && text !== '' ? ELLIPSIS + text.slice(start + 1) : text);
  const heading = `❯ ${formatFailureLocation(location)}${library === undefined ? '' : ` (in ${library})`}`;
  return [
    { text: escapeToSingleLine(heading) },
    ...excerpt.flatMap(({ line, text }): CodeLine[] => {
      const shown = (gutter(String(line)) + truncate(cut(toPrintable(text)), room)).trimEnd();
      if (line !== faultyLine) return [{ text: shown, tone: 'aside' }];
      return [
        { text: shown },
        { text: `${gutter('')}${' '.repeat(stringWidth(cut(beforeCaret)))}^`, tone: 'fail' },
      ];
    }),
  ];
}

function toPrintable(text: string): string {
  return escapeToSingleLine(text.replaceAll('\t', TAB));
}

function truncate(text: string, width: number): string {
  if (stringWidth(text) <= width) return text;
  const characters = [...text].slice(0, width);
  while (characters.length > 0 && stringWidth(characters.join('')) >= width) characters.pop();
  return characters.join('') + ELLIPSIS;
}
