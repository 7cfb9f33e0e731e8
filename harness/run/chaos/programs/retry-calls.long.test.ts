/** Which offered functions must connect, and that they are called however a client has given up. */
import { describe, expect, test } from 'vitest';
import { simulateSource } from '../../../dev/testing/page-project.ts';

/** Writes a page that offers `offers`, and runs `onClose` when a socket has ended. */
function writePage(offers: string, onClose: string): string {
  return `
export const environment = 'browser';
export const watchers = [];
export const settings = { interval: 2000, timeout: 2000 };
export const recoveryLimit = '10s';
export function client({ offer }) {
  let socket, timer, isDead = false, failures = 0;
  const later = () => (timer = setTimeout(open, 1000));
  function open() {
    clearTimeout(timer);
    socket = new WebSocket('wss://example.com/live');
    socket.onopen = () => (failures = 0);
    socket.onclose = ({ code }) => { ${onClose} };
  }
  function revive() {
    if (!isDead && socket.readyState === WebSocket.CLOSED) open();
  }
  function checkLink(killsRetry) {
    if (socket.readyState === WebSocket.OPEN) return socket.send('note');
    if (socket.readyState !== WebSocket.CLOSED) return;
    clearTimeout(timer);
    isDead = killsRetry;
  }
  open();
  offer({ ${offers} });
}`;
}

async function listDeadCalls(source: string, words: string): Promise<string[]> {
  const { failures, result } = await simulateSource(source, words);
  expect(result).toBeDefined();
  return failures
    .filter(({ diagnosis }) => diagnosis?.rule === 'call-without-attempt')
    .map(({ diagnosis }) => /\w+\(\)/.exec(diagnosis.cause)[0]);
}

describe.each([
  [
    'an action',
    'call-steps --trials 1',
    (isBroken) => writePage(`check: () => checkLink(${isBroken}), retry: revive`, 'later()'),
  ],
  [
    'a lost connection',
    'heartbeat-steps --trials 1',
    (isBroken) => writePage('retry: revive', `isDead = ${isBroken}`),
  ],
  [
    'a deployment',
    'call-after-outage',
    (isBroken) => writePage('retry: revive', `if (code === 1001) isDead = ${isBroken}; else later()`),
  ],
])('after %s has made a client give up', (_, words, write) => {
  test('a dead retry() is found', async () => {
    expect(await listDeadCalls(write(true), words)).toEqual(['retry()']);
  });

  test('a working one is not blamed', async () => {
    expect(await listDeadCalls(write(false), words)).toEqual([]);
  });
});

describe('a function that does nothing after the last attempt', () => {
  const giveUp = 'if (++failures < 3) later(); else isDead = true';

  test('need not connect if it never does, and the run names it', async () => {
    const source = writePage('mute() {}, retry: () => socket.readyState === 3 && open()', giveUp);
    const { exitCode, result } = await simulateSource(source, 'call-after-outage');
    const [{ checks, warnings }] = result.scenarios;
    expect([exitCode, checks.find(({ name }) => name === 'recovery').verdict]).toEqual([0, 'pass']);
    expect(warnings.find(({ id }) => id === 'quiet-function').subjects).toEqual(['mute()']);
  });

  test.each([
    ['its name says so', 'handleRetryClick() {}', 'handleRetryClick()'],
    ['it connects during a retry delay', 'revive', 'revive()'],
  ])('must connect if %s', async (_, offers, call) => {
    expect(await listDeadCalls(writePage(offers, giveUp), 'call-after-outage')).toEqual([call]);
  });
});
