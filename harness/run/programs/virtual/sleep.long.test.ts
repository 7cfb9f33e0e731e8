/** A machine that sleeps in virtual time, as its programs and its peer see it. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';

/** The server writes once during the fault. The client has one timer that spans the fault. */
const SYSTEM = `
import { connect, createServer } from 'node:net';
export const settings = { interval: 1000, timeout: 1000 };
const note = (what) => console.log('seen:', what, Math.floor(Date.now() / 1000) % 3600, Math.floor(performance.now() / 1000));
export function server({ host, port, up }) {
  createServer((socket) => {
    up(socket);
    setTimeout(() => socket.write('x'), 11_000);
  }).listen(port, host);
}
export function client({ host, port, up }) {
  const socket = connect(port, host, () => up(socket));
  socket.on('data', () => note('data'));
  setTimeout(() => note('timer'), 20_000);
}`;

function createProject(host: string): string {
  const cwd = createTestFolder();
  const faults = [{ fault: 'pause', node: 'client', host, at: '9500ms', for: '30s' }];
  const scenario = { stretch: false, warmup: '1s', duration: '2m', trials: 1, faults };
  writeFileSync(join(cwd, 'system.mjs'), SYSTEM);
  writeFileSync(join(cwd, 'nap.yaml'), JSON.stringify(scenario));
  return cwd;
}

/** Returns what the client saw, each with the seconds on its wall clock and on its monotonic clock. */
async function simulatePause(host: string): Promise<string[]> {
  const cwd = createProject(host);
  const args = ['run', './nap.yaml', '--system', './system.mjs', '--simulate', '--keep-logs', '--out', 'out'];
  const { exitCode, stderr } = await flatline(args, { cwd });
  expect(exitCode, stderr).toBe(0);
  const log = readdirSync(join(cwd, 'out'), { recursive: true, encoding: 'utf8' }).find((path) =>
    /client.*\.log$/.test(path),
  );
  return readFileSync(join(cwd, 'out', log!), 'utf8').match(/(?<=seen: ).*/g) ?? [];
}

test('a paused process finds its timer overdue, and the data that its kernel has accepted', async () => {
  expect(await simulatePause('awake')).toEqual(['timer 40 40', 'data 40 40']);
});

test('after a sleep, the timer has its time left, and the data comes with the next retransmission', async () => {
  expect(await simulatePause('asleep')).toEqual(['timer 50 20', 'data 62 32']);
});

test.each([
  ['a live connection system', ['--system', './system.mjs'], 'client'],
  ['simulated detectors', ['--simulate'], 'n1'],
])('sleep is refused for %s', async (_, flags, node) => {
  const cwd = createProject('asleep');
  const path = join(cwd, 'nap.yaml');
  writeFileSync(path, readFileSync(path, 'utf8').replace('client', node));
  const { exitCode, stderr } = await flatline(['run', './nap.yaml', ...flags], { cwd });
  expect(stderr).toContain('only a simulated machine can sleep');
  expect(exitCode).toBe(64);
});
