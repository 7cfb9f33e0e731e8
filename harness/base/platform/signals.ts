/** Signals processes and process groups. Windows has neither: it can only kill a process, or a tree of them. */
import { join } from 'node:path';
import { isWindows } from './operating-system.ts';

/** Far longer than `taskkill` needs on a busy machine. A judgement call. */
const MAX_TASKKILL_TIME_MS = 10_000;

export const PAUSE_SIGNAL = 'SIGSTOP';
export const RESUME_SIGNAL = 'SIGCONT';
export type PauseOrResumeSignal = typeof PAUSE_SIGNAL | typeof RESUME_SIGNAL;

/**
 * The spawn options of a child that `signalProcessGroup` ends, and that may be a shell. On Windows, a detached
 * shell would write to a console of its own.
 */
export const GROUP_LEADER_OPTIONS = { detached: !isWindows(), windowsHide: true } as const;

/** The spawn options of a child that Ctrl-C does not reach, and that can outlive this process. */
export const INDEPENDENT_CHILD_OPTIONS = { detached: true } as const;

/** Returns whether processes can be paused, and be asked to shut down. On Windows, SIGTERM kills at once. */
export function hasSignals(): boolean {
  return !isWindows();
}

/** Returns whether a process with this ID exists on this machine. */
export function isProcessRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Sends a signal to one process. Does nothing if the process has exited. */
export function signalProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/**
 * Sends a signal to the process group that `leader` leads. Does nothing if the group has exited. On Windows,
 * SIGTERM and SIGKILL kill the leader and its descendants, and SIGCONT does nothing, because nothing is paused.
 */
export function signalProcessGroup(leader: number, signal: NodeJS.Signals): void {
  try {
    if (!isWindows()) process.kill(-leader, signal);
    else if (signal === 'SIGKILL' || signal === 'SIGTERM') killWindowsProcessTree(leader);
    else if (signal !== 'SIGCONT') throw new Error(`Windows has no ${signal}`);
  } catch (error) {
    // macOS answers EPERM if only zombies are left.
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ESRCH' && code !== 'EPERM') throw error;
  }
}

/**
 * Signals the group of a Node.js process. On Windows, its children end with it, so it is killed without the
 * delay of `taskkill`. What a shell among those children has started survives.
 */
export function signalNodeProcessGroup(leader: number, signal: NodeJS.Signals): void {
  if (isWindows() && signal === 'SIGKILL') signalProcess(leader, signal);
  else signalProcessGroup(leader, signal);
}

/**
 * Sends a signal to this process, or to its whole group as a terminal would. Windows would kill the process
 * instead, so there the listeners are called directly.
 */
export function raiseSignal(signal: NodeJS.Signals, target: 'process' | 'group' = 'process'): void {
  if (!isWindows()) process.kill(target === 'group' ? 0 : process.pid, signal);
  else if (signal !== 'SIGTSTP' && !process.emit(signal, signal)) process.kill(process.pid, 'SIGKILL');
}

function killWindowsProcessTree(root: number): void {
  if (!isProcessRunning(root)) return;
  // A bare name would be looked up in the working directory first.
  const taskkill = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'taskkill.exe');
  // Loaded only here, because every command loads this file when it starts, as do simulated programs.
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  spawnSync(taskkill, ['/pid', String(root), '/t', '/f'], {
    stdio: 'ignore',
    windowsHide: true,
    timeout: MAX_TASKKILL_TIME_MS,
  });
  // The root must end even if `taskkill` is missing or has failed.
  process.kill(root, 'SIGKILL');
}

/** Returns source code that kills its own process group, for a thread that imports nothing. */
export function getKillOwnGroupSource(): string {
  return `process.kill(${isWindows() ? '' : '-'}process.pid, 'SIGKILL');`;
}
