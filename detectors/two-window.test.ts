import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

test('the later of the two expected arrivals counts', () => {
  const twoWindow = createTestDetector('two-window', { short: 1, long: 3, alpha: '5ms' });
  // The heartbeats are delayed by 0, 30 and 0 ms. The short window predicts arrivals at 1230 and 1300, and
  // the long window at 1215 and 1310.
  expect(timeoutsAfterGaps(twoWindow, [130, 70])).toEqual([105, 1230 + 5 - 1130, 1310 + 5 - 1200]);
});
