import { expect, test } from 'vitest';
import { PAGE, simulatePage, writePinger } from '../../dev/testing/across-tiers/habits.ts';
import { findLine, simulateSource } from '../../dev/testing/page-project.ts';

test.each([
  ['none', 'client-stall'],
  ['strict-server', 'client-stall'],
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
