import { expect, test } from 'vitest';
import {
  CLEAN_HEARTBEATS,
  createTestDetector,
  feedAndGetLastDeadline,
  LOSSY_HEARTBEATS,
} from '../harness/dev/testing/heartbeats.ts';
import { closeToEach, timeoutsAfterGaps } from './testdata/timeouts.ts';

test.each([
  [1, CLEAN_HEARTBEATS, 1899 + 103.222261],
  [3, CLEAN_HEARTBEATS, 1899 + 107.92672],
  [8, CLEAN_HEARTBEATS, 2013.485953],
  [1, LOSSY_HEARTBEATS, 2003 + 214.979707],
  [3, LOSSY_HEARTBEATS, 2003 + 316.16295],
  [8, LOSSY_HEARTBEATS, 2003 + 457.238572],
] as const)('reaches threshold %d when the normal distribution says', (threshold, beats, tau) => {
  expect(feedAndGetLastDeadline(createTestDetector('phi', { threshold }), beats)).toBeCloseTo(tau, 5);
});

test.each([
  [100, 0.316086],
  [105, 1.607201],
  [110, 4.295189],
  [120, 14.276042],
])('after %d ms of silence the level is %d', (silence, level) => {
  const phi = createTestDetector('phi');
  feedAndGetLastDeadline(phi, CLEAN_HEARTBEATS);
  expect(phi.suspicion!(1899 + silence)).toBeCloseTo(level, 5);
});

test('reaches levels for which the plain formula lacks precision', () => {
  const beats = CLEAN_HEARTBEATS;
  const at40 = feedAndGetLastDeadline(createTestDetector('phi', { threshold: 40 }), beats);
  const at100 = feedAndGetLastDeadline(createTestDetector('phi', { threshold: 100 }), beats);
  // The timeout is the mean gap (99.888889 ms) plus 21.273453561 standard deviations of 2.601044 ms.
  expect(at100).toBeCloseTo(1899 + 99.888889 + 21.273453561 * 2.601044, 3);
  expect(at40).toBeLessThan(at100);
});

test('keeps a margin without jitter if minStd is set', () => {
  const even = Array.from({ length: 20 }, (_, seq) => [seq, seq * 100] as const);
  expect(feedAndGetLastDeadline(createTestDetector('phi', { minStd: '10ms' }), even)).toBeCloseTo(
    1900 + 100 + 56.12,
    2,
  );
  expect(feedAndGetLastDeadline(createTestDetector('phi', {}), even)).toBeCloseTo(2000, 9);
});

test('learns the gap of an outage, which delays the detection of the next crash', () => {
  const heartbeats = Array.from({ length: 50 }, (_, seq) => [seq, seq * 100] as const);
  const after = Array.from({ length: 5 }, (_, i) => [150 + i, 15_000 + i * 100] as const);
  const phi = createTestDetector('phi', { minStd: '10ms' });
  const before = feedAndGetLastDeadline(phi, heartbeats) - 4900;
  const afterwards = feedAndGetLastDeadline(phi, after) - 15_400;
  expect(before).toBeLessThan(160);
  expect(afterwards).toBeGreaterThan(5000);
});

test('uses the interval and a quarter of it until there are two gaps, then the gaps in the window', () => {
  // P(Z > 1) = 0.158655…, so the margin is one deviation.
  const phi = createTestDetector('phi', {
    threshold: -Math.log10(0.158_655_253_931_457),
    window: 2,
    minStd: '5ms',
  });
  expect(timeoutsAfterGaps(phi, [80, 140, 140])).toEqual(
    closeToEach([100 + 25, 100 + 25, 110 + 30, 140 + 5]),
  );
});
