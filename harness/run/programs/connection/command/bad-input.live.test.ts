/** A command that cannot work gets an error that names the cause, and a run that ends leaves nothing behind. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  expectCommandError,
  expectNoSurvivorOfStall,
  runCommandProject,
  writeCommandProject,
} from '../../../../dev/testing/across-tiers/bad-commands.ts';
import { findSurvivingProcesses } from '../../../../dev/testing/processes.ts';

const isLinux = process.platform === 'linux';

test.each([
  ['is missing', { command: ['./nothing'] }, '', 'the program "./nothing" was not found'],
  ['fails to build', { build: 'echo line 3: oops; exit 2' }, '', 'ended with exit code 2: line 3: oops'],
])('a command that %s', (_, client, program, cause) => expectCommandError(client, program, cause));

test.runIf(isLinux)('a command that forks into the background is killed', async () => {
  const cwd = writeCommandProject({ command: "setsid sh -c 'echo $$ > pid; exec sleep 600' & sleep 0.2" });
  const { exitCode, stderr } = await runCommandProject(cwd, 'idle');
  expect(stderr.replace(/\s+/g, ' ')).toContain('forks into the background');
  expect(exitCode).toBe(64);
  const daemon = { pid: Number(readFileSync(join(cwd, 'pid'), 'utf8')), command: 'sleep' };
  expect(await findSurvivingProcesses([daemon], 60_000)).toEqual([]);
});

test.runIf(isLinux)('SIGKILL during a stall leaves no process', () => expectNoSurvivorOfStall('SIGKILL'));
