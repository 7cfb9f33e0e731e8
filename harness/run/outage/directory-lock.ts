/**
 * Prevents two measurements from writing to the same directory at once. A lock left by a killed process is
 * ignored.
 */
import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../base/model.ts';
import { readProcFile } from '../../base/platform/proc.ts';
import { isProcessRunning } from '../../base/platform/signals.ts';
import { FlatlineError, writeFailedError } from '../../base/util/errors.ts';
import { writeFilesAtomically } from '../../base/util/files.ts';
import { WRITES_JOURNAL_FILE } from '../../trace/outage/format.ts';

interface LockOwner {
  readonly pid: number;
  readonly host: string;
  /**
   * The start time of the process, on Linux only. It distinguishes the owner from a later process with the
   * same pid.
   */
  readonly startTime?: string | undefined;
}

const LOCK_NAME = /^outage-[\w-]+\.lock$/;
/**
 * How long a directory may stay unchanged before its lock counts as abandoned. A running measurement records
 * its writes continuously. The limit applies only if the owner's start time cannot be checked, for example on
 * another host.
 */
const MAX_IDLE_MS: Ms = 30_000;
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
  const self: LockOwner = { pid: process.pid, host: hostname(), startTime: readStartTime(process.pid) };
  try {
    writeFilesAtomically(folder, { [name]: JSON.stringify(self) });
  } catch (error) {
    // The error names the directory, because the name of the lock file means nothing to the user.
    const fix = 'choose a writable directory with --out';
    const { cause } = error as FlatlineError;
    if (FILE_IN_PATH_CODES.includes((cause as NodeJS.ErrnoException).code ?? '')) {
      const message = `${existsSync(folder) ? 'this path' : 'part of this path'} is a file, not a directory`;
      throw new FlatlineError('write-failed', message, { where: `flag --out ${folder}`, fix, cause });
    }
    throw writeFailedError('cannot write to the directory', cause, folder, fix);
  }
  const release = (): void => rmSync(join(folder, name), { force: true });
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
function collectLiveLocks(folder: string, now: number): { name: string; owner: LockOwner }[] {
  const names = readdirSync(folder).filter((name) => LOCK_NAME.test(name));
  return names.sort().flatMap((name) => {
    const path = join(folder, name);
    const owner = readOwner(path);
    const lastChange = Math.max(modifiedAt(path), modifiedAt(join(folder, WRITES_JOURNAL_FILE)));
    if (owner && isAlive(owner, now - lastChange)) return [{ name, owner }];
    rmSync(path, { force: true });
    return [];
  });
}

function isAlive({ pid, host, startTime }: LockOwner, idleTime: Ms): boolean {
  if (host !== hostname()) return idleTime < MAX_IDLE_MS;
  if (startTime !== undefined) return readStartTime(pid) === startTime;
  return isProcessRunning(pid) && idleTime < MAX_IDLE_MS;
}

function modifiedAt(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/**
 * Reads a lock file. Returns undefined if the lock has just been released, or if a power failure left the
 * file empty.
 */
function readOwner(path: string): LockOwner | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

/**
 * Returns the start time of a process from /proc. Returns undefined if there is no /proc, or if the process
 * has exited or is a zombie.
 */
function readStartTime(pid: number): string | undefined {
  const stat = readProcFile(`${pid}/stat`);
  // The state and the start time are fields 3 and 22 in proc(5). The command name before them can contain
  // spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields[0] === 'Z' ? undefined : fields[19];
}
