import { expect, test } from 'vitest';
import {
  CLEAN_HEARTBEATS,
  createTestDetector,
  feedAndGetLastDeadline,
  LOSSY_HEARTBEATS,
} from '../harness/dev/testing/heartbeats.ts';

test.each([
  [5, '50ms', CLEAN_HEARTBEATS, 2050.2],
  [5, '50ms', LOSSY_HEARTBEATS, 2161.6],
  [1000, '0ms', CLEAN_HEARTBEATS, 2000.3],
  [1000, '0ms', LOSSY_HEARTBEATS, 2107.875],
] as const)(
  'with window %d and alpha %s, the deadline matches the result by hand',
  (window, alpha, beats, tau) => {
    expect(feedAndGetLastDeadline(createTestDetector('chen', { window, alpha }), beats)).toBeCloseTo(tau, 9);
  },
);

test('equals a fixed timeout of interval + alpha with a window of one heartbeat', () => {
  const chen = createTestDetector('chen', { window: 1, alpha: '70ms' });
  for (const [seq, at] of LOSSY_HEARTBEATS) expect(chen.heartbeat(at, seq, 0)).toBeCloseTo(at + 170, 9);
});

test('keeps suspecting after a heartbeat that arrives later than the next one should', () => {
  const chen = createTestDetector('chen', { alpha: '50ms' });
  for (let seq = 0; seq < 20; seq++) chen.heartbeat(seq * 100, seq, seq * 100);
  const at = 20 * 100 + 400;
  expect(chen.heartbeat(at, 20, 2000)).toBeLessThan(at);
});

test('averages the last heartbeats that were received, also overtaken ones', () => {
  const chen = createTestDetector('chen', { window: 3, alpha: '50ms' });
  const hear = (at: number, seq: number): number => chen.heartbeat(at, seq, 100 * seq);
  hear(10, 0);
  hear(230, 2);
  chen.overtaken!(290, 1, 100);
  // The heartbeats in the window arrived 30, 190 and 20 ms after they were due.
  expect(hear(320, 3)).toBeCloseTo(400 + (30 + 190 + 20) / 3 + 50, 9);
});
