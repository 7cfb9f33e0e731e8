/** Finds and signals the descendants that have left a process group: through /proc on Linux, and `ps` on macOS. */
import { spawnSync } from 'node:child_process';
import { isWindows } from './operating-system.ts';
import { hasProcFiles, listDescendants, readProcessStatus } from './proc.ts';

/** Far longer than `ps` needs on a busy machine. A judgement call. */
const MAX_PS_TIME_MS = 10_000;
const PS_ROW = /^ *(\d+) +(\d+) +(\d+) +(.+)$/gm;

export interface ProcessIdentity {
  readonly pid: number;
  /** The start time, in a unit of the operating system. It tells apart processes that had the same ID. */
  readonly startedAt: number;
}

interface ListedProcess extends ProcessIdentity {
  readonly parent: number;
  readonly group: number;
}

/**
 * Returns the descendants that a signal to the leader's group would miss, as it misses those of PostgreSQL.
 * Windows has none, because it kills whole trees.
 */
export function listDescendantsOutsideGroup(leader: number): ProcessIdentity[] {
  const descendants = hasProcFiles()
    ? listDescendants(leader).flatMap((pid) => readProcessStatus(pid) ?? [])
    : selectDescendants(leader, listProcessesWithPs());
  return descendants.filter(({ group }) => group !== leader);
}

/** Does nothing to a process that has exited, even if another one has its ID now. */
export function signalProcesses(processes: readonly ProcessIdentity[], signal: NodeJS.Signals): void {
  if (processes.length === 0) return;
  const listed = hasProcFiles() ? undefined : listProcessesWithPs();
  for (const { pid, startedAt } of processes) {
    const current = listed ? listed.find((other) => other.pid === pid) : readProcessStatus(pid);
    try {
      if (current?.startedAt === startedAt) process.kill(pid, signal);
    } catch {
      // The process has just exited, or belongs to another user.
    }
  }
}

function selectDescendants(ancestor: number, all: readonly ListedProcess[]): ListedProcess[] {
  return all
    .filter(({ parent }) => parent === ancestor)
    .flatMap((child) => [child, ...selectDescendants(child.pid, all)]);
}

/** Returns an empty list if the host has no `ps`. */
function listProcessesWithPs(): ListedProcess[] {
  if (isWindows()) return [];
  const columns = ['pid=', 'ppid=', 'pgid=', 'lstart='].flatMap((column) => ['-o', column]);
  const { stdout } = spawnSync('/bin/ps', ['-A', ...columns], {
    encoding: 'utf8',
    env: { LC_ALL: 'C' },
    timeout: MAX_PS_TIME_MS,
  });
  return [...(stdout ?? '').matchAll(PS_ROW)].map(([, pid, parent, group, start]) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    startedAt: Date.parse(start!),
  }));
}
