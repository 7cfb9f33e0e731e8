/**
 * Runs the user's commands that only write, read or observe. Their processes end with flatline, even if
 * flatline is killed.
 */
import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { OrphanProcessReaper } from '../../../run/cluster/live/reaper.ts';
import {
  getProcessGroupId,
  killProcessGroup,
  type ShellCommandResult,
  startInShell,
  waitForCommandResult,
} from './shell.ts';

export class ShellCommandRunner {
  readonly #reaper: OrphanProcessReaper;
  readonly #running = new Map<ChildProcess, Promise<void>>();

  constructor(reaper: OrphanProcessReaper) {
    this.#reaper = reaper;
  }

  /** Runs a command to completion. Aborting `stop` kills the command and its children. */
  async run(command: string, stop: AbortSignal): Promise<ShellCommandResult> {
    const child = this.#start(command, 'ignore', stop);
    return waitForCommandResult(child);
  }

  /** Starts a long-running command, and passes each line of its output to `onLine`. */
  open(
    command: string,
    stop: AbortSignal,
    onLine: (line: string, from: 'stdout' | 'stderr') => void,
  ): ChildProcess {
    const child = this.#start(command, 'pipe', stop);
    for (const from of ['stdout', 'stderr'] as const)
      createInterface(child[from]!).on('line', (line) => onLine(line, from));
    child.stdin!.on('error', () => undefined);
    return child;
  }

  #start(command: string, input: 'ignore' | 'pipe', stop: AbortSignal): ChildProcess {
    const child = startInShell(command, [input, 'pipe', 'pipe']);
    const group = getProcessGroupId(child);
    if (group === undefined) return child;
    const kill = (): void => killProcessGroup(child);
    if (stop.aborted) kill();
    else stop.addEventListener('abort', kill, { once: true });
    this.#reaper.watch(group);
    const ended = new Promise<void>((resolve) =>
      child.once('exit', () => {
        stop.removeEventListener('abort', kill);
        kill();
        this.#reaper.forget(group);
        this.#running.delete(child);
        resolve();
      }),
    );
    this.#running.set(child, ended);
    return child;
  }

  async close(): Promise<void> {
    const running = [...this.#running];
    for (const [child] of running) killProcessGroup(child);
    await Promise.all(running.map(([, ended]) => ended));
  }
}
