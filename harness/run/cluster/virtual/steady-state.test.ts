import { expect, test } from 'vitest';
import { SteadyStateWatch } from './steady-state.ts';

const SECOND = 1000;

/**
 * Samples a client each second, with a fault from 20 s on. Returns the second at which it has settled.
 * @param change returns how the client differs from a healthy one, at a second after the start of the fault
 */
function findEnd(change = () => ({}), { until = 21, promise = 10 } = {}) {
  const watch = new SteadyStateWatch([{ from: 20 * SECOND, until: until * SECOND }], promise * SECOND);
  for (let second = 1; second < 300; second++) {
    const { isConnected, changes, messages, received, ...program } = {
      isConnected: true,
      changes: 0,
      messages: second,
      received: { first: second },
      // One timer belongs to the start.
      timers: second < 5 ? 3 : 2,
      intervals: 1,
      oldestTimerAge: SECOND,
      pendingSends: 0,
      clockReads: 0,
      ...(second >= 20 && change(second)),
    };
    const end = { isConnected, changes, messages, sockets: new Map(Object.entries(received)), program };
    if (watch.add({ at: second * SECOND, ends: [end] })) return second;
  }
  return undefined;
}

test('a healthy program has settled two promises after the first sample that follows its faults', () => {
  expect(findEnd()).toBe(42);
  expect(findEnd(undefined, { until: 100 })).toBe(121);
  expect(findEnd(undefined, { until: Infinity })).toBeUndefined();
});

test('a short promise still leaves the rules 10 s of calm', () => {
  expect(findEnd(undefined, { promise: 1 })).toBe(31);
});

test.each([
  ['a reconnect', (second) => ({ changes: Number(second >= 40) })],
  ['a reading of the clock', (second) => ({ clockReads: Number(second >= 40) })],
  ['a passing timer', (second) => ({ timers: second === 39 ? 3 : 2 })],
])('%s starts the wait again', (_, change) => {
  expect(findEnd(change)).toBe(60);
});

test('an older timer must fire first, although the number of timers is right', () => {
  expect(findEnd((second) => ({ oldestTimerAge: (second % 200) * SECOND }))).toBe(200);
});

test.each([
  ['no connection', () => ({ isConnected: false })],
  ['a further timer', () => ({ timers: 3 })],
  ['a missing timer', () => ({ timers: 1 })],
  ['an interval in place of a timeout', () => ({ intervals: 2 })],
  ['a pending send', () => ({ pendingSends: 1 })],
  ['a second socket', (second) => ({ received: { first: second, other: second } })],
  ['a silent socket', () => ({ received: { first: 20 } })],
  ['twice the traffic', (second) => ({ messages: 2 * second })],
  ['no more heartbeats', () => ({ messages: 20 })],
])('a program with %s never settles', (_, change) => {
  expect(findEnd(change)).toBeUndefined();
});
