import { expect, test } from 'vitest';
import { scriptedDetector } from '../testdata/inner-detectors.ts';
import check from './check-interval.ts';

/**
 * The detector checks at 975, 1075, 1175 ms and so on. The first heartbeat arrives at 1000, so its deadline
 * of 1050 takes effect at 1075.
 */
test.each([
  ['a deadline at a check is noticed at that check', 1060, 1175, 1175],
  ['a deadline just after a check is noticed at the next', 1060, 1176, 1275],
  ['a stale heartbeat leaves a trusted peer trusted until the next check', 1074, 900, 1075],
  ['a stale heartbeat at the check leaves the peer suspected', 1075, 900, 900],
  ['a heartbeat at its own deadline leaves the peer suspected', 1080, 1080, 1080],
  ['a fresh heartbeat ends a suspicion until the next check', 1080, 1081, 1175],
])('%s', (_, at, innerDeadline, deadline) => {
  const detector = check.wrap(scriptedDetector([1050, innerDeadline]), 100, { interval: 100, phase: 0.25 });
  expect(detector.heartbeat(1000, 0, 1000)).toBe(1075);
  expect(detector.heartbeat(at, 1, at)).toBe(deadline);
});
