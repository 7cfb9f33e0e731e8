/** Parameters that several detectors share. */
import * as z from 'zod';
import { duration } from '../../harness/base/util/unit-schemas.ts';

/** Suspicion level on the φ scale: −log10 of the probability that a heartbeat arrives even later. */
export const phiThresholdParam = z
  .number()
  .positive()
  .max(1000)
  .default(8)
  .describe(
    'Suspicion level φ at which a peer is suspected. Higher: fewer false positives, slower detection.',
  );

/** Returns the schema of a `window` parameter: the number of heartbeat gaps that a detector remembers. */
export function gapWindowParam(min = 2, defaultSize = 1000): z.ZodDefault<z.ZodInt> {
  return z
    .int()
    .min(min)
    .max(1_000_000)
    .default(defaultSize)
    .describe(
      'Number of recent gaps in the window. More: a steadier timeout, but an outage slows detection for longer.',
    );
}

/**
 * The `scale` parameter of Satzger's detectors: the factor by which past gaps are multiplied before the
 * current silence is compared with them.
 */
export const gapScaleParam = z
  .number()
  .positive()
  .max(1000)
  .default(1.5)
  .describe('Factor by which past gaps are lengthened. Higher: fewer false positives, slower detection.');

/** Satzger's threshold: the fraction of past gaps that a silence must exceed. */
export const gapQuantileParam = z
  .number()
  .positive()
  .max(1)
  .default(0.99)
  .describe(
    'Fraction of past gaps that a silence must exceed. With 1, a silence must exceed the longest gap.',
  );

/** The number of past arrivals that Chen's estimate averages. */
export const arrivalWindowParam = z
  .int()
  .min(1)
  .max(1_000_000)
  .default(1000)
  .describe(
    'Number of heartbeats to average. More: a steadier timeout, but slower to adapt to a changed network.',
  );

/** Chen's safety margin: how long after the expected arrival a peer is suspected. */
export const safetyMarginParam = duration
  .prefault('500ms')
  .describe(
    'Safety margin after the expected arrival. Longer: fewer false positives, but detection is slower by the same amount.',
  );

/** The safety margins in the detectors' tuning grids, as multiples of the heartbeat interval. */
export const SAFETY_MARGIN_GRID: readonly number[] = [
  0, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 2, 3, 5, 10, 20,
];
