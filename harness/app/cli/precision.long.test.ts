/** Each harmless habit must pass, and the bug that looks most like it must still be found. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { findLine, simulateSource } from '../../dev/testing/page-project.ts';

const PAGE = readFileSync(new URL('../../dev/testing/subjects/careful-page.js', import.meta.url), 'utf8');

const simulatePage = (habits, words) => simulateSource(PAGE, words, `:habits=${habits}`);
const listEntries = ({ checks }) => [...new Set(checks.flatMap(({ causes }) => causes))];

test.each([
  ['none', 'client-stall'],
  ['strict-server', 'client-stall'],
  ['clock+late-timer', 'client-close'],
  ['pings-on-offline', 'offline'],
  ['probes', 'reset-mid-ping'],
  ['rotates-hosts', 'reconnect'],
])('a page with the habit %s passes %s', async (habits, scenario) => {
  const { result, stdout } = await simulatePage(habits, scenario);
  expect(new Set(result.scenarios[0].checks.map(({ verdict }) => verdict)), stdout).toEqual(
    new Set(['pass']),
  );
});

test.each([
  ['clock+leaks-pings', 'client-close', 'timer-after-close', 'setInterval(ping'],
  ['clock+leaks-pings+unguarded', 'client-close', 'timer-after-close', 'setInterval(ping'],
  ['clock+late-send', 'client-close', 'timer-after-close', 'late-send'],
  ['clock+keeps-socket', 'client-close', 'socket-after-close', 'socket = new WebSocket'],
  ['leaks-pings', 'reset-mid-ping', 'stale-timer', 'setInterval(ping'],
])('a page with %s fails %s with %s', async (habits, scenario, rule, text) => {
  const { exitCode, failures } = await simulatePage(habits, scenario);
  expect(exitCode).toBe(1);
  expect(failures[0]).toMatchObject({ diagnosis: { rule }, location: { line: findLine(PAGE, text) } });
});

test('a stalled page is still blamed if it is dropped for its missing heartbeats', async () => {
  const { result } = await simulatePage('strict-server+mute-after-stall', 'client-stall');
  expect(result.scenarios[0].checks.find(({ name }) => name === 'false_positives').verdict).toBe('fail');
});

describe('advice', () => {
  const suite = '--suite connection --grep ^(idle|offline)$';

  test('takes one line, and keeps its level', async () => {
    const { exitCode, stdout, failures } = await simulatePage('none', suite);
    expect(exitCode).toBe(0);
    expect(failures).toMatchObject([{ level: 'warn', diagnosis: { rule: 'offline-ignored' } }]);
    expect(stdout).toContain('Advice, which --verbose shows: offline.');
    expect(stdout).not.toContain(failures[0].diagnosis.cause);
  });

  test.each([
    ['offline', 0],
    [`${suite} --verbose`, 0],
    [`${suite} --fail-on-warnings offline`, 1],
  ])('is shown in full with %s', async (words, expected) => {
    const { exitCode, stdout, failures } = await simulatePage('none', words);
    expect(exitCode).toBe(expected);
    expect(stdout).toContain(failures[0].diagnosis.cause);
    expect(stdout).not.toContain('Advice, which');
  });
});

test.each([
  ['the browser', '', []],
  ['the page', 'source.onerror = () => { source.close(); setTimeout(client, 3000); };', ['no-jitter']],
])('retries of %s without jitter', async (_, handler, rules) => {
  const source = `export const environment = 'browser';
    export const watchers = [];
    export function client() { const source = new EventSource('/events'); ${handler} }`;
  const { failures } = await simulateSource(source, 'many-clients');
  expect(failures.map(({ diagnosis }) => diagnosis?.rule)).toEqual(rules);
});

const writePinger = ({
  misses = 2,
  onClose = 'setTimeout(client, 1000)',
  more = '',
}) => `import WebSocket from 'ws';
export function client() {
  const socket = new WebSocket('ws://localhost:9000', { handshakeTimeout: 10_000 });
  let missed = 0, pings, failure;
  socket.on('error', (error) => (failure = error)).on('pong', () => (missed = 0));
  socket.on('open', () => (pings = setInterval(() => (missed++ < ${misses} ? socket.ping() : socket.terminate()), 60_000)));
  socket.on('close', () => { clearInterval(pings); ${onClose}; });
  ${more}
}`;

test.each([
  [10, 0],
  [Infinity, 1],
])('a client that bears %d missed pongs a minute apart exits %d', async (misses, exitCode) => {
  expect(await simulateSource(writePinger({ misses }), 'silent')).toMatchObject({ exitCode });
});

describe('a client that stops after a failed attempt', () => {
  const source = writePinger({ onClose: 'if (!failure) setTimeout(client, 1000)' });
  const scenarios = 'server-restart deployment after-recovery';

  test('does not pass after-recovery', async () => {
    const { failures } = await simulateSource(source, 'after-recovery');
    expect(failures).toMatchObject([{ level: 'warn', scenario: 'after-recovery' }]);
  });

  test('has one finding with one entry, which leaves no warning', async () => {
    const { failures } = await simulateSource(source, scenarios);
    expect(failures.map(listEntries)).toEqual([['client:no-further-attempt:subject.mjs']]);
    const accepted = await simulateSource(
      source,
      `${scenarios} --known-failures ${listEntries(failures[0])}`,
    );
    expect(accepted).toMatchObject({ exitCode: 0, failures: [] });
  });

  test.each(['client:stops-after-http-error:subject.mjs', 'deployment/recovery'])(
    'is still accepted by %s',
    async (entry) => {
      expect(await simulateSource(source, `deployment --known-failures ${entry}`)).toMatchObject({
        exitCode: 0,
        failures: [],
      });
    },
  );

  test('keeps the HTTP error as its cause if it retries after other errors', async () => {
    const picky = writePinger({ onClose: 'if (!/502/.test(failure)) setTimeout(client, 1000)' });
    const { failures } = await simulateSource(picky, scenarios);
    expect(failures.map(listEntries)).toEqual([['client:stops-after-http-error:subject.mjs']]);
  });
});

test('many-clients fails if only some clients come back', async () => {
  const source = writePinger({
    onClose: 'if (failure || Math.random() < 0.5) setTimeout(client, 1000 * (1 + Math.random()))',
  });
  const { failures } = await simulateSource(source, 'many-clients');
  expect(failures).toMatchObject([{ level: 'fail', diagnosis: { rule: 'no-further-attempt' } }]);
});

test('clock-back names the read that has stretched a timer before the silence', async () => {
  const more = `let heardAt = Date.now(), timer;
  socket.on('pong', () => (heardAt = Date.now())).on('close', () => clearTimeout(timer));
  (function check() {
    const left = 90_000 - (Date.now() - heardAt);
    timer = left > 0 ? setTimeout(check, left) : socket.terminate();
  })();`;
  const source = writePinger({ misses: Infinity, more });
  const { failures } = await simulateSource(source, 'clock-back');
  expect(failures).toMatchObject([
    { diagnosis: { rule: 'wall-clock' }, location: { line: findLine(source, 'const left') } },
  ]);
});

test('a first connect() that rejects is left to the file, in one finding', async () => {
  const more =
    "return new Promise((resolve, reject) => { socket.onopen = resolve; socket.onerror = () => reject({ type: 'error' }); });";
  const { failures, stdout } = await simulateSource(writePinger({ more }), 'handshake-steps');
  expect(failures.map(listEntries)).toEqual([['client:first-connect-uncaught']]);
  expect(stdout).toContain('an object with type "error"');
  const stored = 'handshake-steps --known-failures client:crash:object-object';
  expect(await simulateSource(writePinger({ more }), stored)).toMatchObject({ exitCode: 0 });
});

test('a client that drops every connection while it is measured gets its line, and `answer` as the alternative', async () => {
  const source = writePinger({ more: 'setTimeout(() => socket.terminate(), 10_000);' });
  const { exitCode, stderr } = await simulateSource(source, 'idle');
  expect(exitCode).toBe(64);
  expect(stderr).toContain(`subject.mjs:${findLine(source, 'socket.terminate(), 10_000')}`);
  expect(stderr).toContain('it lacks an answer');
});
