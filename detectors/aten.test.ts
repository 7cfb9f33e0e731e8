import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

test('the timeout is scale times the gap of rank ⌈theta·n⌉ in the window', () => {
  const aten = createTestDetector('aten', { scale: 2, theta: 0.5, window: 4 });
  // The first timeout is based on the interval. The others use the gap of rank 1 of 1, 1 of 2, 2 of 3 and 2
  // of 4, and then 2 of 4 after the first gap has left the window.
  expect(timeoutsAfterGaps(aten, [10, 40, 30, 20, 50])).toEqual([200, 20, 20, 60, 40, 60]);
});

test('rounding does not raise the rank', () => {
  const gaps = Array.from({ length: 25 }, (_, i) => i + 1);
  // In floating point, 0.28 · 25 is 7.000000000000001, which must not round up to rank 8.
  expect(timeoutsAfterGaps(createTestDetector('aten', { scale: 1, theta: 0.28 }), gaps).at(-1)).toBe(7);
});

test('a tiny theta takes the shortest gap', () => {
  expect(timeoutsAfterGaps(createTestDetector('aten', { scale: 1, theta: 1e-12 }), [30, 20, 40])).toEqual([
    100, 30, 20, 20,
  ]);
});

test('before the first gap, the level jumps to 1 after scale times the interval', () => {
  const aten = createTestDetector('aten', { scale: 2 });
  aten.heartbeat(1000, 0, 1000);
  expect([1199, 1200].map((now) => aten.suspicion!(now))).toEqual([0, 1]);
});

test('the level is the share of scaled gaps that the silence has reached', () => {
  const aten = createTestDetector('aten', { scale: 2 });
  timeoutsAfterGaps(aten, [10, 40, 30, 20]);
  expect([19, 20, 59, 60, 80].map((silence) => aten.suspicion!(1100 + silence))).toEqual([
    0, 0.25, 0.5, 0.75, 1,
  ]);
});
