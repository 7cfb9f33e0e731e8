/** The result of one check of `flatline doctor`. */
export interface ChecklistItem {
  readonly name: string;
  readonly text: string;
  /** How to fix a failed check. Absent or false if the check passed. */
  readonly problem?: string | false | undefined;
}

/** Formats the checks as an aligned list, with ✓ or ✗ before each. */
export function formatChecklist(items: readonly ChecklistItem[]): string {
  const width = Math.max(10, ...items.map(({ name }) => name.length));
  const continuation = `\n${' '.repeat(width + 4)}`;
  return items
    .map(({ name, text, problem }) => {
      const lines = problem ? `${text}\n${problem}` : text;
      return `${problem ? '✗' : '✓'} ${name.padEnd(width)}  ${lines.replaceAll('\n', continuation)}`;
    })
    .join('\n');
}
