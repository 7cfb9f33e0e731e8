import * as z from 'zod';
import { defineDetector, type FamilyState } from '../harness/base/detector.ts';
import { positiveDuration } from '../harness/base/util/unit-schemas.ts';
import type { DetectorListing } from './shared/listing.ts';

/**
 * Roberts' EWMA control chart, applied to gaps: suspect when the current gap would raise the weighted mean
 * above its control limit. Control charts detect drift: this one learns what is normal from the first gaps
 * and never updates it, and it allows a longer gap after short ones.
 */
export default defineDetector({
  name: 'control-chart',
  title: 'EWMA control chart',
  cite: 'Roberts, Control Chart Tests Based on Geometric Moving Averages, Technometrics 1(3), 1959',
  rule: 'suspect when the current silence, counted as a gap, would raise the moving average of the gaps above a limit. The limit is the normal mean gap plus `l` standard deviations of that average',
  formula: 'τ = T_last + (UCL − (1−λ)·z)/λ;  z ← λ·x + (1−λ)·z,  UCL = μ0 + l·σ0·√(λ/(2−λ)·(1 − (1−λ)^2k))',
  params: {
    l: z
      .number()
      .positive()
      .max(1000)
      .default(6)
      .describe('Control limit in standard deviations. Higher: fewer false positives, slower detection.'),
    lambda: z
      .number()
      .positive()
      .max(1)
      .default(0.2)
      .describe('Weight of the newest gap. Lower: detects small drifts, tolerates a single long gap.'),
    learn: z
      .int()
      .min(2)
      .max(1_000_000)
      .default(50)
      .describe(
        'Number of initial gaps that define the normal range. More: a more accurate mean and deviation.',
      ),
    mean: positiveDuration
      .optional()
      .describe(
        'Normal mean gap, instead of a measured one. Longer: fewer false positives, slower detection.',
      ),
    deviation: positiveDuration
      .optional()
      .describe(
        'Normal deviation, instead of a measured one. Longer: fewer false positives, slower detection.',
      ),
    minStd: positiveDuration
      .prefault('1ms')
      .describe(
        'Minimum measured deviation. Longer: fewer false positives with little jitter, slower detection.',
      ),
  },
  // The effect of an outage on the weighted mean decays to e⁻¹⁰ within 10 / lambda heartbeats. A mean or
  // deviation that was measured during the learning period is never forgotten.
  memory: ({ lambda, mean, deviation }) =>
    mean === undefined || deviation === undefined ? Number.POSITIVE_INFINITY : Math.ceil(10 / lambda),
  grid: () => ({ l: [2.7, 3, 4, 6, 8, 10], lambda: [0.05, 0.1, 0.2, 0.3] }),
  family: {
    param: 'l',
    margin: ({ l }) => l,
    create: (params, { interval }) => new Chart(params, interval),
  },
});

interface ChartParams {
  readonly lambda: number;
  readonly learn: number;
  readonly mean?: number | undefined;
  readonly deviation?: number | undefined;
  readonly minStd: number;
}

/**
 * The chart's state for one peer. During the learning period, the mean defaults to the nominal interval and
 * the deviation to a quarter of the interval.
 */
class Chart implements FamilyState {
  readonly #params: ChartParams;
  #last = Number.NaN;
  #learned = 0;
  #sum = 0;
  #squares = 0;
  #mean: number;
  #deviation: number;
  #weighted: number;
  /**
   * The term (1−λ)^2k of the control limit, where k numbers the next gap. The limit starts narrow, and widens
   * as this term falls to 0.
   */
  #startUp: number;
  centre = 0;
  spread = 0;

  constructor(params: ChartParams, interval: number) {
    this.#params = params;
    this.#mean = params.mean ?? interval;
    this.#deviation = params.deviation ?? interval / 4;
    this.#weighted = this.#mean;
    this.#startUp = (1 - params.lambda) ** 2;
  }

  heartbeat(at: number): void {
    if (!Number.isNaN(this.#last)) this.#learn(at - this.#last);
    this.#last = at;
    const { lambda } = this.#params;
    this.centre = at + (this.#mean - (1 - lambda) * this.#weighted) / lambda;
    this.spread = (this.#deviation * Math.sqrt((lambda / (2 - lambda)) * (1 - this.#startUp))) / lambda;
  }

  #learn(gap: number): void {
    const { lambda, learn, mean, deviation, minStd } = this.#params;
    if (this.#learned < learn && (mean === undefined || deviation === undefined)) {
      this.#learned++;
      const delta = gap - (this.#sum / Math.max(1, this.#learned - 1) || 0);
      this.#sum += gap;
      // Welford's algorithm avoids catastrophic cancellation.
      this.#squares += delta * (gap - this.#sum / this.#learned);
      if (this.#learned === learn) {
        this.#mean = mean ?? this.#sum / learn;
        this.#deviation = deviation ?? Math.max(minStd, Math.sqrt(this.#squares / learn));
        this.#weighted = this.#mean;
      }
      return;
    }
    this.#weighted += lambda * (gap - this.#weighted);
    this.#startUp *= (1 - lambda) ** 2;
    // Below this value, 1 − #startUp rounds to 1. Flushing to zero avoids slow arithmetic on denormal
    // numbers.
    if (this.#startUp < Number.EPSILON / 4) this.#startUp = 0;
  }
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ minStd: beats(0.1), l: 8 }),
  standings: { title: 'control chart', approach: 'learn the gap distribution', row: 23 },
  suiteParams: { 300: 'l=6,lambda=0.1,minStd=10.9ms', 500: 'l=6,lambda=0.1,minStd=25.4ms' },
};
