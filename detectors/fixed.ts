import { defineDetector, type FamilyState } from '../harness/base/detector.ts';
import { positiveDuration } from '../harness/base/util/unit-schemas.ts';
import type { DetectorListing } from './shared/listing.ts';

/** Suspects after a fixed silence, as most systems do: the baseline for every other detector. */
export default defineDetector({
  name: 'fixed',
  title: 'fixed timeout',
  cite: 'folklore; the "common algorithm" of Chen, Toueg, Aguilera, On the Quality of Service of Failure Detectors, IEEE ToC 51(5), 2002',
  rule: 'suspect when no heartbeat arrives for `timeout`',
  formula: 'τ = T_last + timeout',
  params: {
    timeout: positiveDuration
      .prefault('1s')
      .describe(
        'Time without a heartbeat before a peer is suspected. Longer: fewer false positives, but detection is slower by the same amount.',
      ),
  },
  grid: ({ interval }) => ({
    timeout: [1.05, 1.1, 1.25, 1.5, 2, 3, 4, 5, 8, 10, 15, 20].map((beats) => beats * interval),
  }),
  family: {
    param: 'timeout',
    margin: ({ timeout }) => timeout,
    create: () => new LastArrival(),
  },
});

class LastArrival implements FamilyState {
  centre = 0;
  readonly spread = 1;

  heartbeat(at: number): void {
    this.centre = at;
  }
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ timeout: beats(3) }),
  standings: { title: 'fixed timeout', approach: 'wait a fixed time', row: 1 },
  suiteParams: { 300: 'timeout=250ms', 500: 'timeout=450ms' },
};
