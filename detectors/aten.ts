import { defineDetector } from '../harness/base/detector.ts';
import { GapQuantileState } from './shared/arrivals.ts';
import type { DetectorListing } from './shared/listing.ts';
import { OrderStatisticWindow } from './shared/moving-quantile.ts';
import { gapQuantileParam, gapScaleParam, gapWindowParam } from './shared/params.ts';

/** One nanosecond, added to a silence so that rounding cannot make it shorter than an equally long gap. */
const ROUNDING_TOLERANCE_MS = 1e-6;

/**
 * Satzger's accrual detector as implemented in aten, the library that RabbitMQ's quorum queues use. It keeps
 * the exact gaps and assumes no distribution, so only `scale` lets it tolerate a silence longer than the
 * longest past gap. aten itself checks once per second; add `check=1s` to model that.
 */
export default defineDetector({
  name: 'aten',
  title: 'Satzger, exact (aten)',
  cite: 'src/aten_detect.erl, aten_detector.erl (rabbitmq/aten@d1c1ea8); Satzger, Pietzowski, Trumler, Ungerer, A New Adaptive Accrual Failure Detector for Dependable Distributed Systems, SAC 2007',
  rule: 'suspect when the silence exceeds `scale` times the quantile `theta` of the last `window` gaps',
  formula: 'τ = T_last + scale · S(k),  S(k) the k-th smallest gap, k = ⌈theta·n⌉',
  params: {
    scale: gapScaleParam,
    theta: gapQuantileParam,
    window: gapWindowParam(1),
  },
  memory: ({ window }) => window,
  grid: () => ({
    scale: [1, 1.1, 1.25, 1.5, 2, 3],
    theta: [0.5, 0.9, 0.95, 0.99, 1],
    window: [30, 100, 1000],
  }),
  family: {
    param: 'scale',
    margin: (params) => params.scale,
    create: ({ scale, theta, window }, { interval }) => new RankedGap(scale, theta, window, interval),
  },
  threshold: (params) => params.theta,
});

class RankedGap extends GapQuantileState {
  readonly #scale: number;
  readonly #gaps: OrderStatisticWindow;

  constructor(scale: number, theta: number, window: number, interval: number) {
    // The epsilon keeps floating-point error from rounding a whole rank, such as 0.9 · 10, up to the next
    // rank.
    const gaps = new OrderStatisticWindow(window, (count) => Math.max(1, Math.ceil(theta * count - 1e-9)));
    super(gaps, interval);
    this.#scale = scale;
    this.#gaps = gaps;
  }

  /** Returns the fraction of past gaps that the silence exceeds. Takes time linear in the window size. */
  suspicion(now: number): number {
    const silence = (now - this.centre) / this.#scale + ROUNDING_TOLERANCE_MS;
    if (this.#gaps.count === 0) return silence < this.spread ? 0 : 1;
    return this.#gaps.countUpTo(silence) / this.#gaps.count;
  }
}

export const listing: DetectorListing = {
  typicalParams: () => ({ scale: 2 }),
  standings: { title: 'RabbitMQ’s aten', approach: 'learn the gap distribution', row: 19 },
  suiteParams: { 300: 'scale=2.5,theta=0.5', 500: 'scale=4.5,theta=0.5' },
};
