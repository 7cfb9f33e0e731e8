/** Runs a client that is a command against a server that only listens. */
import { expect } from 'vitest';
import { readProcFile } from '../../../base/platform/proc.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, spawnFlatline } from '../cli.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../processes.ts';
import { createTestFolder, writeTestFiles } from '../projects.ts';

const NODE = JSON.stringify(process.execPath);
export const CONNECT_SOURCE = "const socket = require('node:net').connect(process.argv[3], process.argv[2]);";

export function writeCommandProject(client: object, program = ''): string {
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

export const runCommandProject = (cwd: string, ...args: string[]) =>
  spawnFlatline(['run', ...args, '--system', './system.mjs', ...JSON_REPORTER_ONLY_FLAGS], { cwd });

export async function expectCommandError(client: object, program: string, cause: string): Promise<void> {
  const { exitCode, stderr } = await flatline(['run', 'only-sends', '--system', './system.mjs'], {
    cwd: writeCommandProject(client, program),
  });
  expect(stderr.replace(/\s+/g, ' ')).toContain(cause);
  expect(exitCode).toBe(64);
}

export async function expectNoSurvivorOfStall(signal: NodeJS.Signals, ...flags: string[]): Promise<void> {
  // The child has a session of its own, as those of PostgreSQL do.
  const program = `${CONNECT_SOURCE} socket.on('connect', () => console.log('connected'));
    require('node:child_process').spawn('sleep', ['601'], { detached: true });`;
  const cwd = writeCommandProject({}, program);
  const scenario = { warmup: '1s', duration: '5m', faults: [{ fault: 'stall', node: 'client' }] };
  writeTestFiles(cwd, { 'stall.yaml': JSON.stringify(scenario) });
  const running = runCommandProject(cwd, './stall.yaml', ...flags);
  const isChildStopped = async (): Promise<boolean> => {
    const child = (await listDescendantProcesses(running.pid!)).find(
      ({ command }) => command === 'sleep 601',
    );
    return child !== undefined && readProcFile(`${child.pid}/status`).includes('T (stopped)');
  };
  await expect.poll(isChildStopped, { interval: 250 }).toBe(true);
  const processes = await listDescendantProcesses(running.pid!);
  running.kill(signal);
  await running;
  // A namespace ends with its last process.
  expect(await findSurvivingProcesses(processes, 60_000)).toEqual([]);
}
