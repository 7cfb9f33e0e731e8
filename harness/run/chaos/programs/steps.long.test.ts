/** A fault at each step finds a bug, and is saved as a file that repeats it. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { FIXED, FLAGS } from '../../../dev/testing/stale-feed.ts';

test('a parser that keeps half a message is found only by a fault inside a message', async () => {
  const cwd = createTestFolder();
  const parser = `socket.on('data', (data) => {
    const lines = (rest + data).split('\\n');
    rest = lines.pop();
    if (lines.some((line) => line !== 'ping')) throw new Error('unknown message');
  });`;
  const source = FIXED.replace('let socket;', "let socket;\nlet rest = '';").replace(
    "socket.once('data'",
    `${parser}\nsocket.once('data'`,
  );
  writeTestFiles(cwd, { 'feed.mjs': source });
  await flatline(['run', 'heartbeat-steps', '--trials', '1', '--system', './feed.mjs', ...FLAGS], { cwd });
  const [{ rule, faults }] = readLatestResult(cwd).shrunk;
  expect(rule).toBe('no-crash');
  expect(faults).toMatchObject([{ fault: 'truncate', ending: 'reset' }]);
});

/** A connection that ends in its handshake starts a second retry loop, which a working connection ends. */
const TWO_RETRY_LOOPS = `
import { connect, createServer } from 'node:net';
export const settings = { interval: 1000, timeout: 1000 };
export const watchers = ['client'];
export function server({ host, port }) {
  const listener = createServer((socket) => socket.on('error', () => {}).pipe(socket));
  return new Promise((resolve) => listener.listen(port, host, resolve));
}
export function client({ host, port, up, down }) {
  let isReady = false;
  const retryLater = () => setTimeout(() => isReady || open(), 500);
  function open() {
    let state = 'connecting';
    const socket = connect(port, host, () => { state = 'greeting'; socket.write('hello'); });
    const pings = setInterval(() => socket.write('ping'), 1000);
    socket.setTimeout(2000, () => socket.destroy()).on('error', () => {});
    socket.once('data', () => { state = 'ready'; isReady = true; up(socket); }).resume();
    socket.on('close', () => {
      clearInterval(pings);
      if (state === 'ready') { isReady = false; down(socket); }
      if (state !== 'ready') retryLater();
      if (state !== 'connecting') open();
    });
  }
  open();
}`;

test('a bug that needs the retry after a reset to fail too is found by a refusal', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'loops.mjs': TWO_RETRY_LOOPS });
  await flatline(['run', 'reconnect-steps', '--trials', '1', '--system', './loops.mjs', ...FLAGS], { cwd });
  const [{ rule, faults }] = readLatestResult(cwd).shrunk;
  expect(rule).toBe('one-connection');
  expect(faults).toMatchObject([{ fault: 'reset' }, { fault: 'partition', kind: 'refuse' }]);
});

test('a live suite skips what takes long, unless it is named', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'feed.mjs': FIXED });
  const args = ['run', 'nat', '--suite', 'connection', '--system', './feed.mjs', '--list', '--json'];
  const listed = JSON.parse((await flatline(args, { cwd })).stdout);
  const findScenario = (wanted) => listed.find(({ scenario }) => scenario === wanted);
  expect(findScenario('day').skipped).toContain('it would take too long in real time');
  expect(findScenario('nat')).not.toHaveProperty('skipped');
});

test.each([
  ['100_000', ['unreached-steps']],
  ['500', []],
])('a client that retries after %s ms has the warnings %j', async (delay, expected) => {
  const cwd = createTestFolder();
  const template = readFileSync(new URL('../../../app/cli/templates/heartbeat.mjs', import.meta.url), 'utf8');
  const source = template.replace('RECONNECT_DELAY_MS * (0.5 + Math.random())', delay);
  writeTestFiles(cwd, { 'it.mjs': source });
  const args = ['run', 'reconnect-steps', '--trials', '1', '--system', './it.mjs:interval=5s', ...FLAGS];
  expect((await flatline(args, { cwd })).exitCode).toBe(0);
  expect(readLatestResult(cwd).scenarios[0].warnings.map(({ id }) => id)).toEqual(expected);
});
