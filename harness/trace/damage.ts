/**
 * A trace file that could not be read completely. Commands that use the remaining data report it to the user.
 */
export interface DamagedFile {
  /** The file name, without its directory. */
  readonly file: string;
  readonly problem: string;
}

/** Returns one sentence that lists the damaged files, or an empty array if there are none. */
export function formatDamageNotes(damaged: readonly DamagedFile[] = []): string[] {
  const files = damaged.map(({ file, problem }) => `${file} (${problem})`);
  return files.length === 0 ? [] : [`Damaged traces, not fully read: ${files.join(', ')}.`];
}
