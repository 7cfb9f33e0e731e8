import { type Detector, defineDetector } from '../harness/base/detector.ts';
import { RunningWindow } from '../harness/base/stats/moving-window.ts';
import type { DetectorListing } from './shared/listing.ts';
import { gapWindowParam, phiThresholdParam } from './shared/params.ts';
import { WeibullDistribution } from './shared/weibull.ts';

/**
 * Accrual detector for Weibull-distributed gaps. With shape 1 it equals `exponential`; the more regular the
 * gaps, the closer it comes to a fixed timeout of one gap. Unlike the paper, it fits the distribution by its
 * mean and deviation. The deviation is at least 1 % of the mean.
 */
export default defineDetector({
  name: 'weibull',
  title: 'Weibull accrual',
  cite: 'Liu, Wu, Li et al., A Weibull distribution accrual failure detector for cloud computing, PLoS ONE 12(3), 2017',
  rule: 'suspect when the probability of so long a silence falls to 10^−threshold, assuming that gaps are Weibull-distributed',
  formula: 'τ = T_last + scale · (threshold · ln 10)^(1/shape)',
  params: { threshold: phiThresholdParam, window: gapWindowParam() },
  memory: ({ window }) => window,
  grid: () => ({ threshold: [0.5, 1, 2, 3, 5, 8, 12, 16], window: [30, 100, 1000] }),
  threshold: ({ threshold }) => threshold,
  create: ({ threshold, window }, { interval }) => new WeibullGaps(threshold, window, interval),
});

/**
 * Fits a Weibull distribution to the recent gaps. Until there are two gaps, the mean is the nominal interval
 * and the deviation is a quarter of the interval.
 */
class WeibullGaps implements Detector {
  readonly #lnLevel: number;
  readonly #gaps: RunningWindow;
  readonly #interval: number;
  readonly #distribution = new WeibullDistribution();
  #last = Number.NaN;

  constructor(threshold: number, window: number, interval: number) {
    this.#lnLevel = Math.log(threshold * Math.LN10);
    this.#gaps = new RunningWindow(window);
    this.#interval = interval;
  }

  heartbeat(at: number): number {
    if (!Number.isNaN(this.#last)) this.#gaps.push(at - this.#last);
    this.#last = at;
    const { mean } = this.#gaps;
    // No Weibull distribution fits gaps that are all 0, as in a burst after an outage.
    if (this.#gaps.count >= 2 && mean > 0) this.#distribution.fit(mean, this.#gaps.deviation);
    else this.#distribution.fit(this.#interval, this.#interval / 4);
    return at + this.#distribution.silenceOf(this.#lnLevel);
  }

  suspicion(now: number): number {
    const silence = Math.max(0, now - this.#last);
    return this.#distribution.levelOf(silence) / Math.LN10;
  }
}

export const listing: DetectorListing = {
  typicalParams: () => ({ threshold: 8 }),
  standings: { title: 'Weibull accrual', approach: 'learn the gap distribution', row: 17 },
  suiteParams: { 300: 'threshold=16', 500: 'threshold=300' },
  papers: [
    {
      key: 'liu2017',
      author: 'Liu, Jiaxi and Wu, Zhibo and Wu, Jin and Dong, Jian and Zhao, Yao and Wen, Dongxin',
      title: 'A Weibull distribution accrual failure detector for cloud computing',
      year: 2017,
      journal: 'PLoS ONE',
      issue: '12(3)',
    },
  ],
};
