/** Lays out the `fix:` part of an error. */
import { wrapText } from '../../base/util/text.ts';

const LABEL = '  fix: ';
const INDENT = ' '.repeat(LABEL.length);
const MIN_WIDTH = 30;

/**
 * Matches the start of a command that follows a colon and ends the line, as in "run it again: flatline run
 * crash".
 */
const TRAILING_COMMAND = /(?<=: )(?=npx |npm |pnpm |yarn |flatline |NODE_OPTIONS=)/;
const COMMAND_WITH_FLAGS = /\b(?:flatline|p?npm|yarn) .* -/;

/**
 * Formats the `fix:` part of an error as aligned lines. Lines that are already indented keep their
 * indentation.
 * @param columns The width of the terminal. Undefined for logs and pipes, where lines are not wrapped, so
 * that they stay searchable.
 */
export function formatFixLines(fix: string, columns: number | undefined): string[] {
  const width = columns ? Math.max(MIN_WIDTH, columns - LABEL.length) : Number.POSITIVE_INFINITY;
  const [first, ...rest] = fix.split('\n').flatMap((line) => wrapAroundCommands(line, width));
  return [`${LABEL}${first}`, ...rest.map((line) => (/^(?: |$)/.test(line) ? line : `${INDENT}${line}`))];
}

/** Wraps a line to `width`, but never inside a command, because users copy commands. */
function wrapAroundCommands(line: string, width: number): string[] {
  if (line.length <= width || line.startsWith(' ')) return [line];
  const commandStart = line.search(TRAILING_COMMAND);
  const prose = commandStart < 0 ? line : line.slice(0, commandStart);
  if (COMMAND_WITH_FLAGS.test(prose)) return [line];
  const command = commandStart < 0 ? [] : [line.slice(commandStart)];
  return [...wrapText(prose, width), ...command];
}
