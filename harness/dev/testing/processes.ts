/** Test helpers that find the processes that a run started, and check that they exit. */
import { readFileSync } from 'node:fs';
import { execa } from 'execa';

/** Returns the current children, grandchildren and further descendants of a process. */
export async function listDescendantProcesses(pid: number): Promise<{ pid: number; command: string }[]> {
  const { stdout } = await execa('ps', ['-A', '-o', 'pid=,ppid=,args=']);
  const processes = stdout.split('\n').map((line) => {
    const [, id, parent, command] = /^\s*(\d+)\s+(\d+)\s+(.*)$/.exec(line) ?? [];
    return { pid: Number(id), parent: Number(parent), command: command ?? '' };
  });
  const descendantProcesses: { pid: number; command: string }[] = [];
  const collectChildren = (parent: number): void => {
    for (const child of processes.filter((candidate) => candidate.parent === parent)) {
      descendantProcesses.push({ pid: child.pid, command: child.command });
      collectChildren(child.pid);
    }
  };
  collectChildren(pid);
  return descendantProcesses.filter(({ command }) => !command.startsWith('ps '));
}

/** Waits up to `timeoutMs` for the processes to exit, and returns the commands of those still running. */
export async function findSurvivingProcesses(
  processes: readonly { pid: number; command: string }[],
  timeoutMs = 5000,
): Promise<string[]> {
  const until = Date.now() + timeoutMs;
  for (;;) {
    const left = processes.filter(({ pid }) => isAlive(pid));
    if (left.length === 0 || Date.now() > until) return left.map(({ command }) => command);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/**
 * Returns whether a process is running. Zombies count as dead, because in many containers PID 1 never reaps
 * orphans.
 */
function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform !== 'linux' || !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}

export const countMatchingProcesses = (children: readonly { command: string }[], part: string): number =>
  children.filter(({ command }) => command.includes(part)).length;
