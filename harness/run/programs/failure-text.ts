/**
 * Formats and reads the parts of a node's failure message that differ between two runs of the same failure.
 * A trial stores its failure only as this text.
 */

const LOG_PATH_PREFIX = '; see ';
const QUOTED_LINE_SEPARATOR = ' | ';

export function appendLogPath(message: string, log: string): string {
  return `${message}${LOG_PATH_PREFIX}${log}`;
}

/** Reverses `appendLogPath`. Returns any other message unchanged. */
export function omitLogPath(message: string): string {
  const start = message.lastIndexOf(LOG_PATH_PREFIX);
  const endsWithLogPath = start >= 0 && /^.+\.log$/.test(message.slice(start + LOG_PATH_PREFIX.length));
  return endsWithLogPath ? message.slice(0, start) : message;
}

/** Formats why a process exited, and its last lines of output, as in `(exit code 1): starting | no disk`. */
export function formatExitWithOutput(reason: string, lines: readonly string[]): string {
  if (lines.length === 0) return `(${reason}) with no output`;
  return `(${reason}): ${lines.join(QUOTED_LINE_SEPARATOR)}`;
}

/** Removes all lines of output but the last from a message that contains `formatExitWithOutput`. */
export function omitEarlierOutput(message: string): string {
  const reasonEnd = '): ';
  const reasonEndAt = message.indexOf(reasonEnd);
  const outputAt = reasonEndAt + reasonEnd.length;
  const lastSeparatorAt = message.lastIndexOf(QUOTED_LINE_SEPARATOR);
  if (reasonEndAt < 0 || lastSeparatorAt < outputAt) return message;
  return message.slice(0, outputAt) + message.slice(lastSeparatorAt + QUOTED_LINE_SEPARATOR.length);
}
