/** Parameters that several detectors share. */
import * as z from 'zod';
import { duration } from '../../harness/base/util/units.ts';

/** Suspicion level on the φ scale: −log10 of the probability that a heartbeat arrives even later. */
export const phiThreshold = z
  .number()
  .positive()
  .max(1000)
  .default(8)
  .describe(
    'Suspicion level φ at which a peer is suspected. Higher: fewer false positives, slower detection.',
  );

/** How many gaps between heartbeats a detector remembers. */
export function gapWindow(least = 2, byDefault = 1000): z.ZodDefault<z.ZodInt> {
  return z
    .int()
    .min(least)
    .max(1_000_000)
    .default(byDefault)
    .describe(
      'Number of recent gaps in the window. More: a steadier timeout, but an outage slows detection for longer.',
    );
}

/** Satzger's factor: a silence exceeds a past gap when it is this many times as long. */
export const scale = z
  .number()
  .positive()
  .max(1000)
  .default(1.5)
  .describe('Factor by which past gaps are lengthened. Higher: fewer false positives, slower detection.');

/** Satzger's threshold: the share of past gaps that a silence exceeds. */
export const theta = z
  .number()
  .positive()
  .max(1)
  .default(0.99)
  .describe(
    'Fraction of past gaps that a silence must exceed. With 1, a silence must exceed the longest gap.',
  );

export const arrivalWindow = z
  .int()
  .min(1)
  .max(1_000_000)
  .default(1000)
  .describe(
    'Number of heartbeats to average. More: a steadier timeout, but slower to adapt to a changed network.',
  );

export const alpha = duration
  .prefault('500ms')
  .describe(
    'Safety margin after the expected arrival. Longer: fewer false positives, but detection is slower by the same amount.',
  );

/** Safety margins worth trying, as multiples of the interval. */
export const MARGINS: readonly number[] = [0, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 2, 3, 5, 10, 20];
