/** One watch for each folder: two would write into the same files. */
import { existsSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import type { Ms } from '../../base/model.ts';
import { diskFull, FlatlineError, messageOf } from '../../base/util/errors.ts';
import { makeFolder, sizeOf } from '../../base/util/files.ts';
import { isRunning } from '../../base/util/host.ts';

export const LOCK_FILE = 'watch.lock';
/** A watch says at least this often that it is still there. */
export const RENEW_EVERY: Ms = 10_000;
/** Otherwise, it has ended or hangs. */
export const FRESH: Ms = 3 * RENEW_EVERY;

export class FolderLock {
  readonly #path: string;

  /** Makes the folder, and throws if another watch records into it. @param now in ms since 1970 */
  constructor(folder: string, now: number) {
    orExplain(folder, () => makeFolder(folder));
    this.#path = join(folder, LOCK_FILE);
    const owner = ownerOf(this.#path, now);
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
    // the disk was full
    if (sizeOf(this.#path) === 0) this.#write();
    utimesSync(this.#path, now / 1000, now / 1000);
  }

  release(): void {
    rmSync(this.#path, { force: true });
  }

  #write(): void {
    const owner = JSON.stringify({ process: process.pid, host: hostname() });
    orExplain(dirname(this.#path), () => writeFileSync(this.#path, owner));
  }
}

function orExplain(folder: string, work: () => void): void {
  try {
    work();
  } catch (error) {
    // a watch goes on without recording
    if (diskFull(error)) return;
    throw new FlatlineError('write-failed', `cannot record: ${messageOf(error)}`, {
      where: folder,
      fix: 'choose a writable directory with --out',
      cause: error,
    });
  }
}

/** Undefined if nobody has the folder: a watch that was killed leaves its file. */
function ownerOf(path: string, now: number): string | undefined {
  const age = now - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Number.NEGATIVE_INFINITY);
  if (Math.abs(age) > FRESH) return undefined;
  const owner = readOwner(path);
  if (!owner) return undefined;
  const { process: id, host } = owner;
  // in a container that has started again, all processes have the numbers that they had before
  const isOver = host === hostname() && (id === process.pid || !isRunning(id));
  return isOver ? undefined : `process ${id} on ${host}`;
}

/** Undefined if a full disk or a power failure has left none. */
function readOwner(path: string): { readonly process: number; readonly host: string } | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}
