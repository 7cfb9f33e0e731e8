/** Finds the files that a command names. */
import { type Stats, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { splitShellWords } from '../secrets/shell-words.ts';

export interface CommandPath {
  /** The word that names the path, as in `--env-file=prod.env`. */
  readonly word: string;
  readonly path: string;
  readonly isFolder: boolean;
}

/**
 * Lists the existing files and directories that the words of a command name, also after `=` or `cd`.
 * @param command a line for the shell, or a program and its arguments
 */
export function listCommandPaths(command: string | readonly string[], folder: string): CommandPath[] {
  const words = typeof command === 'string' ? splitShellWords(command).map(({ value }) => value) : command;
  let workingFolder = folder;
  return words.flatMap((word, index) => {
    const path = resolve(workingFolder, word.replace(/^[\w-]+=|;$/g, ''));
    const stats = readStats(path);
    if (!stats?.isFile() && !stats?.isDirectory()) return [];
    if (words[index - 1] === 'cd') workingFolder = path;
    return [{ word, path, isFolder: stats.isDirectory() }];
  });
}

/** A word can be anything, such as a whole script that is too long for a path. */
function readStats(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
