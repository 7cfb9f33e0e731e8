/** Which pages settle after a reset. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { planRun } from '../../../app/config/select.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { normalizeRequestedSystems } from '../../../judge/candidates/real-systems.ts';
import { VirtualTrialPool } from './pool.ts';

const FEED = readFileSync(new URL('../../../dev/testdata/busy/feed.js', import.meta.url), 'utf8');

let pool: VirtualTrialPool;
beforeAll(async () => {
  pool = await VirtualTrialPool.open({ jobs: 1 });
});
afterAll(() => pool.close());

/** Plans a reset for a correct page that also runs `onOpen` for each `socket`. */
async function planReset(onOpen) {
  const folder = createTestFolder();
  const page = `${FEED.replace('export ', '')}
    export const environment = 'browser';
    export const settings = { interval: 5000, timeout: 5000 };
    export function client() {
      connect('wss://example.com/', 5000, (socket) => { ${onOpen} });
    }`;
  writeTestFiles(folder, { 'page.mjs': page });
  const systems = normalizeRequestedSystems({ written: './page.mjs', folder, where: 'test' });
  const request = { named: ['heartbeat-steps'], systems, cluster: 'simulated' };
  return (await planRun(undefined, request)).scenarios[0].planOf(0);
}

test('a correct page settles after its reconnect, with the same events as in the whole trial', async () => {
  const plan = await planReset('');
  const whole = await pool.simulateTrial(plan);
  const { end, product } = await pool.simulateTrial(plan, { endsWhenSettled: true });
  expect(whole.end.end).toBe(plan.end);
  expect(end.early).toEqual({ kind: 'settled' });
  const listReports = ({ events }) => events.filter(({ kind }) => kind === 'up' || kind === 'down');
  expect(listReports(product)).toEqual(listReports(whole.product));
  const connectedFor = end.end - listReports(product).at(-1).at;
  expect(connectedFor).toBeGreaterThan(20_000);
  expect(connectedFor).toBeLessThan(30_000);
});

test.each([
  "socket.addEventListener('message', () => Date.now())",
  "socket.addEventListener('message', () => performance.now())",
  "socket.addEventListener('message', (event) => event.timeStamp)",
  'setInterval(() => {}, 1000)',
  'window.first ??= setTimeout(() => {}, 3_600_000)',
])('a page that runs %s gets its whole trial', async (onOpen) => {
  const plan = await planReset(onOpen);
  const { end } = await pool.simulateTrial(plan, { endsWhenSettled: true });
  expect(end.end).toBe(plan.end);
});

test.each([
  "Object.defineProperty(window, 'performance', { value: undefined })",
  'delete window.performance',
])('the built-in server keeps its globals beside a page that runs %s', async (onOpen) => {
  const { end } = await pool.simulateTrial(await planReset(onOpen), { endsWhenSettled: true });
  expect(end.early).toEqual({ kind: 'settled' });
});
