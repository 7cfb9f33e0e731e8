import { expect, test } from 'vitest';
import { SpyDetector, scriptedDetector } from '../testdata/inner-detectors.ts';
import health from './health.ts';

const context = { interval: 100 };

test('the highest score is an integer from 1 to 1000', () => {
  expect([0, 1, 1.5, 1000, 1001].filter((score) => health.value.safeParse(score).success)).toEqual([1, 1000]);
});

test('heartbeats before the first are not missed', () => {
  expect(health.wrap(new SpyDetector(), 8, context).heartbeat(1000, 5, 1000)).toBe(1150);
});

test('a missed heartbeat and a heartbeat at the deadline each add 1 to the score', () => {
  const detector = health.wrap(new SpyDetector(), 8, context);
  expect(detector.heartbeat(1000, 0, 1000)).toBe(1000 + 150);
  expect(detector.heartbeat(1100, 2, 1100)).toBe(1100 + 2 * 150);
  expect(detector.heartbeat(1400, 3, 1400)).toBe(1400 + 3 * 150);
  expect(detector.heartbeat(1849, 4, 1849)).toBe(1849 + 2 * 150);
});

test('does not move a deadline that has passed', () => {
  const detector = health.wrap(scriptedDetector([1150, 1190]), 8, context);
  detector.heartbeat(1000, 0, 1000);
  expect(detector.heartbeat(1200, 2, 1200)).toBe(1190);
});

test('each pause adds 1 to the score, up to the highest', () => {
  const detector = health.wrap(scriptedDetector([1150]), 2, context);
  detector.heartbeat(1000, 0, 1000);
  expect([1010, 1030, 1050].map((from) => detector.stalled!(from, from + 10))).toEqual([1300, 1450, 1450]);
});

test('multiplies the timeout that the wrapped detector has after a pause', () => {
  const detector = health.wrap(new SpyDetector(), 8, context);
  detector.heartbeat(1000, 0, 1000);
  expect(detector.stalled!(1100, 1200)).toBe(1000 + 2 * 230);
});
