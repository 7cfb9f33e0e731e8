import { expect, test } from 'vitest';
import { createTestDetector, feedAndGetLastDeadline } from '../harness/dev/testing/heartbeats.ts';

const cluster = { threshold: 8, window: 1000, minStd: '100ms', pause: '3s', firstEstimate: '1s' };

test('gives the deadlines of the published formula with the defaults of Akka Cluster', () => {
  const akka = createTestDetector('akka', cluster, 1000);
  const after = [0, 1000, 2005, 2990, 4010].map((at, seq) => akka.heartbeat(at, seq, at));
  const computed = [5306.4967, 6066.7501, 6930.1519, 7815.0609, 8767.8814];
  after.forEach((tau, i) => expect(tau).toBeCloseTo(computed[i]!, 3));
});

test.each([
  [8010, 0.297053],
  [8510, 3.641261],
  [9000, 14.503633],
  [9300, 27.806256],
])('at %d ms, the level is %d', (now, level) => {
  const akka = createTestDetector('akka', cluster, 1000);
  [0, 1000, 2005, 2990, 4010].forEach((at, seq) => akka.heartbeat(at, seq, at));
  expect(akka.suspicion!(now)).toBeCloseTo(level, 5);
});

test('gives finite levels where the published formula overflows', () => {
  const akka = createTestDetector('akka', { ...cluster, threshold: 300 }, 1000);
  const tau = akka.heartbeat(0, 0, 0);
  expect(akka.suspicion!(tau)).toBeCloseTo(300, 6);
  expect(akka.suspicion!(1e6)).toBeGreaterThan(1e6);
});

test('ignores the gap that ends a suspicion', () => {
  const akka = createTestDetector('akka', { ...cluster, pause: '0ms' }, 1000);
  const beats = Array.from({ length: 20 }, (_, seq) => [seq, seq * 1000] as const);
  const after = [25_000, 26_000, 27_000, 28_000].map((at, i) => [25 + i, at] as const);
  expect(feedAndGetLastDeadline(akka, [...beats, ...after]) - 28_000).toBeCloseTo(1522.6, 1);
});

test('learns a gap that ends just before the deadline, but not one that ends at it', () => {
  // At φ = log10 2, the margin is 0 deviations.
  const params = { threshold: Math.log10(2), window: 2, pause: '50ms', firstEstimate: '100ms' };
  const timeoutAfterGap = (early: number) => {
    const akka = createTestDetector('akka', params);
    const at = akka.heartbeat(1000, 0, 1000) - early;
    return akka.heartbeat(at, 1, at) - at;
  };
  // Akka starts its window with two gaps around `firstEstimate`: 75 and 125 ms.
  expect(timeoutAfterGap(0)).toBeCloseTo((75 + 125) / 2 + 50, 6);
  expect(timeoutAfterGap(1)).toBeCloseTo((125 + 149) / 2 + 50, 6);
});
