import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

test('the timeout is extra + (1 + margin) times the quantile of the window', () => {
  const quantile = createTestDetector('quantile', { p: 0.5, margin: 1, extra: '7ms', window: 3 });
  // The first timeout is based on the interval, and the others on the median gaps 80, 110, 140 and 200.
  expect(timeoutsAfterGaps(quantile, [80, 140, 200, 300])).toEqual([207, 167, 227, 287, 407]);
});

test.each([
  // `exact` interpolates between the last two gaps.
  ['exact', [70, 75, 85, 95, 105]],
  // `hdr` gives the middle of a bin, and bins are 1 ms wide from 64 to 128 ms. Counts are not halved while
  // all are 1.
  ['hdr', [70.5, 70.5, 80.5, 80.5, 90.5]],
  // `p2` gives the gap of rank ⌈n/2⌉ among all n gaps so far.
  ['p2', [70, 70, 80, 80, 90]],
])('mode %s estimates the median as %j', (mode, medians) => {
  const quantile = createTestDetector('quantile', { mode, p: 0.5, margin: 0, window: 2 });
  expect(timeoutsAfterGaps(quantile, [70, 80, 90, 100, 110]).slice(1)).toEqual(medians);
});
