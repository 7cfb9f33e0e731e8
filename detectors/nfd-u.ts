import { defineDetector } from '../harness/base/detector.ts';
import { duration } from '../harness/base/util/unit-schemas.ts';
import { SendTimeState } from './shared/arrivals.ts';
import type { DetectorListing } from './shared/listing.ts';
import { SAFETY_MARGIN_GRID, safetyMarginParam } from './shared/params.ts';

/**
 * Chen's detector for unsynchronized clocks and known expected arrival times. It behaves like `chen` with a
 * perfect estimate. It needs the true mean delay as a parameter, so it is not for production, but shows the
 * best that such an estimate can achieve.
 */
export default defineDetector({
  name: 'nfd-u',
  title: 'Chen NFD-U',
  cite: 'Chen, Toueg, Aguilera, On the Quality of Service of Failure Detectors, IEEE ToC 51(5), 2002, NFD-U',
  rule: 'suspect when a heartbeat is `alpha` later than expected (needs the mean network delay)',
  formula: 'τ = EA(ℓ+1) + alpha,  EA(ℓ+1) = time of sending + η + delay',
  params: {
    alpha: safetyMarginParam,
    delay: duration
      .prefault('0ms')
      .describe('True mean delay of a heartbeat. Too short: false positives. Too long: slower detection.'),
  },
  grid: ({ interval }) => ({ alpha: SAFETY_MARGIN_GRID.map((beats) => beats * interval) }),
  family: {
    param: 'alpha',
    margin: (params) => params.alpha,
    create: ({ delay }, { interval }) => new SendTimeState(interval + delay),
  },
});

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ alpha: beats(2) }),
  standings: { title: 'Chen NFD-U', approach: 'predict the next heartbeat', row: 6 },
  suiteParams: { 300: 'alpha=150ms', 500: 'alpha=350ms' },
};
