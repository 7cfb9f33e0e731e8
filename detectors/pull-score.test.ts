import { expect, test } from 'vitest';
import { createBuiltInDetector } from './testdata/vectors.ts';

/**
 * Reads at 1100, 1200, … see heartbeats: the score goes 3, 6, 7, 7. Two reads without one leave 5, which
 * counts as 4, and 3 more make 7.
 */
test('the score rises by 3 to 7 with each heartbeat, and falls by 1 with each read without one', () => {
  const detector = createBuiltInDetector('pull-score', {}, 100, 0);
  const deadlines = [1000, 1100, 1200, 1300, 1650].map((at, seq) => detector.heartbeat(at, seq, at));
  // score − 2 reads after the one that sees the heartbeat, the score is 2
  expect(deadlines).toEqual([1200, 1600, 1800, 1900, 2200]);
});

test('after an outage it starts again from 0, and two heartbeats between two reads count once', () => {
  const detector = createBuiltInDetector('pull-score', {}, 100, 0);
  for (const at of [1000, 1100, 1200]) detector.heartbeat(at, at, at);
  expect(detector.heartbeat(5010, 5010, 5010)).toBe(5200);
  expect(detector.heartbeat(5090, 5090, 5090)).toBe(5200);
});

test('reads fall anywhere between heartbeats', () => {
  // 30 ms of a period are over, so the first read is 70 ms later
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
  // the reads at 1040, 1090 and 1140 raise the score to 2, 4 and 4; three without a heartbeat leave 1; the
  // one at 1340 makes 3
  expect(deadlines).toEqual([1040 + 50, 1090 + 3 * 50, 1140 + 3 * 50, 1340 + 2 * 50, 1340 + 2 * 50]);
});
