/** Text that fills a number of columns on a terminal: some characters take two of them, others none. */
import stringWidth from 'string-width';
import { withoutControls } from '../../harness/base/util/escape.ts';

const graphemes = new Intl.Segmenter('en', { granularity: 'grapheme' });

/** Escapes control characters and line breaks (as `\n`), so that a name from another program cannot move the cursor. */
export function escapeForScreen(text: string): string {
  return withoutControls(text).replaceAll('\n', '\\n');
}

/** Exactly `width` columns. What is too long loses its end. */
export function left(text: string, width: number): string {
  const shown = stringWidth(text) > width ? `${start(text, width - 1)}…` : text;
  return shown + ' '.repeat(Math.max(0, width - stringWidth(shown)));
}

export function right(text: string, width: number): string {
  return ' '.repeat(Math.max(0, width - stringWidth(text))) + text;
}

/** Exactly `width` columns. Names of one cluster often begin or end alike, so a long one loses its middle. */
export function name(text: string, width: number): string {
  if (stringWidth(text) <= width) return left(text, width);
  const end = reversed(start(reversed(text), (width - 1) >> 1));
  return left(`${start(text, width - 1 - stringWidth(end))}…${end}`, width);
}

export function widthOf(text: string): number {
  return stringWidth(text);
}

function start(text: string, width: number): string {
  let room = width;
  let taken = '';
  for (const { segment } of graphemes.segment(text)) {
    room -= stringWidth(segment);
    if (room < 0) break;
    taken += segment;
  }
  return taken;
}

function reversed(text: string): string {
  return Array.from(graphemes.segment(text), ({ segment }) => segment)
    .reverse()
    .join('');
}
