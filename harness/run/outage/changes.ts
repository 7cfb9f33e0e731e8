/**
 * Runs the commands that change the cluster (`--before`, `--break` and `--heal`) in a process that outlives
 * flatline.
 */
import { fork } from 'node:child_process';
import { childProcessScriptPath } from '../../base/util/host.ts';
import type { ChangeEnd, ChangeOrder } from './changes-process.ts';
import type { CommandEnd } from './shell.ts';

/** A handle on the helper process that runs the commands that break and heal the cluster. */
export interface Changes {
  /**
   * Runs a command, and resolves when it has ended. The command cannot be cancelled, because running half of
   * `pause; sleep 20; unpause` would be worse than running all of it.
   */
  make(command: string): Promise<CommandEnd>;
  /**
   * Sets the command that heals the cluster if flatline is killed. Pass undefined when no healing is needed.
   */
  healWith(command: string | undefined): void;
  close(): Promise<void>;
}

export async function startChanges(): Promise<Changes> {
  const options = process.execArgv.filter((option) => !option.startsWith('--inspect'));
  const child = fork(childProcessScriptPath('changes-process', import.meta.url), {
    detached: true,
    execArgv: options,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const waiting = new Map<number, (end: CommandEnd) => void>();
  child.on('message', ({ id, end }: ChangeEnd) => {
    waiting.get(id)?.(end);
    waiting.delete(id);
  });
  const killed = ended.then(
    (): CommandEnd => ({ code: null, output: 'the process that runs the command was killed' }),
  );
  const send = (request: ChangeOrder): void => void child.send(request, () => undefined);
  let lastId = 0;
  return {
    make: (command) =>
      new Promise((resolve) => {
        waiting.set(++lastId, resolve);
        void killed.then(resolve);
        send({ make: command, id: lastId });
      }),
    healWith: (command) => send({ healWith: command ?? null }),
    async close() {
      send('end');
      await ended;
    },
  };
}
