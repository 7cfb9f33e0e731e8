/**
 * Splits a command into words by the quoting rules of a POSIX shell, so that secrets in it can be redacted.
 * No library fits. Simple ones such as shell-quote do not report character positions, and full parsers reject
 * a command whose quoting a pasted password has broken.
 */

export interface ShellWord {
  /** The word with quotes and escapes removed. Variables are not expanded. */
  readonly value: string;
  /** For each character of `value`, its index in the command. */
  readonly offsets: readonly number[];
  /** For each character of `value`, whether single quotes or a backslash keep the shell from expanding it. */
  readonly isLiteral: readonly boolean[];
}

/**
 * The characters that a backslash escapes inside double quotes. Before any other character, the backslash is
 * kept.
 */
const ESCAPED_IN_DOUBLE_QUOTES = '"\\$`';

/**
 * Splits a command into words. Only whitespace ends a word, because an unquoted `&` or `;` may be part of a
 * password. An unclosed quote extends to the end of the command.
 */
export function splitShellWords(command: string): ShellWord[] {
  const words: ShellWord[] = [];
  let offsets: number[] = [];
  let isLiteral: boolean[] = [];
  let quote: string | undefined;
  const append = (offset: number, literal: boolean): void => {
    offsets.push(offset);
    isLiteral.push(literal);
  };
  const endWord = (): void => {
    if (offsets.length === 0) return;
    words.push({ value: offsets.map((offset) => command[offset]).join(''), offsets, isLiteral });
    offsets = [];
    isLiteral = [];
  };
  for (let index = 0; index < command.length; index++) {
    const character = command[index]!;
    const next = command[index + 1];
    const isEscape =
      character === '\\' &&
      next !== undefined &&
      (quote === undefined || (quote === '"' && ESCAPED_IN_DOUBLE_QUOTES.includes(next)));
    if (isEscape) {
      index++;
      // A backslash before a line break continues the line.
      if (next !== '\n') append(index, true);
    } else if (character === quote) quote = undefined;
    else if (quote !== undefined) append(index, quote === "'");
    else if (character === "'" || character === '"') quote = character;
    else if (/[ \t\r\n]/.test(character)) endWord();
    else append(index, false);
  }
  endWord();
  return words;
}
