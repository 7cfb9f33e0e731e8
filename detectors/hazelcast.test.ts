import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { closeToEach, timeoutsAfterGaps } from './testdata/timeouts.ts';

/** The threshold at which the safety margin is exactly one standard deviation. */
const threshold = Math.log10(1 + Math.exp(1.5976 + 0.070566));
const params = { threshold, window: 2, minStd: '10ms', pause: '50ms', firstEstimate: '100ms' };

test('suspects after mean + pause + deviation, and learns the gap of an outage', () => {
  // The window holds 75 and 125, then 125 and 125, then 125 and 325.
  expect(timeoutsAfterGaps(createTestDetector('hazelcast', params), [125, 325])).toEqual(
    closeToEach([100 + 50 + 25, 125 + 50 + 10, 225 + 50 + 100]),
  );
});

test('the level is log10 2 after mean + pause, and the threshold one deviation later', () => {
  const hazelcast = createTestDetector('hazelcast', params);
  hazelcast.heartbeat(1000, 0, 1000);
  expect([1150, 1175].map((now) => hazelcast.suspicion!(now))).toEqual(
    closeToEach([Math.log10(2), threshold]),
  );
});
