/** A client may close a short connection of its own, if the next one lasts. */
import { expect, test } from 'vitest';
import { simulateSource } from '../../../../dev/testing/page-project.ts';

const OWN_SERVER = `
import { WebSocketServer } from 'ws';
export function server({ host, port }) {
  new WebSocketServer({ host, port }).on('connection', (socket) =>
    socket.on('error', () => {}).on('message', () => socket.send('pong')),
  );
}`;

/** @param afterProbe what the client does once its probe has closed. `afterLoss` follows the next connection. */
function writeClient({ afterProbe = 'stay()', afterLoss = 'stay', server = '', probeDelay = 0 }): string {
  return `${server}
export const watchers = [];
export const settings = { interval: 2000, timeout: 2000 };
export const recoveryLimit = '10s';
export function client({ host, port }) {
  const later = (step) => setTimeout(step, 200 + 200 * Math.random());
  function open(onEnd) {
    const socket = new WebSocket('ws://' + host + ':' + port);
    socket.onclose = socket.onerror = () => {
      socket.onclose = socket.onerror = null;
      onEnd();
    };
    return socket;
  }
  function stay() {
    const socket = open(() => later(${afterLoss}));
    socket.onopen = () => socket.send('subscribe');
  }
  function probe() {
    let isAnswered = false;
    const socket = open(() => (isAnswered ? ${afterProbe} : later(probe)));
    socket.onopen = () => ['hello', 'ping'].forEach((text) => socket.send(text));
    socket.onmessage = () => {
      isAnswered = true;
      setTimeout(() => socket.close(), ${probeDelay});
    };
  }
  probe();
}`;
}

test.each([
  ['at its start', {}],
  ['before each connection', { afterLoss: 'probe' }],
  ['a server of its own', { server: OWN_SERVER }],
])('a client that probes %s passes, and the run says so', async (_, options) => {
  const scenarios = 'idle deployment reset-mid-ping handshake-steps --trials 1';
  const { exitCode, failures, result, stdout } = await simulateSource(writeClient(options), scenarios);
  expect([exitCode, failures.map(({ headline }) => headline)]).toEqual([0, []]);
  expect(result.scenarios[0].warnings.map(({ id }) => id)).toContain('probe-connection');
  expect(stdout).toContain('The client closes its first connection after');
});

test('a benchmark says too that the client probes', async () => {
  const { stdout } = await simulateSource(writeClient({}), 'slow-link --trials 1');
  expect(stdout).toContain('The client closes its first connection after');
});

test('the connection after the probe is judged', async () => {
  const { failures } = await simulateSource(writeClient({ afterLoss: '() => {}' }), 'server-restart');
  expect(failures).toMatchObject([{ level: 'fail', diagnosis: { rule: 'no-further-attempt' } }]);
});

test.each([
  ['closes every connection', { afterProbe: 'later(probe)' }],
  ['closes the first at its timeout', { probeDelay: 2000 }],
])('a client that %s fails', async (_, options) => {
  const { exitCode, failures } = await simulateSource(
    writeClient({ ...options, server: OWN_SERVER }),
    'idle',
  );
  expect(exitCode).toBe(1);
  expect(failures.map(({ symptom }) => symptom.kind)).toContain('false-positive');
});

test('a client that opens nothing after its short connection is refused', async () => {
  const { exitCode, stderr } = await simulateSource(writeClient({ afterProbe: 'undefined' }), 'idle');
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining('its connection ended at once')]);
});

test('a client that keeps closing its connections after a loss fails, although it probes', async () => {
  const source = writeClient({
    afterLoss: '() => ((isBroken = true), probe())',
    afterProbe: '(isBroken ? later(probe) : stay())',
  });
  const { exitCode } = await simulateSource(`let isBroken = false;${source}`, 'server-restart');
  expect(exitCode).toBe(1);
});
