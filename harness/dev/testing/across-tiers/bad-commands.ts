/** Runs a client that is a command against a server that only listens. */
import { expect } from 'vitest';
import { flatline, spawnFlatline } from '../cli.ts';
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
  spawnFlatline(['run', ...args, '--system', './system.mjs'], { cwd });

export async function expectCommandError(client: object, program: string, cause: string): Promise<void> {
  const { exitCode, stderr } = await flatline(['run', 'only-sends', '--system', './system.mjs'], {
    cwd: writeCommandProject(client, program),
  });
  expect(stderr.replace(/\s+/g, ' ')).toContain(cause);
  expect(exitCode).toBe(64);
}
