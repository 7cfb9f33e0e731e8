/** Runs files that leave out their settings, one end, and the calls of up() and down(), in virtual time. */
import { expect, test } from 'vitest';
import { readLatestResult } from '../../../../dev/testing/cli.ts';
import { writeTestFiles } from '../../../../dev/testing/projects.ts';
import { findWarning, listWarnings, simulate, withFeed } from '../../../../dev/testing/short-file-runs.ts';
import { buildSweepingServer, writeShortFile } from '../../../../dev/testing/short-files.ts';

test('a client alone is measured, observed and answered, and the output says so', async () => {
  const cwd = writeShortFile(withFeed());
  const { exitCode, stderr } = await simulate(cwd, 'idle', 'silent', 'server-close', 'client-close');
  expect(exitCode, stderr).toBe(0);
  expect(stderr.split('\n')[0]).toBe(
    'system: measured: the client pings every 25 s, and the timeout is 10 s',
  );
  expect(readLatestResult(cwd).skipped).toMatchObject([
    {
      title: 'server-close',
      reason: 'it tests close() of the server, which is built in; export a `server` of your own',
    },
  ]);
  expect(findWarning(cwd, 'observed-connections')).toBe(
    'up and down of the client are observed at the WebSocket',
  );
  expect(findWarning(cwd, 'built-in-peer')).toContain('"pong" for its last "ping"');
});

test('a client that never gives up is told so, and fails silent', async () => {
  const cwd = writeShortFile(withFeed('timeout: Infinity'));
  const { exitCode, stderr } = await simulate(cwd, 'silent');
  expect(stderr).toContain('the client pings every 25 s, and had not given up when TCP ended');
  expect(exitCode).toBe(1);
  expect(readLatestResult(cwd).failures[0].diagnosis.rule).toBe('unanswered-heartbeats');
});

test('the built-in server finds the answer that keeps the client connected', async () => {
  const cwd = writeShortFile(withFeed("interval: 2000, timeout: 1000, isPong: (data) => data === '{}'"));
  const { exitCode, stderr } = await simulate(cwd, 'idle');
  expect(exitCode, stderr).toBe(0);
  expect(findWarning(cwd, 'built-in-peer')).toContain('answers a ping with {}');
});

test('without a ping, flatline asks for a greeting', async () => {
  const options = "interval: 2000, timeout: 1000, waitsFor: 'welcome'";
  const cwd = writeShortFile(withFeed(options));
  const { exitCode } = await simulate(cwd, 'silent');
  // The WebSocket of Node.js turns TCP keepalive on.
  expect(findWarning(cwd, 'kernel-timeout')).toContain('TCP keepalive');
  expect(exitCode).toBe(0);
  expect(listWarnings(cwd).find(({ id }) => id === 'no-ping').advice).toContain('`greeting`');

  const greeted = writeShortFile(withFeed(options, "export const greeting = 'welcome';"));
  expect((await simulate(greeted, 'silent', '--list')).stderr).toContain('every 2 s, and the timeout is 1 s');
});

test('an end that calls up() is not observed, so a forgotten down() fails', async () => {
  const source = 'export const client = ({ up }) => openFeed({ interval: 2000, timeout: 1000, onOpen: up });';
  const cwd = writeShortFile(`${source}\nexport const settings = { interval: 2000, timeout: 1000 };`);
  expect((await simulate(cwd, 'silent')).exitCode).toBe(1);
  expect(findWarning(cwd, 'observed-connections')).toBeUndefined();
});

test.each([
  ['only warns', '', 0, 'the built-in server dropped a running client that had sent nothing for 14 s'],
  ['fails if the file states the limit', "export const serverTimeout = '14s';", 1, undefined],
])('a drop by the built-in server %s', async (_, stated, exitCode, warning) => {
  const settings = 'export const settings = { interval: 2000, timeout: 10_000 };';
  // This client pings far less often than its settings say.
  const cwd = writeShortFile(withFeed('interval: 15_000, timeout: 1000', `${settings}\n${stated}`));
  writeTestFiles(cwd, { 'calm.yaml': { duration: '100s', thresholds: { false_positives: '<= 0' } } });
  expect((await simulate(cwd, './calm.yaml')).exitCode).toBe(exitCode);
  expect(findWarning(cwd, 'unstated-server-timeout')).toBe(warning);
});

test.each([
  ['socket.terminate()', 0, 'the server pings every 2 s, and the timeout is 2 s'],
  ['void 0', 1, 'the server pings every 2 s, and never gives up'],
])('a built-in client tests a server that calls %s', async (giveUp, expected, measured) => {
  const cwd = writeShortFile(buildSweepingServer(2000, giveUp));
  const { exitCode, stderr } = await simulate(cwd, 'silent');
  expect(stderr).toContain(measured);
  expect(exitCode).toBe(expected);
});
