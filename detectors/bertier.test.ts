import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

test('adds beta mean errors and phi mean absolute errors to the expected arrival', () => {
  const bertier = createTestDetector('bertier', { window: 1, gamma: 0.5, beta: 2, phi: 3 });
  // e = 20: delay = 10, var = 10. Then e = −10 − 10: delay = 0, var = 15
  expect(timeoutsAfterGaps(bertier, [120, 90])).toEqual([100, 100 + 2 * 10 + 3 * 10, 100 + 3 * 15]);
});

test('the margin is negative after an early heartbeat', () => {
  const bertier = createTestDetector('bertier', { window: 1, gamma: 0.5, beta: 2, phi: 1 });
  // e = −40: delay = −20, var = 20
  expect(timeoutsAfterGaps(bertier, [60])).toEqual([100, 100 - 2 * 20 + 20]);
});
