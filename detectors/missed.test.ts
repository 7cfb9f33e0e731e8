import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';

function deadlines(params: Record<string, unknown>, arrivals: number[], phase = 0) {
  const missed = createTestDetector('missed', params, 100, phase);
  return arrivals.map((at, seq) => missed.heartbeat(at, seq, at));
}

test('a timer suspects grace + misses·period after the last heartbeat', () => {
  expect(deadlines({ misses: 3, period: '50ms', grace: '20ms' }, [1000, 1333], 0.25)).toEqual([1170, 1503]);
});

test('the level is the number of periods missed since the grace ended', () => {
  const missed = createTestDetector('missed', { period: '50ms', grace: '20ms' });
  missed.heartbeat(1000, 0, 1000);
  expect([1020, 1145].map((now) => missed.suspicion!(now))).toEqual([0, 2.5]);
});

test.each(['slot', 'bitmap'])('%s counts from the first check after the heartbeat, without grace', (mode) => {
  // The detector checks at 975, 1075, 1175 ms and so on.
  expect(deadlines({ mode, misses: 3, grace: '20ms' }, [1000, 1074, 1075], 0.25)).toEqual([1375, 1375, 1475]);
});

// The checks after these heartbeats are at 1100, 1200, 1500, 1500 and 1800 ms. Two periods are missed before
// the heartbeat at 1450, and two more before 1750.
test.each([
  ['on-success', [0, 0, 0, 0, 0]],
  ['never', [0, 0, 2, 2, 4]],
  ['leaky-bucket', [0, 0, 1, 0, 1]],
])('with reset=%s, the counts %j remain after the heartbeats', (reset, kept) => {
  expect(deadlines({ mode: 'slot', misses: 5, reset }, [1000, 1150, 1450, 1460, 1750])).toEqual(
    [1100, 1200, 1500, 1500, 1800].map((slotEnd, i) => slotEnd + (5 - kept[i]!) * 100),
  );
});
