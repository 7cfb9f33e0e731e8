/** Commands of the user that only write, read or look. Whatever is left of them ends with flatline, even if flatline is killed. */
import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Reaper } from '../cluster/live/reaper.ts';
import { type CommandEnd, endOf, groupOf, killAll, startInShell } from './shell.ts';

export class Commands {
  readonly #reaper: Reaper;
  readonly #running = new Map<ChildProcess, Promise<void>>();

  constructor(reaper: Reaper) {
    this.#reaper = reaper;
  }

  /** Ends with its children when `stop` is aborted. */
  async run(command: string, stop: AbortSignal): Promise<CommandEnd> {
    const child = this.#start(command, 'ignore', stop);
    return endOf(child);
  }

  /** A command that stays open. */
  open(
    command: string,
    stop: AbortSignal,
    heard: (line: string, from: 'stdout' | 'stderr') => void,
  ): ChildProcess {
    const child = this.#start(command, 'pipe', stop);
    for (const from of ['stdout', 'stderr'] as const)
      createInterface(child[from]!).on('line', (line) => heard(line, from));
    child.stdin!.on('error', () => undefined);
    return child;
  }

  #start(command: string, input: 'ignore' | 'pipe', stop: AbortSignal): ChildProcess {
    const child = startInShell(command, [input, 'pipe', 'pipe']);
    const group = groupOf(child);
    if (group === undefined) return child;
    const end = (): void => killAll(child);
    if (stop.aborted) end();
    else stop.addEventListener('abort', end, { once: true });
    this.#reaper.watch(group);
    const ended = new Promise<void>((resolve) =>
      child.once('exit', () => {
        stop.removeEventListener('abort', end);
        end();
        this.#reaper.forget(group);
        this.#running.delete(child);
        resolve();
      }),
    );
    this.#running.set(child, ended);
    return child;
  }

  async close(): Promise<void> {
    const all = [...this.#running];
    for (const [child] of all) killAll(child);
    await Promise.all(all.map(([, ended]) => ended));
  }
}
