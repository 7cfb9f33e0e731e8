/** Lays out the `fix:` part of an error. */
import { wrapText } from '../../base/util/text.ts';

const LABEL = '  fix: ';
const INDENT = ' '.repeat(LABEL.length);
const MIN_WIDTH = 30;

/** The start of a command that takes up the rest of its line. */
const TRAILING_COMMAND = /(?<=: )(?=npx |npm |flatline |NODE_OPTIONS=)/;
const COMMAND_WITH_FLAGS = /\b(?:flatline|npm) .* -/;

/**
 * Aligns the lines of a fix below each other. Lines that bring their own indentation keep it.
 * @param columns the width of the terminal; undefined for logs and pipes, where lines stay whole so that people can search them
 */
export function fixLines(fix: string, columns: number | undefined): string[] {
  const width = columns ? Math.max(MIN_WIDTH, columns - LABEL.length) : Number.POSITIVE_INFINITY;
  const [first, ...rest] = fix.split('\n').flatMap((line) => wrapAroundCommands(line, width));
  return [`${LABEL}${first}`, ...rest.map((line) => (/^(?: |$)/.test(line) ? line : `${INDENT}${line}`))];
}

/** People copy commands, so a command is never broken. */
function wrapAroundCommands(line: string, width: number): string[] {
  if (line.length <= width || line.startsWith(' ')) return [line];
  const commandStart = line.search(TRAILING_COMMAND);
  const prose = commandStart < 0 ? line : line.slice(0, commandStart);
  if (COMMAND_WITH_FLAGS.test(prose)) return [line];
  const command = commandStart < 0 ? [] : [line.slice(commandStart)];
  return [...wrapText(prose, width), ...command];
}
