/**
 * Runs the commands that change the cluster (`--before`, `--break` and `--heal`) in a process that outlives
 * flatline.
 */
import { fork } from 'node:child_process';
import { INDEPENDENT_CHILD_OPTIONS } from '../../../base/platform/signals.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';
import type { ChangeCommandResult, ChangeProcessRequest } from './changes-process.ts';
import { extractFailureReason, type ShellCommandResult } from './shell.ts';

/** A handle on the helper process that runs the commands that break and heal the cluster. */
export interface ClusterChangeRunner {
  /**
   * Runs a command, and resolves when it has ended. The command cannot be cancelled, because running half of
   * `pause; sleep 20; unpause` would be worse than running all of it.
   */
  make(command: string): Promise<ShellCommandResult>;
  /**
   * Sets the command that heals the cluster if flatline is killed. Pass undefined when no healing is needed.
   */
  healWith(command: string | undefined): void;
  close(): Promise<void>;
}

/** Creates the error for a command that did not exit 0. */
export function changeFailedError(flag: 'before' | 'break' | 'heal', end: ShellCommandResult): FlatlineError {
  const consequence = flag === 'heal' ? ', so the fault may still be in place' : '';
  const message = `the --${flag} command failed${consequence}: ${extractFailureReason(end)}`;
  return new FlatlineError('command-failed', message, {
    where: `flag --${flag}`,
    fix: `run the command by hand: it must exit 0, but exited ${end.code}`,
  });
}

export async function startClusterChangeRunner(): Promise<ClusterChangeRunner> {
  const options = process.execArgv.filter((option) => !option.startsWith('--inspect'));
  const child = fork(childProcessScriptPath('changes-process', import.meta.url), {
    ...INDEPENDENT_CHILD_OPTIONS,
    execArgv: options,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const waiting = new Map<number, (end: ShellCommandResult) => void>();
  child.on('message', ({ id, end }: ChangeCommandResult) => {
    waiting.get(id)?.(end);
    waiting.delete(id);
  });
  const killed = ended.then(
    (): ShellCommandResult => ({ code: null, output: 'the process that runs the command was killed' }),
  );
  const send = (request: ChangeProcessRequest): void => void child.send(request, () => undefined);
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
