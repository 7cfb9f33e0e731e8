/** Keeps two measurements from writing to one directory at once. The lock of a process that was killed does not block. */
import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { writeFiles } from '../../base/util/files.ts';
import { isRunning } from '../../base/util/host.ts';
import { WRITES_JOURNAL } from '../../trace/outage/format.ts';

interface LockOwner {
  readonly pid: number;
  readonly host: string;
  /** On Linux: tells the owner from a later process with the same pid. */
  readonly startTime?: string | undefined;
}

const LOCK_NAME = /^outage-[\w-]+\.lock$/;
/** A measurement journals its writes all the time, so a directory that has not changed for this long is abandoned. */
const MAX_IDLE_TIME: Ms = 30_000;
/** How long a contender waits for another one that started at the same moment to withdraw. */
const WITHDRAWAL_TIME: Ms = 500;
const POLL_INTERVAL: Ms = 20;

/**
 * Each contender creates a lock file of its own and then looks for others, so two can never both miss each other, and removing a stale lock
 * cannot remove a live one. If two see each other, the one whose file name sorts later withdraws.
 * @param now in ms since 1970
 * @returns a function that releases the lock
 */
export async function lockDirectory(folder: string, now: number): Promise<() => void> {
  const name = `outage-${randomUUID()}.lock`;
  const self: LockOwner = { pid: process.pid, host: hostname(), startTime: startTimeOf(process.pid) };
  writeFiles(folder, { [name]: JSON.stringify(self) });
  const release = (): void => rmSync(join(folder, name), { force: true });
  for (let waited = 0; ; waited += POLL_INTERVAL) {
    const [rival] = liveLocks(folder, now).filter((lock) => lock.name !== name);
    if (!rival) return release;
    if (rival.name < name || waited >= WITHDRAWAL_TIME) {
      release();
      const { pid, host } = rival.owner;
      const message = `another measurement is writing to this directory: process ${pid} on ${host}`;
      throw new FlatlineError('file-exists', message, {
        where: `flag --out ${folder}`,
        fix: 'choose another directory, or omit --out to create a new one',
      });
    }
    await sleep(POLL_INTERVAL);
  }
}

/** Sorted by name. Removes stale locks. */
function liveLocks(folder: string, now: number): { name: string; owner: LockOwner }[] {
  const names = readdirSync(folder).filter((name) => LOCK_NAME.test(name));
  return names.sort().flatMap((name) => {
    const path = join(folder, name);
    const owner = readOwner(path);
    const lastChange = Math.max(modifiedAt(path), modifiedAt(join(folder, WRITES_JOURNAL)));
    if (owner && isAlive(owner, now - lastChange)) return [{ name, owner }];
    rmSync(path, { force: true });
    return [];
  });
}

function isAlive({ pid, host, startTime }: LockOwner, idleTime: Ms): boolean {
  if (host !== hostname()) return idleTime < MAX_IDLE_TIME;
  if (startTime !== undefined) return startTimeOf(pid) === startTime;
  return isRunning(pid) && idleTime < MAX_IDLE_TIME;
}

function modifiedAt(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/** Undefined if the lock was just released, or a power failure has left it empty. */
function readOwner(path: string): LockOwner | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

/** Undefined without /proc, and for a process that has exited, including a zombie. */
function startTimeOf(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // fields 3 (state) and 22 (starttime) of proc(5); the command name before them can contain spaces
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' ? undefined : fields[19];
  } catch {
    return undefined;
  }
}
