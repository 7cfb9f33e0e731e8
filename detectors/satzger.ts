import { defineDetector, type FamilyState } from '../harness/base/detector.ts';
import { positiveDuration } from '../harness/base/util/unit-schemas.ts';
import type { DetectorListing } from './shared/listing.ts';
import { DecayingHistogram } from './shared/moving-quantile.ts';
import { gapQuantileParam, gapScaleParam, gapWindowParam } from './shared/params.ts';

/** The maximum number of histogram bins, which bounds the memory per peer. The value is a judgement call. */
const MAX_BINS = 100_000;

/**
 * Satzger's adaptive accrual detector, with a histogram of the gaps. Its memory does not grow with the
 * window: to forget old gaps, it halves all counts every `window` gaps. Gaps are rounded up to the end of
 * their bin, and cut to `max`.
 */
export default defineDetector({
  name: 'satzger',
  title: 'Satzger (histogram)',
  cite: 'Satzger, Pietzowski, Trumler, Ungerer, A New Adaptive Accrual Failure Detector for Dependable Distributed Systems, SAC 2007',
  rule: 'suspect when the silence exceeds `scale` times the quantile `theta` of past gaps',
  formula: 'τ = T_last + scale · H(theta),  H the quantile of the histogram',
  params: {
    scale: gapScaleParam,
    theta: gapQuantileParam,
    bin: positiveDuration
      .prefault('1ms')
      .describe('Width of a histogram bin. Longer: less memory, but detection up to this much later.'),
    max: positiveDuration
      .prefault('10s')
      .describe('Longer gaps count as this long. Shorter: less memory, and outages have less effect.'),
    window: gapWindowParam(2).describe(
      'Number of gaps after which all counts are halved. More: a steadier timeout, but slower to forget.',
    ),
  },
  problem: ({ bin, max }) =>
    max / bin > MAX_BINS
      ? { param: 'bin', message: `too short for this max: needs more than ${MAX_BINS} bins` }
      : undefined,
  // An outage's gap is counted only once, so the next halving of the counts removes it.
  memory: ({ window }) => window,
  grid: () => ({ scale: [1, 1.1, 1.25, 1.5, 2, 3], theta: [0.5, 0.9, 0.95, 0.99, 1], window: [100, 1000] }),
  family: {
    param: 'scale',
    margin: (params) => params.scale,
    create: (params, { interval }) => new BinnedGap(params, interval),
  },
  threshold: (params) => params.theta,
});

interface HistogramParams {
  readonly scale: number;
  readonly theta: number;
  readonly bin: number;
  readonly max: number;
  readonly window: number;
}

/**
 * Keeps a histogram of the gaps. Until the first gap is measured, the nominal interval stands in for the
 * quantile.
 */
class BinnedGap implements FamilyState {
  readonly #gaps: DecayingHistogram;
  readonly #scale: number;
  readonly #bin: number;
  #last = Number.NaN;
  centre = 0;
  spread: number;

  constructor({ scale, theta, bin, max, window }: HistogramParams, interval: number) {
    this.#gaps = new DecayingHistogram(Math.ceil(max / bin) + 1, theta, window);
    this.#scale = scale;
    this.#bin = bin;
    this.spread = interval;
  }

  heartbeat(at: number): void {
    if (!Number.isNaN(this.#last)) {
      // The epsilon keeps floating-point error from moving a gap of exactly three bins into the fourth.
      this.#gaps.push(Math.max(0, Math.ceil((at - this.#last) / this.#bin - 1e-9)));
      this.spread = this.#gaps.bin * this.#bin;
    }
    this.#last = at;
    this.centre = at;
  }

  /** Returns the fraction of past gaps that the silence exceeds. */
  suspicion(now: number): number {
    const silence = (now - this.centre) / this.#scale;
    if (this.#gaps.total === 0) return silence < this.spread ? 0 : 1;
    return this.#gaps.fractionUpTo(Math.floor(silence / this.#bin + 1e-6));
  }
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ scale: 2, bin: beats(0.01), max: beats(100) }),
  standings: { title: 'Satzger', approach: 'learn the gap distribution', row: 18 },
  suiteParams: { 300: 'scale=2.5,theta=0.5', 500: 'scale=4.5,theta=0.5' },
  papers: [
    {
      key: 'satzger2007',
      author: 'Satzger, Benjamin and Pietzowski, Andreas and Trumler, Wolfgang and Ungerer, Theo',
      title: 'A New Adaptive Accrual Failure Detector for Dependable Distributed Systems',
      year: 2007,
      booktitle: 'ACM Symposium on Applied Computing (SAC)',
    },
  ],
};
