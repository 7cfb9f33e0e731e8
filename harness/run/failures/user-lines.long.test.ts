/** Errors and failures name a line of the user's own code. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { simulate } from '../../dev/testing/short-file-runs.ts';

function createProject(files) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, files);
  return cwd;
}

test.each(['node', 'browser'])('an error in an imported module has its line: %s', async (environment) => {
  const cwd = createProject({
    'src/config.mjs': '\nexport const url = globalThis.CONFIG.url;',
    'system.mjs': `import { url } from './src/config.mjs';
export const environment = '${environment}';
export const client = () => void new WebSocket(url);`,
  });
  const { exitCode, stderr } = await simulate(cwd, 'idle');
  expect(exitCode).toBe(64);
  expect(stderr).toContain('src/config.mjs:2:');
});

test.each([
  ['rxjs', 60],
  ['zone.js', 4],
])('a timer under %s has the line of its caller', async (name, depth) => {
  const cwd = createProject({
    [`node_modules/${name}/index.js`]: `exports.every = (period, run, depth) =>
  depth > 0 ? exports.every(period, run, depth - 1) : setInterval(() => run(), period);`,
    'system.mjs': `import { every } from '${name}/index.js';
export const settings = { interval: 25_000, timeout: 10_000 };
export function client({ host, port }) {
  const socket = new WebSocket('ws://' + host + ':' + port);
  every(25_000, () => socket.send('ping'), ${depth});
}`,
  });
  expect((await simulate(cwd, 'silent')).exitCode).toBe(1);
  const [{ location }] = readLatestResult(cwd).failures;
  expect(location).toMatchObject({ file: 'system.mjs', line: 5 });
});

test('a rejected connection quotes its close code and reason', async () => {
  const cwd = createProject({
    'system.mjs': `import { WebSocketServer } from 'ws';
export function server({ host, port }) {
  new WebSocketServer({ host, port }).on('connection', (socket) => socket.close(4406, 'subprotocol required'));
}`,
  });
  cpSync(join(packageRoot(), 'node_modules/ws'), join(cwd, 'node_modules/ws'), { recursive: true });
  const { exitCode, stderr } = await simulate(cwd, 'idle');
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(/4406:\s+subprotocol\s+required/);
});
