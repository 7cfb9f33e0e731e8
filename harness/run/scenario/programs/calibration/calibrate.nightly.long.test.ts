/** Further files whose settings and answers flatline has to find out. */
import { expect, test } from 'vitest';
import { findWarning, simulate, withFeed } from '../../../../dev/testing/short-file-runs.ts';
import { writeShortFile } from '../../../../dev/testing/short-files.ts';

test('the timeout of a client that counts late answers is that of one answer, also beside a busy timer', async () => {
  const cwd = writeShortFile(`
    export function client() {
      const socket = new WebSocket('wss://feed.example');
      let expected;
      let misses = 0;
      setInterval(() => {}, 4);
      setInterval(() => {
        expected = \`pong \${performance.now()}\`;
        socket.send(expected.replace('pong', 'ping'));
        setTimeout(() => {
          misses = expected ? misses + 1 : 0;
          expected = undefined;
          if (misses === 2) socket.close();
        }, 1000);
      }, 3000);
      socket.onmessage = ({ data }) => data === expected && (expected = undefined);
    }`);
  const { stderr } = await simulate(cwd, 'idle', '--list');
  expect(stderr).toContain('every 3 s, and the timeout is 1 s (it gives up after 7 s of silence)');
});

test('an answer that flatline does not know is asked for, and then used', async () => {
  const options = `interval: 2000, timeout: 1000, isPong: (data) => data === '{"ack":"ping"}'`;
  const refused = await simulate(writeShortFile(withFeed(options)), 'idle');
  expect(refused.exitCode).toBe(64);
  expect(refused.stderr).toContain('ends a healthy connection to the built-in server after 3 s');

  const cwd = writeShortFile(withFeed(options, 'export const answer = (message) => ({ ack: message });'));
  expect((await simulate(cwd, 'idle')).exitCode).toBe(0);
  expect(findWarning(cwd, 'measured-settings')).toContain('every 2 s, and the timeout is 1 s');
});

test.each([
  [withFeed('interval: 2000', 'export const answer = JSON.parse;'), '`answer` or `greeting` failed: '],
  ["export const client = ({ up }) => fetch('https://api.example').then(up);", 'export the `server`'],
])('refuses %s', async (source, message) => {
  const { exitCode, stderr } = await simulate(writeShortFile(source), 'idle');
  expect(stderr).toContain(message);
  expect(exitCode).toBe(64);
});

test('a client that drops the answer of its own file fails idle', async () => {
  const source = withFeed(
    'interval: 2000, timeout: 1000, isPong: () => false',
    "export const answer = () => 'pong';",
  );
  expect((await simulate(writeShortFile(source), 'idle')).exitCode).toBe(1);
});

test('an end that passes its context on, and never reports, is observed', async () => {
  const cwd = writeShortFile(
    'export const client = (context) => openFeed({ ...context, interval: 2000, timeout: 1000 });',
  );
  expect((await simulate(cwd, 'silent')).exitCode).toBe(0);
  expect(findWarning(cwd, 'observed-connections')).toBeDefined();
});
