/**
 * What a reader did not understand must not count as absent. Readers of settings, logs and tables list the leftover lines that look
 * relevant, and this decides for all of them: refuse if a leftover could change the answer, and otherwise warn once.
 */
import { secretHider } from './secrets/hide.ts';
import { FlatlineError } from './util/errors.ts';
import { oneLine } from './util/escape.ts';

/** What the user accepts instead of a refusal. */
export interface Reading {
  /** Continue even if relevant lines of the input could not be parsed (default: false). */
  readonly ignoreUnread?: boolean | undefined;
  /** Use the system's defaults if its settings file contains no known setting (default: false). */
  readonly useDefaults?: boolean | undefined;
}

export interface Leftover {
  readonly file: string;
  /** Counted from 1. */
  readonly line: number;
  readonly text: string;
  /** Nothing else was recognised, or it stands in the block or table that was read. */
  readonly isDecisive: boolean;
}

export interface Leftovers {
  /** What they look like, in the plural: `lines that may set a timeout of Kafka`. */
  readonly description: string;
  /** The first ones, of both kinds. */
  readonly lines: readonly Leftover[];
  /** How many are decisive and how many are not, if `lines` does not have all of them. */
  readonly counts?: { readonly decisive: number; readonly other: number };
  /** How to tell flatline what they mean: `give the value with --system kafka:session.timeout.ms=…`. */
  readonly settle?: string;
  /** The flag that accepts them, and what it does (default: `--ignore-unread`). */
  readonly accept?: string;
}

const MAX_SHOWN_LINES = 5;
const MAX_LINE_LENGTH = 160;
const IGNORE = 'add --ignore-unread to skip these lines';

/**
 * @param isAccepted whether the user gave the flag that accepts them
 * @returns a warning, if there are leftovers that do not stop the answer
 * @throws `unread-input` if one is decisive and not accepted
 */
export function accountForLeftovers(leftovers: Leftovers, isAccepted: boolean): string | undefined {
  const { description, lines, counts, settle, accept = IGNORE } = leftovers;
  const decisive = lines.filter(({ isDecisive }) => isDecisive);
  const [first = lines[0]] = decisive;
  if (!first) return undefined;
  if (decisive.length === 0 || isAccepted) {
    const count = counts ? counts.decisive + counts.other : lines.length;
    const more = count > 1 ? ` (and ${count - 1} more)` : '';
    return `ignored ${description}: ${placeOf(first)}: ${quote(first)}${more}`;
  }
  const shown = decisive.slice(0, MAX_SHOWN_LINES);
  const rest = (counts?.decisive ?? decisive.length) - shown.length;
  const message = [
    `found ${description}, but could not parse them:`,
    ...shown.map((leftover) => `  ${placeOf(leftover)}: ${quote(leftover)}`),
    ...(rest > 0 ? [`  and ${rest} more`] : []),
  ];
  throw new FlatlineError('unread-input', message.join('\n'), {
    where: placeOf(first),
    fix: settle === undefined ? accept : `${settle}, or ${accept}`,
  });
}

function placeOf({ file, line }: Leftover): string {
  return `${oneLine(file)}:${line}`;
}

/** `password: value` as YAML, properties and logs write it. Commands do not, so `secretHider()` leaves it. */
const SECRET_AFTER_COLON =
  /((?:password|passwd|passphrase|secret|api[_.-]?key|access[_.-]?token)\\?["']?[ \t]{0,9}:[ \t]{0,9})(?:"[^"]*"?|'[^']*'?|[^\s"'\\]\S*)/gi;

/** A line of a file without its secrets. */
export function hideSecretsInLine(line: string): string {
  return secretHider([], {})(line).replaceAll(SECRET_AFTER_COLON, '$1•••');
}

/** Secrets are hidden before the line is cut, which could otherwise leave half of one. */
function quote({ text }: Leftover): string {
  const hidden = oneLine(hideSecretsInLine(text.trim().slice(0, 20 * MAX_LINE_LENGTH)));
  return hidden.length > MAX_LINE_LENGTH ? `${hidden.slice(0, MAX_LINE_LENGTH - 1)}…` : hidden;
}

/** For commands that flatline suggests. */
export function readingFlags({ ignoreUnread, useDefaults }: Reading): string[] {
  return [...(ignoreUnread ? ['--ignore-unread'] : []), ...(useDefaults ? ['--use-defaults'] : [])];
}
