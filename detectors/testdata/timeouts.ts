/** Helpers for tests that compare a detector's timeouts with values worked out from its formula. */
import { expect } from 'vitest';
import type { Detector } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';

/**
 * The first heartbeat does not arrive at 0, because that would hide a bug that adds a time instead of
 * subtracting it.
 */
const FIRST_ARRIVAL_MS: Ms = 1000;

/**
 * Feeds the detector heartbeats with the given gaps and no loss. Returns the timeout after each heartbeat,
 * including the first.
 */
export function timeoutsAfterGaps(detector: Detector, gaps: readonly Ms[]): Ms[] {
  let at = FIRST_ARRIVAL_MS;
  return [0, ...gaps].map((gap, seq) => {
    at += gap;
    return detector.heartbeat(at, seq, at) - at;
  });
}

/** Returns matchers that compare a list with `expected`, to six decimals. */
export function closeToEach(expected: readonly number[]): unknown[] {
  return expected.map((value) => expect.closeTo(value, 6));
}
