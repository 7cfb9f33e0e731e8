import { expect, test } from 'vitest';
import { SpyDetector, scriptedDetector } from '../testdata/inner-detectors.ts';
import pauseGuard from './pause-guard.ts';

const context = { interval: 100 };

test.each([
  [1300, 1300 + 30],
  [1301, 1301 + 200],
])(
  'after a pause from 1100 to %d, a guard of 200 ms or the wrapped detector sets the deadline %d',
  (until, deadline) => {
    const detector = pauseGuard.wrap(new SpyDetector(), 200, context);
    detector.heartbeat(1000, 0, 1000);
    expect(detector.stalled!(1100, until)).toBe(deadline);
  },
);

test('guards a fresh heartbeat, but not a stale one', () => {
  const detector = pauseGuard.wrap(scriptedDetector([1150, 1510, 1521]), 200, context);
  detector.heartbeat(1000, 0, 1000);
  expect(detector.stalled!(1100, 1500)).toBe(1700);
  expect(detector.heartbeat(1510, 1, 1100)).toBe(1510);
  expect(detector.heartbeat(1520, 2, 1200)).toBe(1700);
});

test('a pause before the first heartbeat sets no deadline', () => {
  expect(pauseGuard.wrap(scriptedDetector([]), 200, context).stalled!(0, 500)).toBe(Number.POSITIVE_INFINITY);
});
