/** A command that cannot work gets an error that names the cause, and a run that ends leaves nothing behind. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readProcFile } from '../../../../base/platform/proc.ts';
import { spawnFlatline } from '../../../../dev/testing/cli.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../../../../dev/testing/processes.ts';
import { createTestFolder, writeTestFiles } from '../../../../dev/testing/projects.ts';
import { checkSandboxSupport } from '../../real/sandbox-problem.ts';

const isLinux = process.platform === 'linux';
const hasNamespaces = (await checkSandboxSupport()) === undefined;
const NODE = JSON.stringify(process.execPath);
const CONNECT = "const socket = require('node:net').connect(process.argv[3], process.argv[2]);";

function writeProject(client, program = '') {
  const cwd = createTestFolder();
  const definition = { command: `${NODE} client.cjs {host} {port}`, ...client };
  writeTestFiles(cwd, {
    'client.cjs': program,
    'system.mjs': `import { createServer } from 'node:net';
      export const settings = { interval: 500, timeout: 1000 };
      export const watchers = ['client'];
      export const server = ({ host, port }) =>
        createServer((socket) => socket.on('error', () => {}).resume()).listen(port, host);
      export const client = { ...${JSON.stringify(definition)}, up: /^connected/, down: /^lost/ };`,
  });
  return cwd;
}

const run = (cwd, ...args) => spawnFlatline(['run', ...args, '--system', './system.mjs'], { cwd });

test.each([
  ['is missing', { command: ['./nothing'] }, '', 'the program "./nothing" was not found'],
  ['fails to build', { build: 'echo line 3: oops; exit 2' }, '', 'ended with exit code 2: line 3: oops'],
  ['buffers its output', {}, CONNECT, 'has connected but printed nothing, so it probably buffers'],
  [
    'ignores its input',
    { send: 'stdin' },
    `${CONNECT} socket.on('connect', () => console.log('connected'));`,
    'does not forward its standard input',
  ],
  [
    'sends its own traffic instead',
    { send: 'stdin' },
    `${CONNECT} socket.on('connect', () => console.log('connected'));
     setInterval(() => socket.write('x'.repeat(500)), 50);`,
    'its traffic did not change',
  ],
])('a command that %s', async (_, client, program, cause) => {
  const { exitCode, stderr } = await run(writeProject(client, program), 'only-sends');
  expect(stderr.replace(/\s+/g, ' ')).toContain(cause);
  expect(exitCode).toBe(64);
});

test.runIf(isLinux)('a command that forks into the background is killed', async () => {
  const cwd = writeProject({ command: "setsid sh -c 'echo $$ > pid; exec sleep 600' & sleep 0.2" });
  const { exitCode, stderr } = await run(cwd, 'idle');
  expect(stderr.replace(/\s+/g, ' ')).toContain('forks into the background');
  expect(exitCode).toBe(64);
  const daemon = { pid: Number(readFileSync(join(cwd, 'pid'), 'utf8')), command: 'sleep' };
  expect(await findSurvivingProcesses([daemon], 60_000)).toEqual([]);
});

test.runIf(isLinux).for([
  ['SIGKILL', []],
  ['SIGINT', []],
  ['SIGKILL', ['--kernel-network']],
  ['SIGINT', ['--kernel-network']],
])('%s during a stall leaves no process %j', async ([signal, flags], { skip }) => {
  skip(flags.length > 0 && !hasNamespaces);
  // The child has a session of its own, as those of PostgreSQL do.
  const program = `${CONNECT} socket.on('connect', () => console.log('connected'));
    require('node:child_process').spawn('sleep', ['601'], { detached: true });`;
  const cwd = writeProject({}, program);
  const scenario = { warmup: '1s', duration: '5m', faults: [{ fault: 'stall', node: 'client' }] };
  writeTestFiles(cwd, { 'stall.yaml': JSON.stringify(scenario) });
  const running = run(cwd, './stall.yaml', ...flags);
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
