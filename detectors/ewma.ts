import * as z from 'zod';
import { defineDetector, type FamilyState } from '../harness/base/detector.ts';
import { duration } from '../harness/base/util/unit-schemas.ts';
import type { DetectorListing } from './shared/listing.ts';

/**
 * Exponentially weighted mean and deviation of the gaps. It is similar to φ but needs no window, and adapts
 * to a changed network within 2/lambda heartbeats.
 */
export default defineDetector({
  name: 'ewma',
  title: 'EWMA moments',
  cite: 'Finch, Incremental calculation of weighted mean and variance, 2009; Roberts, Control Chart Tests Based on Geometric Moving Averages, Technometrics 1(3), 1959',
  rule: 'suspect when the silence exceeds the moving average of the gaps by `l` standard deviations, with more weight on recent gaps',
  formula: 'τ = T_last + m + l·max(√v, minStd);  d = x − m,  m ← m + λ·d,  v ← (1−λ)·(v + λ·d²)',
  params: {
    l: z
      .number()
      .positive()
      .max(1000)
      .default(6)
      .describe('Safety margin in standard deviations. Higher: fewer false positives, slower detection.'),
    lambda: z
      .number()
      .positive()
      .max(1)
      .default(0.1)
      .describe('Weight of the newest gap. Higher: adapts faster, forgets faster.'),
    minStd: duration
      .prefault('1ms')
      .describe(
        'Lower bound on the estimated deviation (jitter). Longer: fewer false positives with little jitter, slower detection.',
      ),
  },
  // After this many heartbeats, the effect of an outage on the variance has decayed to e⁻²⁰.
  memory: ({ lambda }) => Math.ceil(20 / lambda),
  grid: ({ interval }) => ({
    l: [2.7, 3, 4, 6, 8, 10],
    lambda: [0.05, 0.1, 0.125, 0.2, 0.3],
    minStd: [0.01, 0.05, 0.1].map((beats) => beats * interval),
  }),
  family: {
    param: 'l',
    margin: ({ l }) => l,
    create: ({ lambda, minStd }, { interval }) => new WeightedGap(lambda, minStd, interval),
  },
});

/**
 * Tracks the weighted mean and variance of the gaps. Until there are two gaps, the mean is the nominal
 * interval and the deviation is a quarter of the interval.
 */
class WeightedGap implements FamilyState {
  readonly #lambda: number;
  readonly #minStd: number;
  readonly #interval: number;
  #last = Number.NaN;
  #gaps = 0;
  #mean = 0;
  #variance = 0;
  centre = 0;
  spread = 0;

  constructor(lambda: number, minStd: number, interval: number) {
    this.#lambda = lambda;
    this.#minStd = minStd;
    this.#interval = interval;
  }

  heartbeat(at: number): void {
    if (!Number.isNaN(this.#last)) this.#learn(at - this.#last);
    this.#last = at;
    const hasEstimate = this.#gaps >= 2;
    this.centre = at + (hasEstimate ? this.#mean : this.#interval);
    this.spread = Math.max(this.#minStd, hasEstimate ? Math.sqrt(this.#variance) : this.#interval / 4);
  }

  #learn(gap: number): void {
    if (this.#gaps++ === 0) {
      this.#mean = gap;
      return;
    }
    const delta = gap - this.#mean;
    this.#mean += this.#lambda * delta;
    this.#variance = (1 - this.#lambda) * (this.#variance + this.#lambda * delta * delta);
  }
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ minStd: beats(0.1) }),
  standings: { title: 'moving average', approach: 'learn the gap distribution', row: 22 },
  suiteParams: { 300: 'l=6,lambda=0.1,minStd=25ms', 500: 'l=6,lambda=0.1,minStd=58.3ms' },
  papers: [
    {
      key: 'roberts1959',
      author: 'Roberts, S. W.',
      title: 'Control Chart Tests Based on Geometric Moving Averages',
      year: 1959,
      journal: 'Technometrics',
      issue: '1(3)',
    },
  ],
};
