import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

test('rounds gaps up to the end of their bin, and cuts them to max', () => {
  const satzger = createTestDetector('satzger', { scale: 2, theta: 1, bin: '10ms', max: '50ms' });
  expect(timeoutsAfterGaps(satzger, [0, 30, 31, 500])).toEqual([2 * 100, 0, 2 * 30, 2 * 40, 2 * 50]);
});

test('forgets a single long gap when it halves the counts', () => {
  const satzger = createTestDetector('satzger', { scale: 1, theta: 1, window: 4 });
  expect(timeoutsAfterGaps(satzger, [40, 10, 10, 10])).toEqual([100, 40, 40, 40, 10]);
});

test('before the first gap, the level jumps to 1 after scale times the interval', () => {
  const satzger = createTestDetector('satzger', { scale: 2 });
  satzger.heartbeat(1000, 0, 1000);
  expect([1199, 1200].map((now) => satzger.suspicion!(now))).toEqual([0, 1]);
});

test('the level is the share of scaled bins that the silence has reached', () => {
  const satzger = createTestDetector('satzger', { scale: 2, bin: '10ms', max: '50ms' });
  // These gaps fall into the histogram bins that end at 10, 40, 30 and 20 ms.
  timeoutsAfterGaps(satzger, [10, 35, 30, 15]);
  expect([19, 20, 59, 60, 79, 5000].map((silence) => satzger.suspicion!(1090 + silence))).toEqual([
    0, 0.25, 0.5, 0.75, 0.75, 1,
  ]);
});
