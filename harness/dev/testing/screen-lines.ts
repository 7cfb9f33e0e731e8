/** Measures how much a command prints besides its tables. */

const WIDTH = 100;

/** A row or heading of a table has cells that two spaces separate. Labelled evidence is indented by two. */
const TABLE_LINE = /^(?! {2}\S)(?!(?:PASS|FAIL|WARNING|INCONCLUSIVE|INVALID|KNOWN) {2}) *\S.* {2}\S/;
/** The setting to paste, which continues its row. */
const SETTING_LINE = /^ {2}-d /;

/**
 * Returns the lines of an output that are not in a table, as a terminal of 100 columns wraps them. Empty lines
 * count too.
 */
export function listLinesBeyondTables(output: string): string[] {
  return output
    .trimEnd()
    .split('\n')
    .filter((line) => !TABLE_LINE.test(line) && !SETTING_LINE.test(line))
    .flatMap((line) => line.match(new RegExp(`.{1,${WIDTH}}`, 'g')) ?? ['']);
}
