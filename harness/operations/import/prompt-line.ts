/** Removes the shell prompt and the command with which a log starts if it was pasted from a terminal. */
import { stripVTControlCharacters } from 'node:util';

/** Matches the usual prompts of Unix shells, cmd.exe and PowerShell. */
const PROMPTS = [
  /^[$❯➜] /,
  /^(?:\(\S+\) )?\[?[\w.-]+@[\w.-]+(?:[: ][^\s,;]*)? ?[$#%>] /,
  /^(?:(?:ba)?sh-[\d.]+|[~/]\S* ?)[$#] /,
  /^(?:PS )?[A-Z]:\\[^>]*>/,
];
/**
 * A bare `#`, `%` or `>` may also start the header of a table. It is a prompt only before a well-known
 * command, on a line without the separators of a table.
 */
const AMBIGUOUS_PROMPT =
  /^[#%>] ?(?:sudo|f?ping6?|mtr|tcpdump|curl|z?cat|tail|head|grep|kubectl|docker|journalctl) [^,;\t]+$/;

/**
 * Empties the first non-blank line if it is a prompt. Its line break stays, so that line numbers do not
 * change.
 */
export function removeLeadingPrompt(head: string): string {
  const [start, blank = '', line = ''] = /^(\s*)(.*)/.exec(head)!;
  const text = stripVTControlCharacters(line);
  const isPrompt = [...PROMPTS, AMBIGUOUS_PROMPT].some((prompt) => prompt.test(text));
  return isPrompt ? blank + head.slice(start.length) : head;
}
