/**
 * Pads and truncates text by its width in terminal columns. Some characters take two columns, and others
 * none.
 */
import stringWidth from 'string-width';
import { escapeControlCharacters } from '../../../base/util/escape.ts';

const graphemes = new Intl.Segmenter('en', { granularity: 'grapheme' });

/**
 * Escapes control characters and line breaks (as `\n`), so that a name from another program cannot move the
 * cursor.
 */
export function escapeForScreen(text: string): string {
  return escapeControlCharacters(text).replaceAll('\n', '\\n');
}

/** Left-aligns text in exactly `width` columns. Longer text is truncated with an ellipsis. */
export function alignLeft(text: string, width: number): string {
  const shown = stringWidth(text) > width ? `${takeColumns(text, width - 1)}…` : text;
  return shown + ' '.repeat(Math.max(0, width - stringWidth(shown)));
}

export function alignRight(text: string, width: number): string {
  return ' '.repeat(Math.max(0, width - stringWidth(text))) + text;
}

/**
 * Fits a name into exactly `width` columns. A long name is shortened in the middle, because the names in one
 * cluster often share a prefix or a suffix.
 */
export function fitNameToWidth(text: string, width: number): string {
  if (stringWidth(text) <= width) return alignLeft(text, width);
  const end = reverseGraphemes(takeColumns(reverseGraphemes(text), (width - 1) >> 1));
  return alignLeft(`${takeColumns(text, width - 1 - stringWidth(end))}…${end}`, width);
}

export function measureTerminalWidth(text: string): number {
  return stringWidth(text);
}

function takeColumns(text: string, width: number): string {
  let room = width;
  let taken = '';
  for (const { segment } of graphemes.segment(text)) {
    room -= stringWidth(segment);
    if (room < 0) break;
    taken += segment;
  }
  return taken;
}

function reverseGraphemes(text: string): string {
  return Array.from(graphemes.segment(text), ({ segment }) => segment)
    .reverse()
    .join('');
}
