import { expect, test } from 'vitest';
import type { TimerCounts } from './runtime/timers.ts';
import { AttemptLeakWatch, hasTimerFlood } from './timer-growth.ts';

const NONE: TimerCounts = { timers: 0, intervals: 0, longTimers: 0 };

/** Makes an attempt every 200 ms for ten minutes, and returns the second at which the watch sees a leak. */
function findLeak(after: (attempts: number) => Partial<TimerCounts> & { sockets?: number }) {
  const watch = new AttemptLeakWatch();
  for (let attempts = 1; attempts <= 3000; attempts++) {
    const { sockets = 1, ...counts } = after(attempts);
    const at = 200 * attempts;
    if (watch.record({ at, sockets, counts: { ...NONE, ...counts } })) return Math.floor(at / 1000);
  }
  return undefined;
}

test('attempts that each leave an interval, or a timer that is set again, are a leak', () => {
  expect(findLeak((attempts) => ({ timers: attempts, intervals: attempts }))).toBe(40);
  expect(findLeak((attempts) => ({ timers: 2 * attempts }))).toBe(180);
});

test.each<[string, Parameters<typeof findLeak>[0]]>([
  ['expire after two minutes', (attempts) => ({ timers: Math.min(attempts, 600) })],
  ['expire after an hour', (attempts) => ({ timers: attempts, longTimers: attempts })],
  ['belong to open sockets', (attempts) => ({ timers: attempts, intervals: attempts, sockets: attempts })],
  [
    'belong to queued requests',
    (attempts) => ({ timers: Math.floor(4.02 * attempts), intervals: Math.floor(4.02 * attempts) }),
  ],
])('timers that %s are no leak', (_, after) => {
  expect(findLeak(after)).toBeUndefined();
});

test('a flood is measured from time 0, and traffic allows more timers', () => {
  const many = { ...NONE, timers: 60_000 };
  expect(hasTimerFlood(many, NONE, false)).toBe(true);
  expect(hasTimerFlood(many, NONE, true)).toBe(false);
  expect(hasTimerFlood(many, { ...NONE, timers: 20_000 }, false)).toBe(false);
  expect(hasTimerFlood({ ...NONE, timers: 6000, intervals: 6000 }, NONE, false)).toBe(true);
});
