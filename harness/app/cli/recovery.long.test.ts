/** Recovered means that it works again: the listeners of a client, and a server that meets it twice. */
import { expect, test } from 'vitest';
import { defineOneSeatTests } from '../../dev/testing/across-tiers/one-seat.ts';
import { findLine, simulateSource } from '../../dev/testing/page-project.ts';

const MESSAGE = "export const message = 'news';";
const writeClient = (onOpen, { start = '', more = MESSAGE } = {}) => `import WebSocket from 'ws';
export const settings = { interval: '30s', timeout: '10s' };
export const watchers = [];
const listeners = [];
const rows = [];
function show() {}
function open() {
  const socket = new WebSocket('ws://localhost:9000').on('error', () => {});
  socket.on('open', () => { ${onOpen} });
  socket.on('message', () => { for (const listener of listeners) listener(); });
  socket.on('close', () => setTimeout(open, 1000));
}
export function client() { ${start}; open(); }
${more}`;

test('a listener that each connection adds again is named, with its line', async () => {
  const source = writeClient('listeners.push(show)');
  const { exitCode, failures } = await simulateSource(source, 'after-recovery');
  expect(exitCode).toBe(0);
  expect(failures).toMatchObject([
    {
      level: 'warn',
      diagnosis: { rule: 'function-multiplied' },
      location: { line: findLine(source, 'function show') },
    },
  ]);
  expect(failures[0].diagnosis.evidence).toContain('20 times on the first connection, and 40, 60 and 80');
});

test('work that also grows without faults is steady', async () => {
  const start = 'listeners.push(() => { rows.push(1); rows.forEach(show); })';
  const { result } = await simulateSource(writeClient('', { start }), 'after-recovery');
  expect(result.scenarios[0].heldRules.map(({ name }) => name)).toContain('steady-calls');
});

test('without a message, listeners are not judged', async () => {
  const { result } = await simulateSource(
    writeClient('listeners.push(show)', { more: '' }),
    'after-recovery',
  );
  expect(result.scenarios[0].uncheckedRules).toContainEqual(
    expect.objectContaining({ name: 'steady-calls', reason: 'listeners-not-reached' }),
  );
});

test('a leaked timer stays one finding', async () => {
  const { failures } = await simulateSource(
    writeClient('setInterval(show, 30_000)'),
    'fifty-reconnects after-recovery',
  );
  expect(failures.map(({ diagnosis }) => diagnosis.rule)).toEqual(['leaked-timer']);
});

defineOneSeatTests('long');

test.each([
  [': beat\n\n', true],
  ['beat', false],
])('a page is told whether it can see the heartbeat %j', async (message, isHidden) => {
  const source = `export const environment = 'browser';
    export const heartbeat = { message: ${JSON.stringify(message)}, interval: '30s' };
    export const client = () => void new EventSource('/events');`;
  const { stdout } = await simulateSource(source, 'idle');
  expect([/cannot see your/.test(stdout), /client gets your/.test(stdout)]).toEqual([isHidden, !isHidden]);
});

test.each([
  ['\x16\x03 a record of TLS', ['untested-502']],
  ['plain TCP', []],
])('a deployment after the first write %j warns of %j', async (hello, ids) => {
  const source = `import net from 'node:net';
    export const settings = { interval: '30s', timeout: '10s' };
    export const watchers = [];
    export const server = ({ port }) => void net.createServer((socket) => socket.resume()).listen(port);
    export function client({ host, port, up, down }) {
      const socket = net.connect(port, host, () => up(socket)).on('error', () => {}).resume();
      socket.write(${JSON.stringify(hello)});
      socket.on('close', () => { down(socket); setTimeout(client, 1000, { host, port, up, down }); });
    }`;
  const { result } = await simulateSource(source, 'deployment');
  expect(result.scenarios[0].warnings.map(({ id }) => id)).toEqual(ids);
});
