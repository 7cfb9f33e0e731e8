import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

test('adds beta mean errors and phi mean absolute errors to the expected arrival', () => {
  const bertier = createTestDetector('bertier', { window: 1, gamma: 0.5, beta: 2, phi: 3 });
  // The first prediction error is 20, which gives delay = 10 and var = 10. The second is −10 − 10, which
  // gives delay = 0 and var = 15.
  expect(timeoutsAfterGaps(bertier, [120, 90])).toEqual([100, 100 + 2 * 10 + 3 * 10, 100 + 3 * 15]);
});

test('the margin is negative after an early heartbeat', () => {
  const bertier = createTestDetector('bertier', { window: 1, gamma: 0.5, beta: 2, phi: 1 });
  // The prediction error is −40, which gives delay = −20 and var = 20.
  expect(timeoutsAfterGaps(bertier, [60])).toEqual([100, 100 - 2 * 20 + 20]);
});
