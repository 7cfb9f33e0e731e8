import { expect, test } from 'vitest';
import { createBuiltInDetector } from './testdata/vectors.ts';

/**
 * The polls at 1100, 1200, … each find a heartbeat, so the score goes 3, 6, 7, 7. Two polls without a
 * heartbeat leave 5. The next heartbeat adds 3, capped at 7.
 */
test('the score rises by 3 to 7 with each heartbeat, and falls by 1 with each read without one', () => {
  const detector = createBuiltInDetector('pull-score', {}, 100, 0);
  const deadlines = [1000, 1100, 1200, 1300, 1650].map((at, seq) => detector.heartbeat(at, seq, at));
  // The peer is suspected when its score falls to 2, which takes score − 2 polls after the last heartbeat was
  // seen.
  expect(deadlines).toEqual([1200, 1600, 1800, 1900, 2200]);
});

test('after an outage it starts again from 0, and two heartbeats between two reads count once', () => {
  const detector = createBuiltInDetector('pull-score', {}, 100, 0);
  for (const at of [1000, 1100, 1200]) detector.heartbeat(at, at, at);
  expect(detector.heartbeat(5010, 5010, 5010)).toBe(5200);
  expect(detector.heartbeat(5090, 5090, 5090)).toBe(5200);
});

test('reads fall anywhere between heartbeats', () => {
  // With a phase of 0.3, 30 ms of the period have passed, so the first poll is 70 ms later.
  expect(createBuiltInDetector('pull-score', {}, 100, 0.3).heartbeat(1000, 0, 0)).toBeCloseTo(1170, 9);
});

test('follows alive, gain, most and period', () => {
  const detector = createBuiltInDetector(
    'pull-score',
    { alive: 1, gain: 2, most: 4, period: '50ms' },
    100,
    0.2,
  );
  const deadlines = [1000, 1050, 1100, 1290, 1300].map((at, seq) => detector.heartbeat(at, seq, at));
  // The polls at 1040, 1090 and 1140 raise the score to 2, 4 and 4. Three polls without a heartbeat leave 1,
  // and the poll at 1340 raises it to 3.
  expect(deadlines).toEqual([1040 + 50, 1090 + 3 * 50, 1140 + 3 * 50, 1340 + 2 * 50, 1340 + 2 * 50]);
});
