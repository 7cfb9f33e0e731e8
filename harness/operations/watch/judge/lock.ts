/** Allows only one `flatline watch` process per directory, because two would write to the same files. */
import { existsSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import type { Ms } from '../../../base/model/cluster.ts';
import {
  checkLiveness,
  describeOwnProcess,
  keepsDirectory,
  MAX_OWNER_IDLE_MS,
} from '../../../base/platform/liveness.ts';
import { acquireProcessLock, removeProcessLock } from '../../../base/platform/process-lock.ts';
import { asDiskFullError, FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { ensureFolder, fileSizeBytes } from '../../../base/util/files.ts';

/** The file that names the watch that owns a directory. */
export const WATCH_LOCK_FILE = 'watch.lock';
const PROCESS_LOCK_FILE = 'watch.running';
/** A running watch touches its lock file at least this often, for readers on other machines. */
export const LOCK_RENEWAL_INTERVAL_MS: Ms = MAX_OWNER_IDLE_MS / 3;

interface WatchOwner {
  readonly process: number;
  readonly host: string;
  readonly startTime?: string | undefined;
  /** Unless this is true, any `PROCESS_LOCK_FILE` was left by an earlier watch. */
  readonly hasProcessLock?: boolean;
}

export class WatchFolderLock {
  readonly #path: string;
  readonly #processLockPath: string;
  readonly #owner: WatchOwner;

  /**
   * Creates the directory and takes the lock.
   * @param now in ms since 1970
   * @throws if another watch is recording to the directory
   */
  constructor(folder: string, now: number) {
    runWrite(folder, () => ensureFolder(folder));
    this.#path = join(folder, WATCH_LOCK_FILE);
    this.#processLockPath = join(folder, PROCESS_LOCK_FILE);
    const rival = readOwner(this.#path);
    if (rival && this.#isKeptBy(rival, now)) throw folderTakenError(this.#path, rival);
    const outcome = acquireProcessLock(this.#processLockPath);
    if (outcome === 'busy') throw folderTakenError(this.#path, readOwner(this.#path));
    const { pid, host, startTime } = describeOwnProcess();
    this.#owner = { process: pid, host, startTime, hasProcessLock: outcome === 'acquired' };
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
    removeProcessLock(this.#processLockPath);
  }

  #isKeptBy({ process: pid, host, startTime, hasProcessLock }: WatchOwner, now: number): boolean {
    // A restarted container reuses process IDs, so an owner with this process's own ID has exited.
    if (!hasProcessLock && host === hostname() && pid === process.pid) return false;
    const liveness = checkLiveness(hasProcessLock ? this.#processLockPath : undefined, {
      pid,
      host,
      startTime,
    });
    const renewedAt = statSync(this.#path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    return keepsDirectory(liveness, Math.abs(now - renewedAt));
  }

  #write(): void {
    const owner = JSON.stringify(this.#owner);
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

function folderTakenError(path: string, owner: WatchOwner | undefined): FlatlineError {
  const detail = owner ? `: process ${owner.process} on ${owner.host}` : '';
  return new FlatlineError('file-exists', `another watch is already recording to this directory${detail}`, {
    where: path,
    fix: 'stop the other watch, or choose another directory with --out',
  });
}

/** Reads the lock file. Returns undefined if a full disk or a power failure left it unreadable. */
function readOwner(path: string): WatchOwner | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}
