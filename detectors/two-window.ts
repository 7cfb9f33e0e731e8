import { defineDetector, type FamilyState } from '../harness/base/detector.ts';
import { ArrivalEstimator } from './shared/arrivals.ts';
import type { DetectorListing } from './shared/listing.ts';
import { arrivalWindowParam, SAFETY_MARGIN_GRID, safetyMarginParam } from './shared/params.ts';

/**
 * Predicts the next arrival twice, from a short and from a long window of past arrivals, and uses the later
 * prediction. The short window reacts at once when the network slows down. The long window keeps the
 * prediction from moving earlier too soon afterwards.
 */
export default defineDetector({
  name: 'two-window',
  title: '2W-FD',
  cite: 'Tomsic, Sens, Garcia, Arantes, Sopena, 2W-FD: A Failure Detector Algorithm with QoS, IPDPS 2015',
  rule: 'suspect when a heartbeat is `alpha` later than expected. Its arrival is predicted from a short and from a long window of past arrivals, and the later prediction counts',
  formula: 'τ = max(EA_short(ℓ+1), EA_long(ℓ+1)) + alpha',
  params: {
    alpha: safetyMarginParam,
    short: arrivalWindowParam
      .default(1)
      .describe(
        'Number of heartbeats in the short window. Fewer: reacts faster when heartbeats become later.',
      ),
    long: arrivalWindowParam.describe(
      'Number of heartbeats in the long window. More: a steadier timeout, but slower to adapt to a faster network.',
    ),
  },
  memory: ({ short, long }) => Math.max(short, long),
  needsFixedSchedule: ({ short, long }) => Math.max(short, long) > 1,
  grid: ({ interval }) => ({ alpha: SAFETY_MARGIN_GRID.map((beats) => beats * interval), long: [100, 1000] }),
  family: {
    param: 'alpha',
    margin: (params) => params.alpha,
    create: ({ short, long }, { interval }) => new LaterArrival(short, long, interval),
  },
});

class LaterArrival implements FamilyState {
  readonly #short: ArrivalEstimator;
  readonly #long: ArrivalEstimator;
  centre = 0;
  readonly spread = 1;

  constructor(short: number, long: number, interval: number) {
    this.#short = new ArrivalEstimator(short, interval);
    this.#long = new ArrivalEstimator(long, interval);
  }

  heartbeat(at: number, seq: number): void {
    this.#short.push(at, seq);
    this.#long.push(at, seq);
    this.centre = Math.max(this.#short.of(seq + 1), this.#long.of(seq + 1));
  }
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ alpha: beats(2) }),
  standings: { title: '2W-FD', approach: 'predict the next heartbeat', row: 8 },
  suiteParams: { 300: 'alpha=150ms', 500: 'alpha=350ms' },
  papers: [
    {
      key: 'tomsic2015',
      author:
        'Tomsic, Alejandro Z. and Sens, Pierre and Garcia, João and Arantes, Luciana and Sopena, Julien',
      title: '2W-FD: A Failure Detector Algorithm with QoS',
      year: 2015,
      booktitle: 'IEEE International Parallel and Distributed Processing Symposium (IPDPS)',
    },
  ],
};
