/** Keeps two commands from writing to the same directory at once. The lock ends with its process. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { acquireProcessLock, releaseProcessLock } from '../platform/process-lock.ts';
import { FlatlineError, writeFailedError } from './errors.ts';
import { ensureFolder } from './files.ts';

/**
 * Creates the directory and locks it. Throws if the same command already writes to it, or if no lock can be taken.
 * @returns a function that releases the lock
 */
export function lockDirectory(folder: string, command: 'outage' | 'watch'): () => void {
  const where = `flag --out ${folder}`;
  const fix = 'choose another directory with --out';
  try {
    ensureFolder(folder);
  } catch (error) {
    throw writeFailedError('cannot create the directory', error, folder, fix);
  }
  if (existsSync(folder) && !statSync(folder).isDirectory())
    throw new FlatlineError('write-failed', 'this path is a file, not a directory', { where, fix });
  const path = join(folder, `${command}.running`);
  const lock = acquireProcessLock(path);
  if (lock === 'unavailable')
    throw new FlatlineError('write-failed', 'cannot lock this directory', {
      where,
      fix: `${fix}: it must be writable, have free space, and be on a file system with locks`,
    });
  if (lock === 'busy')
    throw new FlatlineError('file-exists', `another ${command} is writing to this directory`, { where, fix });
  // The file stays. A lock belongs to its file, so a command that waits for a deleted one would exclude nobody.
  return () => releaseProcessLock(path);
}
