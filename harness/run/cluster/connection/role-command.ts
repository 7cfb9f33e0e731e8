/** Starts the command of a role as a real program. */
import { spawn } from 'node:child_process';
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CommandLauncher, CommandSupervisor } from './command-supervisor.ts';

const STDOUT = 1;

export function createLiveLauncher({ command, folder }: CommandSupervisor): CommandLauncher {
  let isStopping = false;
  // The command gets the signal too, and this process must stay while the command shuts down.
  process.on('SIGTERM', () => {
    isStopping = true;
  });
  const [program = '', ...programArguments] = [command].flat();
  return {
    isStopping: () => isStopping,
    sleep,
    launch(readLine) {
      const child = spawn(program, programArguments, {
        cwd: folder,
        shell: typeof command === 'string',
        stdio: ['ignore', 'pipe', 'pipe'],
      });
      for (const input of [child.stdout, child.stderr])
        createInterface({ input }).on('line', (line) => writeSync(STDOUT, `${readLine(line)}\n`));
      return new Promise((resolve, reject) => {
        child.on('error', reject);
        child.on('close', (code, signal) => resolve({ code, signal }));
      });
    },
  };
}
