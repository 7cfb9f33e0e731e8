/** Allows only one `flatline watch` process per directory, because two would write to the same files. */
import { existsSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import type { Ms } from '../../base/model.ts';
import { isProcessRunning } from '../../base/platform/signals.ts';
import { asDiskFullError, FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { ensureFolder, fileSizeBytes } from '../../base/util/files.ts';

export const WATCH_LOCK_FILE = 'watch.lock';
/** A running watch touches its lock file at least this often. */
export const LOCK_RENEWAL_INTERVAL_MS: Ms = 10_000;
/** A lock file that has not been touched for this long belongs to a watch that has exited or hangs. */
export const LOCK_EXPIRY_MS: Ms = 3 * LOCK_RENEWAL_INTERVAL_MS;

export class WatchFolderLock {
  readonly #path: string;

  /**
   * Creates the directory and takes the lock.
   * @param now in ms since 1970
   * @throws if another watch is recording to the directory
   */
  constructor(folder: string, now: number) {
    runWrite(folder, () => ensureFolder(folder));
    this.#path = join(folder, WATCH_LOCK_FILE);
    const owner = describeLiveOwner(this.#path, now);
    if (owner !== undefined)
      throw new FlatlineError(
        'file-exists',
        `another watch is already recording to this directory: ${owner}`,
        {
          where: this.#path,
          fix: 'stop the other watch, or choose another directory with --out',
        },
      );
    this.#write();
    this.renew(now);
  }

  renew(now: number): void {
    if (!existsSync(this.#path)) return;
    // The lock file is empty if the disk was full when it was written.
    if (fileSizeBytes(this.#path) === 0) this.#write();
    utimesSync(this.#path, now / 1000, now / 1000);
  }

  release(): void {
    rmSync(this.#path, { force: true });
  }

  #write(): void {
    const owner = JSON.stringify({ process: process.pid, host: hostname() });
    runWrite(dirname(this.#path), () => writeFileSync(this.#path, owner));
  }
}

/**
 * Runs a write to the directory. Ignores a full disk, and turns any other failure into an error for the user.
 */
function runWrite(folder: string, work: () => void): void {
  try {
    work();
  } catch (error) {
    // On a full disk, the watch keeps running without recording.
    if (asDiskFullError(error)) return;
    throw new FlatlineError('write-failed', `cannot record: ${getErrorMessage(error)}`, {
      where: folder,
      fix: 'choose a writable directory with --out',
      cause: error,
    });
  }
}

/**
 * Describes the process that holds the lock. Returns undefined if the lock is free or stale, as after a watch
 * was killed.
 */
function describeLiveOwner(path: string, now: number): string | undefined {
  const age = now - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Number.NEGATIVE_INFINITY);
  if (Math.abs(age) > LOCK_EXPIRY_MS) return undefined;
  const owner = readOwner(path);
  if (!owner) return undefined;
  const { process: pid, host } = owner;
  // A restarted container reuses process ids, so a lock with this process's own id is stale.
  const hasExited = host === hostname() && (pid === process.pid || !isProcessRunning(pid));
  return hasExited ? undefined : `process ${pid} on ${host}`;
}

/** Reads the lock file. Returns undefined if a full disk or a power failure left it unreadable. */
function readOwner(path: string): { readonly process: number; readonly host: string } | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}
