/** Runs files in which the server leads, over WebSockets and event streams, in virtual time. */
import { expect, test } from 'vitest';
import { readLatestResult } from '../../../../dev/testing/cli.ts';
import { buildListener, STREAM_SERVER } from '../../../../dev/testing/listening-files.ts';
import { writeTestFiles } from '../../../../dev/testing/projects.ts';
import { findWarning, simulate, withFeed } from '../../../../dev/testing/short-file-runs.ts';
import { writeShortFile } from '../../../../dev/testing/short-files.ts';

const SETTINGS = 'export const settings = { interval: 2000, timeout: 4000 };';
const HEARTBEAT = "export const heartbeat = { interval: '2s' };";
const MESSAGE = "export const message = { news: 'x'.repeat(500) };";
const DEPLOY = {
  phases: [
    { name: 'down', for: '5s', faults: [{ fault: 'shutdown', node: 'server', by: 'close', exact: true }] },
    { name: 'recovery', for: '20s', expect: [{ trusted: { nodes: 'all' } }] },
  ],
};

async function run(source, expectedCode, ...scenarios) {
  const cwd = writeShortFile(source);
  writeTestFiles(cwd, { 'deploy.yaml': DEPLOY });
  const { exitCode, stderr } = await simulate(cwd, ...scenarios);
  expect(exitCode, stderr).toBe(expectedCode);
  const { skipped = [], failures = [] } = readLatestResult(cwd);
  expect(skipped).toEqual([]);
  return { cwd, stderr, symptoms: failures.map(({ symptom }) => `${symptom.node} ${symptom.kind}`) };
}

test.each([
  ['websocket', HEARTBEAT],
  ['fetch', `${HEARTBEAT} export const path = '/events';`],
] as const)('the built-in server leads a listener, and closes gracefully: %s', async (kind, exports) => {
  const { stderr } = await run(
    buildListener(kind, 6000) + exports + MESSAGE,
    0,
    'silent-receiving',
    './deploy.yaml',
  );
  expect(stderr).toMatch(/every 2 s.* 4 s/);
});

test.each([
  ['event-source', 6000, '', []],
  ['fetch', 600_000, '', ['client missed-detection']],
  ['fetch', 6000, "export const watchers = ['client', 'server'];", ['server missed-detection']],
] as const)(
  'a stream of an own server is observed: %s, limit %d %s',
  async (kind, limit, watchers, expected) => {
    const source = buildListener(kind, limit) + STREAM_SERVER + SETTINGS + watchers;
    expect((await run(source, expected.length, 'silent')).symptoms).toEqual(expected);
  },
);

test('the built-in client reads a stream', async () => {
  const { cwd } = await run(STREAM_SERVER + SETTINGS, 0, 'idle', 'server-restart');
  expect(findWarning(cwd, 'built-in-peer')).toContain('reads the event stream');
});

test.each([
  ['() => true', []],
  ["(data) => data === 'pong'", ['client false-positive']],
])('a sample message shows what counts as a sign of life: %s', async (isPong, expected) => {
  const source = withFeed(`interval: 2000, timeout: 1000, isPong: ${isPong}`, MESSAGE);
  expect((await run(source, expected.length, 'slow-download')).symptoms).toEqual(expected);
});

test('a verdict that rests on the guessed greeting says so', async () => {
  const { cwd } = await run(withFeed("interval: 2000, timeout: 1000, waitsFor: '{}'"), 0, 'idle');
  expect(findWarning(cwd, 'guessed-greeting')).toBeDefined();
});
