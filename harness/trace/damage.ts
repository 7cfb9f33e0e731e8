/** What is missing of a recording because a file is damaged, for whoever uses the rest. */
export interface DamagedFile {
  /** Its name in the folder. */
  readonly file: string;
  readonly problem: string;
}

/** A sentence, or nothing. */
export function damageNotes(damaged: readonly DamagedFile[] = []): string[] {
  const files = damaged.map(({ file, problem }) => `${file} (${problem})`);
  return files.length === 0 ? [] : [`Damaged traces, not fully read: ${files.join(', ')}.`];
}
