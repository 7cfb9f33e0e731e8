/**
 * Handles input that a parser did not understand, so that it is never silently treated as absent. The parsers
 * of settings, logs and tables list the unparsed lines that look relevant. This file applies one rule to all
 * of them: throw if such a line could change the result, and otherwise warn once.
 */
import { createSecretRedactor } from './secrets/hide.ts';
import { FlatlineError } from './util/errors.ts';
import { escapeToSingleLine } from './util/escape.ts';

/** The options with which the user accepts input that flatline would otherwise reject. */
export interface UnreadInputOptions {
  /** Continue even if relevant lines of the input could not be parsed (default: false). */
  readonly ignoreUnread?: boolean | undefined;
  /** Use the system's defaults if its settings file contains no known setting (default: false). */
  readonly useDefaults?: boolean | undefined;
}

/** A line of input that looks relevant, but could not be parsed. */
export interface UnparsedLine {
  readonly file: string;
  /** The line number, counted from 1. */
  readonly line: number;
  readonly text: string;
  /**
   * True if the line could change the result. That is the case if the parser recognised nothing else in the
   * file, or if the line lies inside the block or table that the parser read.
   */
  readonly isDecisive: boolean;
}

/** The unparsed lines of one input, with the texts that an error about them needs. */
export interface UnparsedLines {
  /** A plural description of the lines, as in `lines that may set a timeout of Kafka`. */
  readonly description: string;
  /** Why the lines cannot be used, to follow `found …, but` (default: `could not parse them`). */
  readonly problem?: string;
  /** The unparsed lines, whether or not they could change the result. A long list may be truncated. */
  readonly lines: readonly UnparsedLine[];
  /**
   * The total numbers of unparsed lines that could change the result (`decisive`) and that could not
   * (`other`). Set only if `lines` is truncated.
   */
  readonly counts?: { readonly decisive: number; readonly other: number };
  /**
   * How the user can supply the missing information, as in `give the value with --system
   * kafka:session.timeout.ms=…`.
   */
  readonly settle?: string;
  /**
   * The advice that tells the user how to continue despite the unparsed lines (default: add
   * `--ignore-unread`).
   */
  readonly accept?: string;
}

const MAX_SHOWN_LINES = 5;
const MAX_LINE_LENGTH = 160;
const IGNORE_UNREAD_ADVICE = 'add --ignore-unread to skip these lines';

/**
 * Rejects unparsed lines that could change the result, and warns about the others.
 * @param isAccepted whether the user passed the flag that accepts unparsed lines
 * @returns a warning, or undefined if there are no unparsed lines
 * @throws `unread-input` if a line could change the result, unless `isAccepted` is true
 */
export function rejectOrWarnUnparsedLines(unparsed: UnparsedLines, isAccepted: boolean): string | undefined {
  const { description, lines, counts, settle, accept = IGNORE_UNREAD_ADVICE } = unparsed;
  const decisive = lines.filter(({ isDecisive }) => isDecisive);
  const [first = lines[0]] = decisive;
  if (!first) return undefined;
  if (decisive.length === 0 || isAccepted) {
    const count = counts ? counts.decisive + counts.other : lines.length;
    const more = count > 1 ? ` (and ${count - 1} more)` : '';
    return `ignored ${description}: ${formatLocation(first)}: ${quoteInputLine(first.text)}${more}`;
  }
  const shown = decisive.slice(0, MAX_SHOWN_LINES);
  const rest = (counts?.decisive ?? decisive.length) - shown.length;
  const message = [
    `found ${description}, but ${unparsed.problem ?? 'could not parse them'}:`,
    ...shown.map((unparsedLine) => `  ${formatLocation(unparsedLine)}: ${quoteInputLine(unparsedLine.text)}`),
    ...(rest > 0 ? [`  and ${rest} more`] : []),
  ];
  throw new FlatlineError('unread-input', message.join('\n'), {
    where: formatLocation(first),
    fix: settle === undefined ? accept : `${settle}, or ${accept}`,
  });
}

function formatLocation({ file, line }: UnparsedLine): string {
  return `${escapeToSingleLine(file)}:${line}`;
}

/** Returns a line of a file with its passwords, keys and tokens masked. */
export function hideSecretsInLine(line: string): string {
  return createSecretRedactor([], {}, 'output')(line);
}

/**
 * Formats a line for a message. Secrets are masked before the line is shortened, so that no half of a secret
 * remains.
 */
export function quoteInputLine(text: string): string {
  const hidden = escapeToSingleLine(hideSecretsInLine(text.trim().slice(0, 20 * MAX_LINE_LENGTH)));
  return hidden.length > MAX_LINE_LENGTH ? `${hidden.slice(0, MAX_LINE_LENGTH - 1)}…` : hidden;
}

/** Returns the command-line flags for these options, for use in the commands that flatline suggests. */
export function formatUnreadInputFlags({ ignoreUnread, useDefaults }: UnreadInputOptions): string[] {
  return [...(ignoreUnread ? ['--ignore-unread'] : []), ...(useDefaults ? ['--use-defaults'] : [])];
}
