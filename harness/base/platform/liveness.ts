/** Decides whether the process that owns a run or a directory is still alive. */
import { hostname } from 'node:os';
import { readProcFile } from './proc.ts';
import { readProcessLockState } from './process-lock.ts';
import { isProcessRunning } from './signals.ts';

export type Liveness = 'alive' | 'dead' | 'unknown';

export interface OwnerProcess {
  readonly pid: number;
  /** The host name. Absent for the owner of a run, because runs do not record it. */
  readonly host?: string;
  /** The start time distinguishes the owner from a later process with the same ID. Only Linux has it. */
  readonly startTime?: string | undefined;
}

/**
 * How long an owner of unknown liveness keeps a directory without writing to it. Without a limit, a service
 * could never restart on another machine.
 */
export const MAX_OWNER_IDLE_MS = 30_000;

export function describeOwnProcess(): Required<OwnerProcess> {
  return { pid: process.pid, host: hostname(), startTime: readStartTime(process.pid) };
}

/** Decides from the owner's lock whether it is alive, or from its process ID if it never held a lock. */
export function checkLiveness(lockPath: string | undefined, owner: OwnerProcess | undefined): Liveness {
  switch (lockPath === undefined ? 'never-held' : readProcessLockState(lockPath)) {
    case 'held':
      return 'alive';
    case 'released':
      return 'dead';
    case 'unknown':
      return 'unknown';
    case 'never-held':
      return owner ? checkProcessId(owner) : 'unknown';
  }
}

/** @param idleMs the time since the owner last wrote to the directory */
export function keepsDirectory(liveness: Liveness, idleMs: number): boolean {
  return liveness === 'alive' || (liveness === 'unknown' && idleMs <= MAX_OWNER_IDLE_MS);
}

function checkProcessId({ pid, host = hostname(), startTime }: OwnerProcess): Liveness {
  if (host !== hostname()) return 'unknown';
  if (startTime !== undefined) return readStartTime(pid) === startTime ? 'alive' : 'dead';
  // The ID may belong to another process by now, and every container has a process 1.
  return isProcessRunning(pid) ? 'unknown' : 'dead';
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
