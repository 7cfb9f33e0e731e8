import { wrapText } from '../../base/util/text.ts';

/**
 * Wraps help text to the width of the terminal. Commands are never wrapped, because users copy them. In a
 * two-column line, the description stays in its column.
 */
export function wrapHelp(text: string, width = 80): string {
  // Long paragraphs contain line breaks from the source code, so their lines are joined before wrapping.
  const joined = text.replace(/^(\S.{80,})\n(?=\S)/gm, '$1 ');
  return joined
    .split('\n')
    .flatMap((line) => {
      if (line.length <= width) return [line];
      const [, before = '', rest = ''] = /^(\s*(?:\S.*?\s{2,})?)(.*)$/.exec(line)!;
      if (/^(flatline|kubectl) /.test(rest)) return [line];
      const room = Math.max(30, width - before.length);
      return wrapText(rest, room).map((part, i) => (i === 0 ? before : ' '.repeat(before.length)) + part);
    })
    .join('\n');
}
