/** A command that cannot work gets an error that names the cause, and a run that ends leaves nothing behind. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readProcFile } from '../../../../base/platform/proc.ts';
import {
  CONNECT_SOURCE,
  expectCommandError,
  runCommandProject,
  writeCommandProject,
} from '../../../../dev/testing/across-tiers/bad-commands.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../../../../dev/testing/processes.ts';
import { writeTestFiles } from '../../../../dev/testing/projects.ts';
import { checkSandboxSupport } from '../../real/sandbox-problem.ts';

const isLinux = process.platform === 'linux';
const hasNamespaces = (await checkSandboxSupport()) === undefined;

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

test.runIf(isLinux).for([
  ['SIGKILL', []],
  ['SIGINT', []],
  ['SIGKILL', ['--kernel-network']],
])('%s during a stall leaves no process %j', async ([signal, flags], { skip }) => {
  skip(flags.length > 0 && !hasNamespaces);
  // The child has a session of its own, as those of PostgreSQL do.
  const program = `${CONNECT_SOURCE} socket.on('connect', () => console.log('connected'));
    require('node:child_process').spawn('sleep', ['601'], { detached: true });`;
  const cwd = writeCommandProject({}, program);
  const scenario = { warmup: '1s', duration: '5m', faults: [{ fault: 'stall', node: 'client' }] };
  writeTestFiles(cwd, { 'stall.yaml': JSON.stringify(scenario) });
  const running = runCommandProject(cwd, './stall.yaml', ...flags);
  const isChildStopped = async () => {
    const child = (await listDescendantProcesses(running.pid)).find(({ command }) => command === 'sleep 601');
    return child !== undefined && readProcFile(`${child.pid}/status`).includes('T (stopped)');
  };
  await expect.poll(isChildStopped, { interval: 250 }).toBe(true);
  const processes = await listDescendantProcesses(running.pid);
  running.kill(signal);
  await running;
  // A namespace ends with its last process.
  expect(await findSurvivingProcesses(processes, 60_000)).toEqual([]);
});
