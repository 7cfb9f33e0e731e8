/**
 * A lock on a file that the kernel releases when its process ends. Unlike a process ID, it means the same in
 * every container, and unlike a timestamp, it outlasts a pause.
 *
 * Node.js offers file locks only through SQLite, so the file is a tiny database. A socket would be released
 * too, but its path is limited to about 100 bytes, and `fs.cp()` refuses a directory that contains one.
 *
 * The holder must not open the file in any other way: POSIX drops the lock when any descriptor of it closes.
 */
import { createHash } from 'node:crypto';
import { existsSync, rmSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { getOperatingSystem } from './operating-system.ts';
import { readProcFile } from './proc.ts';

/**
 * - `released`: the holder ran on this machine, and has ended or let go.
 * - `unknown`: the file is unreadable, or its holder ran on another machine, whose locks may not show here.
 * - `never-held`: the file is missing or empty, as on a file system without locks.
 */
type ProcessLockState = 'held' | 'released' | 'unknown' | 'never-held';

const SQLITE_BUSY = 5;
/** How long to wait for a lock, which a process that reads its state blocks briefly. A judgement call. */
const MAX_WAIT_MS = 500;

const heldLocks = new Map<string, DatabaseSync>();
let sqlite: typeof import('node:sqlite') | undefined;

/** Creates the file if needed, and locks it. */
export function acquireProcessLock(path: string): 'acquired' | 'busy' | 'unavailable' {
  let database: DatabaseSync | undefined;
  try {
    database = openDatabase(path, { readOnly: false });
    // The exclusive locking mode keeps the lock after the commit. It is set after BEGIN, because two
    // contenders would otherwise keep their read locks and block each other.
    database.exec(`
      PRAGMA busy_timeout = ${MAX_WAIT_MS};
      PRAGMA page_size = 512;
      PRAGMA journal_mode = MEMORY;
      PRAGMA synchronous = OFF;
      BEGIN EXCLUSIVE;
      PRAGMA locking_mode = EXCLUSIVE;
      CREATE TABLE IF NOT EXISTS holder (machine TEXT);
      DELETE FROM holder;
    `);
    for (const id of listMachineIds()) database.prepare('INSERT INTO holder VALUES (?)').run(id);
    database.exec('COMMIT');
    heldLocks.set(resolve(path), database);
    return 'acquired';
  } catch (error) {
    database?.close();
    return isBusyError(error) ? 'busy' : 'unavailable';
  }
}

/**
 * Releases the lock and keeps its file, as an exit would. Does nothing unless this process holds the lock.
 */
export function releaseProcessLock(path: string): void {
  heldLocks.get(resolve(path))?.close();
  heldLocks.delete(resolve(path));
}

/** Only for a lock that no other process waits for: that one would lock the deleted file. */
export function removeProcessLock(path: string): void {
  releaseProcessLock(path);
  try {
    rmSync(path, { force: true, recursive: true, maxRetries: 3 });
  } catch {
    // Windows cannot delete a file that another process has open. A released lock blocks nobody.
  }
}

/** Reads the state of a lock without writing anything, so the directory may be read-only. */
export function readProcessLockState(path: string): ProcessLockState {
  if (!existsSync(path)) return 'never-held';
  let database: DatabaseSync | undefined;
  try {
    database = openDatabase(path, { readOnly: true });
    const rows = database.prepare('SELECT machine FROM holder').all();
    const ownIds = listMachineIds();
    return rows.some(({ machine }) => ownIds.includes(String(machine))) ? 'released' : 'unknown';
  } catch (error) {
    if (isBusyError(error)) return 'held';
    return statSync(path, { throwIfNoEntry: false })?.size ? 'unknown' : 'never-held';
  } finally {
    database?.close();
  }
}

/**
 * Identifies this machine by its boot ID, which its containers share, and by its host name, which survives a
 * reboot. Both are hashed, because run directories get published.
 */
function listMachineIds(): string[] {
  return [readProcFile('sys/kernel/random/boot_id'), `${getOperatingSystem()} ${hostname()}`]
    .filter((id) => id !== '')
    .map((id) => createHash('sha256').update(id).digest('hex'));
}

function isBusyError(error: unknown): boolean {
  return (error as { errcode?: number }).errcode === SQLITE_BUSY;
}

function openDatabase(path: string, options: { readonly readOnly: boolean }): DatabaseSync {
  if (!sqlite) {
    sqlite = process.getBuiltinModule('node:sqlite');
    // This listener must run before those that delete temporary runs: Windows cannot delete an open file.
    if (sqlite) process.prependOnceListener('exit', releaseAllLocks);
  }
  return new sqlite.DatabaseSync(resolve(path), options);
}

function releaseAllLocks(): void {
  for (const path of heldLocks.keys()) releaseProcessLock(path);
}
