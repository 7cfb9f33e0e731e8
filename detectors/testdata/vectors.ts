/**
 * Expected values, computed independently from the formulas in papers and source code, and helpers to compare
 * with them.
 */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { Detector } from '../../harness/base/detector.ts';
import { detectors } from '../index.ts';

// biome-ignore lint/suspicious/noExplicitAny: nested objects of numbers
export const referenceVectors: any = JSON.parse(
  readFileSync(new URL('./vectors.json', import.meta.url), 'utf8'),
);
/** Three test traces, as lists of `[sequence number, arrival time]`. */
export const { T1, T2, T3 } = referenceVectors.traces as Record<'T1' | 'T2' | 'T3', [number, number][]>;

/**
 * Asserts that `actual` matches a reference value.
 * @param decimals the number of decimals to which `expected` was rounded
 */
export function expectNearReference(what: string, actual: number, expected: number, decimals = 6): void {
  const error = Math.abs(actual - expected);
  expect(error, `${what}: expected ${expected}, got ${actual}`).toBeLessThanOrEqual(
    0.501 * 10 ** -decimals + 1e-9 * Math.abs(expected),
  );
}

/** Creates a built-in detector by name. */
export function createBuiltInDetector(
  name: string,
  params: Record<string, unknown> = {},
  interval = 100,
  phase = 0,
): Detector {
  const definition = detectors[name]!;
  return definition.create(definition.params.parse(params) as Record<string, unknown>, { interval, phase });
}

/**
 * Feeds a trace to the detector, and returns the deadline after each heartbeat.
 * @param first the send time of heartbeat 0
 */
export function feedTrace(detector: Detector, trace: readonly [number, number][], first = 1000): number[] {
  return trace.map(([seq, at]) => detector.heartbeat(at, seq, first + 100 * seq));
}

/** Returns the deadline of a built-in detector after the last heartbeat of a trace. */
export function deadlineAfterTrace(
  name: string,
  params: Record<string, unknown>,
  trace: readonly [number, number][],
  phase = 0,
) {
  return feedTrace(createBuiltInDetector(name, params, 100, phase), trace).at(-1)!;
}
