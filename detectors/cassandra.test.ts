import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { closeToEach, timeoutsAfterGaps } from './testdata/timeouts.ts';

test('gives the deadlines of its formula and ignores gaps above maxInterval', () => {
  const cassandra = createTestDetector('cassandra', { threshold: 8, maxInterval: '2s' }, 1000);
  const after = [0, 1000, 2000, 3100, 6000, 7000].map((at, seq) => cassandra.heartbeat(at, seq, at));
  const computed = [36_841.3615, 28_631.0211, 26_560.9077, 26_586.3679, 29_486.3679, 29_473.2305];
  after.forEach((tau, i) => expect(tau).toBeCloseTo(computed[i]!, 3));
});

test.each([
  [12_000, 1.779895],
  [20_000, 4.627728],
  [30_000, 8.187519],
])('at %d ms, the level is %d', (now, level) => {
  const cassandra = createTestDetector('cassandra', { threshold: 8, maxInterval: '2s' }, 1000);
  [0, 1000, 2000, 3100, 6000, 7000].forEach((at, seq) => cassandra.heartbeat(at, seq, at));
  expect(cassandra.suspicion!(now)).toBeCloseTo(level, 5);
});

test('learns a gap of exactly maxInterval, and forgets gaps that leave the window', () => {
  // With this threshold, the timeout is the mean gap.
  const cassandra = createTestDetector('cassandra', {
    threshold: 1 / Math.LN10,
    window: 2,
    maxInterval: '300ms',
  });
  expect(timeoutsAfterGaps(cassandra, [100, 100, 301, 300])).toEqual(closeToEach([300, 200, 100, 100, 200]));
});
