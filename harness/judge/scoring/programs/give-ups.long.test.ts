/** A declared limit on attempts, on a page in virtual time. `planted-defects.ts` has the clients that exceed it. */
import { expect, test } from 'vitest';
import { simulateSource } from '../../../dev/testing/page-project.ts';

function writePage({ declared = '3', actual = 3, retry = 'left = 3; open();' }): string {
  return `
export const environment = 'browser';
export const watchers = [];
export const settings = { interval: 2000, timeout: 2000 };
export const recoveryLimit = '10s';
export const attemptLimit = ${declared};
export function client({ offer }) {
  let socket, timer, left = ${actual};
  function open() {
    clearTimeout(timer);
    socket = new WebSocket('wss://example.com/live');
    socket.onopen = () => (left = ${actual});
    socket.onclose = onLoss;
  }
  function onLoss() {
    if (left-- > 0) timer = setTimeout(open, 500);
  }
  addEventListener('offline', () => {
    if (socket.readyState !== WebSocket.OPEN) return;
    socket.onclose = null;
    socket.close();
    onLoss();
  });
  open();
  offer({ retry() { if (socket.readyState === WebSocket.CLOSED) { ${retry} } } });
}`;
}

function writePageWithHeartbeat(declared: number, actual: number): string {
  return `
export const environment = 'browser';
export const settings = { interval: 2000, timeout: 2000 };
export const recoveryLimit = '10s';
export const attemptLimit = ${declared};
export function client() {
  let socket, pings, deadline, left = ${actual};
  function open() {
    socket = new WebSocket('wss://example.com/live');
    deadline = setTimeout(onLoss, 2000);
    socket.onopen = () => {
      socket.onmessage();
      left = ${actual};
      pings = setInterval(ping, 2000);
    };
    socket.onmessage = () => { clearTimeout(deadline); deadline = undefined; };
    socket.onclose = onLoss;
  }
  function ping() {
    socket.send('ping');
    deadline ??= setTimeout(onLoss, 2000);
  }
  function onLoss() {
    clearInterval(pings);
    clearTimeout(deadline);
    socket.onopen = socket.onmessage = socket.onclose = null;
    socket.close();
    if (left-- > 0) setTimeout(open, 500);
  }
  open();
}`;
}

const listCauses = ({ failures }) =>
  failures.filter(({ level }) => level === 'fail').map(({ diagnosis }) => diagnosis.rule);

test.each([3, 0])('a client that gives up after %d attempts, as it declares, passes', async (limit) => {
  const source = writePage({ declared: String(limit), actual: limit, retry: `left = ${limit}; open();` });
  const { exitCode, result } = await simulateSource(source, 'server-restart offline call-after-outage');
  expect(exitCode).toBe(0);
  const verdicts = result.scenarios.map(
    ({ checks }) => checks.find(({ rule }) => rule?.name === 'attempt-limit')?.verdict,
  );
  expect(verdicts).toEqual(['pass', 'pass', 'pass']);
});

test.each([
  ['server-restart', 2, 'attempts-run-out'],
  ['server-restart', 4, 'attempt-limit-ignored'],
  ['offline', 2, 'attempts-run-out'],
  // The event allows one more.
  ['offline', 5, 'attempt-limit-ignored'],
])('%s fails a client that makes %d of 3 attempts', async (scenario, actual, cause) => {
  expect(listCauses(await simulateSource(writePage({ actual }), scenario))).toEqual([cause]);
});

test('the summary of several scenarios counts the attempts beyond the limit', async () => {
  const { stdout } = await simulateSource(writePage({ actual: 6 }), 'server-restart long-outage');
  const summary = stdout.replaceAll(/\s+/g, ' ');
  expect(summary).toContain(
    'evidence The client made 6 attempts in a row to reconnect, but its attemptLimit is 3.',
  );
  expect(summary).toContain('and it began an attempt 500 ms later.');
});

test('a loss that the client could have avoided counts, although it then gives up as declared', async () => {
  const { failures } = await simulateSource(writePage({ declared: '0', actual: 0 }), 'idle-timeout');
  expect(failures).toMatchObject([{ symptom: { kind: 'false-positive' } }]);
});

test.each([
  { declared: 0, actual: 0, exitCode: 0 },
  { declared: 3, actual: 3, exitCode: 0 },
  { declared: 3, actual: 2, exitCode: 1 },
  { declared: Infinity, actual: 3, exitCode: 1 },
])(
  'the time without a connection is scored unless the give-up was declared: $actual of $declared attempts',
  async ({ declared, actual, exitCode }) => {
    const source = writePageWithHeartbeat(declared, actual);
    const run = await simulateSource(source, 'reconnect');
    const threshold = run.result.scenarios[0].checks.find(({ metric }) => metric === 'false_positives');
    expect([run.exitCode, threshold.verdict]).toEqual([exitCode, exitCode === 0 ? 'pass' : 'fail']);
  },
);

test('an offered retry must still work', async () => {
  const run = await simulateSource(writePage({ retry: 'if (left > 0) open();' }), 'call-after-outage');
  expect(listCauses(run)).toEqual(['call-without-attempt']);
  expect(run.failures[0].diagnosis.fix).toMatch(/^Let retry\(\) reset the count of attempts/);
});

test.each(["'3'", '-1', '1.5', '3; export const connectOnDemand = () => {}'])(
  'refuses the limit %s',
  async (declared) => {
    const { exitCode, stderr } = await simulateSource(writePage({ declared }), 'idle');
    expect([exitCode, stderr]).toEqual([64, expect.stringContaining('attemptLimit')]);
  },
);
