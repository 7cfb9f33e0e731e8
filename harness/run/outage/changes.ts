/** Runs the commands that change the cluster, in a process that outlives flatline. */
import { fork } from 'node:child_process';
import { entry } from '../../base/util/host.ts';
import type { ChangeEnd, ChangeOrder } from './changes-process.ts';
import type { CommandEnd } from './shell.ts';

export interface Changes {
  /** Resolves when the command has ended. Nothing stops it: half of `pause; sleep 20; unpause` would be worse than all of it. */
  make(command: string): Promise<CommandEnd>;
  /** From now on, the cluster is healed with this command if flatline is killed; undefined: it need not be. */
  healWith(command: string | undefined): void;
  close(): Promise<void>;
}

export async function startChanges(): Promise<Changes> {
  const options = process.execArgv.filter((option) => !option.startsWith('--inspect'));
  const child = fork(entry('changes-process', import.meta.url), {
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
  const send = (order: ChangeOrder): void => void child.send(order, () => undefined);
  let last = 0;
  return {
    make: (command) =>
      new Promise((resolve) => {
        waiting.set(++last, resolve);
        void killed.then(resolve);
        send({ make: command, id: last });
      }),
    healWith: (command) => send({ healWith: command ?? null }),
    async close() {
      send('end');
      await ended;
    },
  };
}
