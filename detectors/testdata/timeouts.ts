/** Helpers for timeouts that are computed by hand. */
import { expect } from 'vitest';
import type { Detector } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model.ts';

/** Not 0, where the sum and the difference of two times are equal. */
const FIRST_ARRIVAL: Ms = 1000;

/** The time from arrival to deadline, after the first heartbeat and after each gap. No heartbeat is lost. */
export function timeoutsAfter(detector: Detector, gaps: readonly Ms[]): Ms[] {
  let at = FIRST_ARRIVAL;
  return [0, ...gaps].map((gap, seq) => {
    at += gap;
    return detector.heartbeat(at, seq, at) - at;
  });
}

/** Matches a list of these numbers, to six decimals. */
export function closeTo(expected: readonly number[]): unknown[] {
  return expected.map((value) => expect.closeTo(value, 6));
}
