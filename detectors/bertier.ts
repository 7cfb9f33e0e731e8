import * as z from 'zod';
import { defineDetector, type FamilyState } from '../harness/base/detector.ts';
import { ArrivalEstimator } from './shared/arrivals.ts';
import type { DetectorListing } from './shared/listing.ts';
import { arrivalWindowParam } from './shared/params.ts';

/**
 * Predicts the next arrival as Chen's detector does, and adds a margin that adapts to the prediction error,
 * like TCP's retransmission timer. It is designed for local networks with little loss, and suspects early,
 * because the margin is only a few times the mean error. The margin can be negative after early heartbeats;
 * as in the paper, it is not clamped.
 */
export default defineDetector({
  name: 'bertier',
  title: 'Bertier',
  cite: 'Bertier, Marin, Sens, Implementation and Performance Evaluation of an Adaptable Failure Detector, DSN 2002',
  rule: 'suspect when a heartbeat misses its predicted arrival by more than a margin. The margin is `beta` times the mean prediction error, plus `phi` times the mean absolute error',
  formula:
    'τ = EA(ℓ+1) + beta·delay + phi·var;  e = A − EA − delay,  delay ← delay + gamma·e,  var ← var + gamma·(|e| − var)',
  params: {
    phi: z
      .number()
      .min(0)
      .max(1000)
      .default(4)
      .describe('Safety margin in mean absolute errors. Higher: fewer false positives, slower detection.'),
    beta: z
      .number()
      .min(0)
      .max(10)
      .default(1)
      .describe(
        'Fraction of the mean prediction error to add to the expected arrival. With 0, only `phi` sets the margin.',
      ),
    gamma: z
      .number()
      .positive()
      .max(1)
      .default(0.1)
      .describe('Weight of the newest error. Higher: adapts faster, forgets faster.'),
    window: arrivalWindowParam,
  },
  memory: ({ window, gamma }) => Math.max(window, Math.ceil(10 / gamma)),
  needsFixedSchedule: ({ window }) => window > 1,
  grid: () => ({ phi: [1, 2, 4, 8, 16], gamma: [0.01, 0.05, 0.1, 0.2], beta: [0, 1] }),
  family: {
    param: 'phi',
    margin: ({ phi }) => phi,
    create: ({ window, beta, gamma }, { interval }) => new PredictionError(window, interval, beta, gamma),
  },
});

class PredictionError implements FamilyState {
  readonly #expected: ArrivalEstimator;
  readonly #beta: number;
  readonly #gamma: number;
  #delay = 0;
  #hasHeartbeat = false;
  centre = 0;
  spread = 0;

  constructor(window: number, interval: number, beta: number, gamma: number) {
    this.#expected = new ArrivalEstimator(window, interval);
    this.#beta = beta;
    this.#gamma = gamma;
  }

  heartbeat(at: number, seq: number): void {
    if (this.#hasHeartbeat) {
      // The error is measured against the expected arrival. Measuring it against the deadline would give
      // shorter margins.
      const error = at - this.#expected.of(seq) - this.#delay;
      this.#delay += this.#gamma * error;
      this.spread += this.#gamma * (Math.abs(error) - this.spread);
    }
    this.#hasHeartbeat = true;
    this.#expected.push(at, seq);
    this.centre = this.#expected.of(seq + 1) + this.#beta * this.#delay;
  }
}

export const listing: DetectorListing = {
  typicalParams: () => ({ phi: 16 }),
  standings: { title: 'Bertier', approach: 'predict the next heartbeat', row: 11 },
  suiteParams: { 300: 'phi=385,beta=0', 500: 'phi=896,beta=0' },
  papers: [
    {
      key: 'bertier2002',
      author: 'Bertier, Marin and Marin, Olivier and Sens, Pierre',
      title: 'Implementation and Performance Evaluation of an Adaptable Failure Detector',
      year: 2002,
      booktitle: 'International Conference on Dependable Systems and Networks (DSN)',
    },
  ],
};
