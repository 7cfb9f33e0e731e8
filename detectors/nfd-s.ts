import { defineDetector } from '../harness/base/detector.ts';
import { duration } from '../harness/base/util/unit-schemas.ts';
import { SendTimeState } from './shared/arrivals.ts';
import type { DetectorListing } from './shared/listing.ts';

/**
 * Chen's detector for synchronized clocks. Deadlines follow the sending schedule, so detection takes at most
 * one interval plus `delta`, whatever the delays. Real systems rarely have synchronized clocks, so use this
 * detector as a reference for the others.
 */
export default defineDetector({
  name: 'nfd-s',
  title: 'Chen NFD-S',
  cite: 'Chen, Toueg, Aguilera, On the Quality of Service of Failure Detectors, IEEE ToC 51(5), 2002, NFD-S',
  rule: 'suspect when a heartbeat has not arrived `delta` after it was due to be sent (needs synchronized clocks)',
  formula: 'τ = σ(ℓ+1) + delta,  σ(ℓ+1) = time of sending + η',
  params: {
    delta: duration
      .prefault('500ms')
      .describe(
        'Time from sending to suspicion. Longer: fewer false positives, but detection is slower by the same amount.',
      ),
  },
  grid: ({ interval }) => ({
    delta: [0.1, 0.25, 0.5, 1, 1.5, 2, 3, 5, 10, 20].map((beats) => beats * interval),
  }),
  family: {
    param: 'delta',
    margin: ({ delta }) => delta,
    create: (_, { interval }) => new SendTimeState(interval),
  },
});

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ delta: beats(2) }),
  standings: { title: 'Chen NFD-S', approach: 'predict the next heartbeat', row: 5 },
  suiteParams: { 300: 'delta=150ms', 500: 'delta=350ms' },
};
