/** Starts flatline in a real terminal, which the `script` program provides. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { onTestFinished, test } from 'vitest';
import { listDescendantProcesses } from '../processes.ts';

export const inTerminal: ReturnType<typeof test.skipIf> = test.skipIf(
  process.platform !== 'linux' || !existsSync('/usr/bin/script'),
);

/**
 * Starts `flatline …` in a terminal of 80 × 24.
 * @param launch wraps the command in the shell code that starts it
 */
export function onScreen(
  args: string,
  cwd: string,
  env = {},
  launch = (flatline: string) => `exec ${flatline}`,
) {
  const bin = fileURLToPath(new URL('../../../app/cli/bin.ts', import.meta.url));
  const flatline = `${process.execPath} --conditions=flatline-source ${bin} ${args}`;
  const command = `stty cols 80 rows 24; ${launch(flatline)}`;
  const run = execa('script', ['-qec', command, '/dev/null'], {
    cwd,
    reject: false,
    timeout: 240_000,
    killSignal: 'SIGKILL',
    stdin: 'pipe',
    // Do not buffer the output, so that a test can stall the terminal by not reading.
    buffer: false,
    env: { TERM: 'xterm', CI: undefined, NO_COLOR: '1', ...env },
  });
  onTestFinished(async () => {
    for (const { pid } of await listDescendantProcesses(run.pid!)) process.kill(pid, 'SIGKILL');
  });
  let text = '';
  run.stdout.on('data', (chunk: Buffer) => {
    text += String(chunk);
  });
  return { run, text: () => text, press: (keys: string) => run.stdin.write(keys) };
}
export const LEAVE = '\x1b[?1049l';
