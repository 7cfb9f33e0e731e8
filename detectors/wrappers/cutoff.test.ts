import { expect, test } from 'vitest';
import { SpyDetector } from '../testdata/inner-detectors.ts';
import cutoff from './cutoff.ts';

test('accepts heartbeats with a delay of exactly the cutoff, also overtaken ones, and no slower ones', () => {
  const inner = new SpyDetector();
  const detector = cutoff.wrap(inner, 20, { interval: 100 });
  expect(detector.heartbeat(1020, 2, 1000)).toBe(1170);
  expect(detector.heartbeat(1121, 3, 1100)).toBe(1170);
  detector.overtaken!(1130, 0, 1110);
  detector.overtaken!(1131, 1, 1110);
  expect(inner.heartbeats).toEqual([[1020, 2, 1000]]);
  expect(inner.overtakenHeartbeats).toEqual([[1130, 0, 1110]]);
});
