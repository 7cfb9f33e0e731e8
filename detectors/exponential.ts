import { defineDetector, type FamilyState } from '../harness/base/detector.ts';
import { RunningWindow } from '../harness/base/stats/moving-window.ts';
import type { DetectorListing } from './shared/listing.ts';
import { gapWindowParam, phiThresholdParam } from './shared/params.ts';

/**
 * Accrual detector for exponentially distributed gaps: only the mean gap counts, and jitter has no effect.
 * The paper defines the suspicion level as E = 1 − 10^−φ. Floating point rounds E to 1 above φ = 16, so this
 * detector uses φ instead. Cassandra's detector is the same, except that it ignores long gaps.
 */
export default defineDetector({
  name: 'exponential',
  title: 'ED (exponential accrual)',
  cite: 'Xiong, Défago, ED FD: Improving the Phi Accrual Failure Detector, JAIST IS-RR-2007-007, 2007',
  rule: 'suspect when the probability of so long a silence falls to 10^−threshold, assuming that gaps are exponentially distributed',
  formula: 'τ = T_last + threshold · ln 10 · mean  (= T_last − mean · ln(1 − E))',
  params: { threshold: phiThresholdParam.default(2), window: gapWindowParam(1) },
  memory: ({ window }) => window,
  grid: () => ({ threshold: [0.301, 1, 2, 3, 5, 8], window: [30, 100, 1000] }),
  family: {
    param: 'threshold',
    margin: ({ threshold }) => threshold * Math.LN10,
    level: (means) => means / Math.LN10,
    create: ({ window }, { interval }) => new MeanGap(window, interval),
  },
});

/** Tracks the mean gap. The nominal interval stands in for the mean until the first gap is measured. */
class MeanGap implements FamilyState {
  readonly #gaps: RunningWindow;
  readonly #interval: number;
  #last = Number.NaN;
  centre = 0;
  spread = 0;

  constructor(window: number, interval: number) {
    this.#gaps = new RunningWindow(window);
    this.#interval = interval;
  }

  heartbeat(at: number): void {
    if (!Number.isNaN(this.#last)) this.#gaps.push(at - this.#last);
    this.#last = at;
    this.centre = at;
    this.spread = this.#gaps.count > 0 ? this.#gaps.mean : this.#interval;
  }
}

export const listing: DetectorListing = {
  typicalParams: () => ({ threshold: 1 }),
  standings: { title: 'exponential accrual', approach: 'learn the gap distribution', row: 16 },
  suiteParams: { 300: 'threshold=1.09', 500: 'threshold=1.95' },
  papers: [
    {
      key: 'xiong2007',
      author: 'Xiong, Naixue and Défago, Xavier',
      title: 'ED FD: Improving the Phi Accrual Failure Detector',
      year: 2007,
      institution: 'Japan Advanced Institute of Science and Technology',
      number: 'IS-RR-2007-007',
    },
  ],
};
