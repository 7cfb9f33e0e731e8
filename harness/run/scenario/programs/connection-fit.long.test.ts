/** Runs the built-in scenarios on clients that lack a heartbeat, a timeout or a send function. */
import { expect, test } from 'vitest';
import { formatRunHeadline } from '../../../../reports/findings/index.ts';
import { readLatestResult } from '../../../dev/testing/cli.ts';
import { simulate, withFeed } from '../../../dev/testing/short-file-runs.ts';
import { writeShortFile } from '../../../dev/testing/short-files.ts';

const NO_WATCHERS = 'export const watchers = [];';

function buildQuietClient({ onOpen = '', retries = 'true', more = '' } = {}) {
  return `
    import { WebSocket } from 'ws';
    export function client({ host, port }) {
      let opens = 0;
      const open = () => {
        const socket = new WebSocket('ws://' + host + ':' + port);
        socket.on('open', () => { opens++; ${onOpen} }).on('error', () => {});
        socket.on('close', () => ${retries} && setTimeout(open, 20_000));
      };
      open();
    }
    ${more}`;
}

async function run(source, ...words) {
  const cwd = writeShortFile(source);
  const { exitCode, stderr } = await simulate(cwd, ...words);
  expect(exitCode, stderr).toBeLessThan(3);
  const result = readLatestResult(cwd);
  const passed = result.scenarios.filter(({ checks }) => checks.every(({ verdict }) => verdict === 'pass'));
  return { exitCode, result, passed: passed.map(({ name }) => name) };
}

test('a client without a heartbeat fails only silent, which offers watchers', async () => {
  const { exitCode, result, passed } = await run(buildQuietClient(), 'silent', 'reconnect', 'jitter');
  expect(exitCode).toBe(1);
  expect(passed).toEqual(['reconnect']);
  expect(result.scenarios[0].checks).toMatchObject([{ why: expect.stringContaining('within 5 min') }]);
  expect(result.failures[0].diagnosis.fix).toContain(NO_WATCHERS);
  expect(result.skipped).toMatchObject([{ name: 'jitter', reason: expect.stringContaining('`settings`') }]);
});

test('a keepalive that acts within five minutes passes silent', async () => {
  const source = buildQuietClient({ onOpen: 'socket._socket.setKeepAlive(true, 240_000);' });
  expect((await run(source, 'silent')).passed).toEqual(['silent']);
});

test.each([
  ['true', ['fifty-reconnects', 'handshake-steps']],
  ['opens < 2', ['handshake-steps']],
  ['opens > 0', ['fifty-reconnects']],
])('without watchers, a client that retries if %s passes %j', async (retries, expected) => {
  const source = buildQuietClient({ retries, more: NO_WATCHERS });
  const { result, passed } = await run(
    source,
    'silent',
    'fifty-reconnects',
    'handshake-steps',
    '--trials',
    '1',
  );
  expect(passed).toEqual(expected);
  expect(result.skipped).toMatchObject([{ name: 'silent' }]);
});

test.each([
  [
    'is inconclusive if its first message gets no answer',
    "export const greeting = 'hi', answer = () => {};",
    2,
  ],
  ['is inconclusive if the answer is a guess', '', 2],
  ['fails once it is logged in', "export const answer = () => 'welcome';", 1],
])('a client without a heartbeat %s', async (_, more, expected) => {
  const source = buildQuietClient({ onOpen: "socket.send('login heart-beat:10');", more });
  const { exitCode, result } = await run(source, 'silent');
  expect(exitCode).toBe(expected);
  expect(/Detection was not tested.*`answer`.*`watchers`/.test(formatRunHeadline(result))).toBe(
    expected === 2,
  );
});

test('idle outlasts a stated serverTimeout, which drops a client that never pings', async () => {
  const { exitCode, result } = await run(
    buildQuietClient({ more: "export const serverTimeout = '10m';" }),
    'idle',
  );
  expect(exitCode).toBe(1);
  expect(result.scenarios[0].checks[0].why).toContain('no heartbeat for 10m');
});

test('sleep and clock-forward run without a send function', async () => {
  const source = withFeed('interval: 2000, timeout: 1000', "export const serverTimeout = '10m';");
  const { passed } = await run(source, 'idle', 'sleep', 'clock-forward', 'only-sends');
  expect(passed).toEqual(['idle', 'sleep', 'clock-forward']);
});
