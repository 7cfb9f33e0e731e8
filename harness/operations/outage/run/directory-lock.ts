/**
 * Prevents two measurements from writing to the same directory at once. A lock left by a killed process is
 * ignored.
 */
import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model/cluster.ts';
import {
  checkLiveness,
  describeOwnProcess,
  keepsDirectory,
  type OwnerProcess,
} from '../../../base/platform/liveness.ts';
import { acquireProcessLock, removeProcessLock } from '../../../base/platform/process-lock.ts';
import { FlatlineError, writeFailedError } from '../../../base/util/errors.ts';
import { ensureFolder, writeFilesAtomically } from '../../../base/util/files.ts';
import { WRITES_JOURNAL_FILE } from '../trace/format.ts';

const LOCK_NAME = /^outage-[\w-]+\.lock$/;
/**
 * If two processes request the lock at the same moment, one of them gives up. The other waits this long for
 * that to happen.
 */
const WITHDRAWAL_WAIT_MS: Ms = 500;
const POLL_INTERVAL_MS: Ms = 20;
/** The errors from creating a directory, or a file in it, if a file is in the way. */
const FILE_IN_PATH_CODES = ['ENOTDIR', 'EEXIST'];

/**
 * Locks a directory, or throws if another measurement holds the lock. Each contender creates its own lock
 * file and then looks for other lock files. Two contenders therefore cannot both miss each other, and
 * removing a stale lock cannot remove a live lock. If two see each other, the contender whose file name sorts
 * later withdraws.
 * @param now the current time, in ms since 1970
 * @returns a function that releases the lock
 */
export async function lockDirectory(folder: string, now: number): Promise<() => void> {
  const name = `outage-${randomUUID()}.lock`;
  const path = join(folder, name);
  try {
    ensureFolder(folder);
    acquireProcessLock(toProcessLockPath(path));
    writeFilesAtomically(folder, { [name]: JSON.stringify(describeOwnProcess()) });
  } catch (error) {
    removeProcessLock(toProcessLockPath(path));
    // The error names the directory, because the name of the lock file means nothing to the user.
    const fix = 'choose a writable directory with --out';
    const cause = error instanceof FlatlineError ? error.cause : error;
    if (FILE_IN_PATH_CODES.includes((cause as NodeJS.ErrnoException).code ?? '')) {
      const message = `${existsSync(folder) ? 'this path' : 'part of this path'} is a file, not a directory`;
      throw new FlatlineError('write-failed', message, { where: `flag --out ${folder}`, fix, cause });
    }
    throw writeFailedError('cannot write to the directory', cause, folder, fix);
  }
  const release = (): void => removeLockFiles(path);
  for (let waited = 0; ; waited += POLL_INTERVAL_MS) {
    const [rival] = collectLiveLocks(folder, now).filter((lock) => lock.name !== name);
    if (!rival) return release;
    if (rival.name < name || waited >= WITHDRAWAL_WAIT_MS) {
      release();
      const { pid, host } = rival.owner;
      const message = `another measurement is writing to this directory: process ${pid} on ${host}`;
      throw new FlatlineError('file-exists', message, {
        where: `flag --out ${folder}`,
        fix: 'choose another directory, or omit --out to create a new one',
      });
    }
    await sleep(POLL_INTERVAL_MS);
  }
}

/** Returns the directory's live locks, sorted by name, and deletes the stale locks. */
function collectLiveLocks(folder: string, now: number): { name: string; owner: OwnerProcess }[] {
  const names = readdirSync(folder).filter((name) => LOCK_NAME.test(name));
  return names.sort().flatMap((name) => {
    const path = join(folder, name);
    const owner = readOwner(path);
    const lastChange = Math.max(modifiedAt(path), modifiedAt(join(folder, WRITES_JOURNAL_FILE)));
    const liveness = checkLiveness(toProcessLockPath(path), owner);
    if (owner && keepsDirectory(liveness, now - lastChange)) return [{ name, owner }];
    removeLockFiles(path);
    return [];
  });
}

/**
 * A lock file names its owner, in JSON. The kernel locks a file beside it.
 */
function toProcessLockPath(lockPath: string): string {
  return lockPath.replace(/\.lock$/, '.running');
}

function removeLockFiles(lockPath: string): void {
  rmSync(lockPath, { force: true });
  removeProcessLock(toProcessLockPath(lockPath));
}

function modifiedAt(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/**
 * Reads a lock file. Returns undefined if the lock has just been released, or if a power failure left the
 * file empty.
 */
function readOwner(path: string): OwnerProcess | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}
