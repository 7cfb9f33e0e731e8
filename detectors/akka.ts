import { type Detector, defineDetector } from '../harness/base/detector.ts';
import { RunningWindow } from '../harness/base/stats/moving-window.ts';
import { inverseLogisticPhi, logisticPhi } from '../harness/base/stats/normal.ts';
import { duration, positiveDuration } from '../harness/base/util/unit-schemas.ts';
import type { DetectorListing } from './shared/listing.ts';
import { gapWindowParam, phiThresholdParam } from './shared/params.ts';

/** Beyond this level, Akka's probability rounds to 0, and its φ is infinite. A higher threshold acts alike. */
const MAX_PHI = Math.log10(2) - Math.log10(Number.MIN_VALUE);

/**
 * φ accrual as implemented in Akka and Pekko. It approximates the tail of the normal distribution, adds a
 * pause to the mean and has a minimum deviation. It ignores the gap that ends a suspicion, so an outage does
 * not delay the detection of the next crash. Two differences from Akka: one formula that cannot overflow
 * replaces Akka's two branches, and gaps are not rounded to whole milliseconds.
 */
export default defineDetector({
  name: 'akka',
  title: 'φ accrual (Akka)',
  cite: 'akka-remote/src/main/scala/akka/remote/PhiAccrualFailureDetector.scala (akka/akka@9892c5e)',
  rule: 'suspect when the suspicion level φ reaches `threshold`. φ grows as the silence exceeds the mean gap between heartbeats plus `pause`. Gaps that caused a suspicion are left out of the mean',
  formula:
    'τ = T_last + mean + pause + y(threshold) · max(deviation, minStd),  φ(y) = log10(1 + exp(1.5976·y + 0.070566·y³))',
  params: {
    threshold: phiThresholdParam.describe(
      'Suspicion level at which a peer is suspected. Akka only approximates φ, so its 8 equals an exact φ of about 7.06. All values above 323.6 act alike.',
    ),
    window: gapWindowParam().describe(
      'Number of recent gaps in the window (max-sample-size). More: a steadier timeout, but slower to adapt.',
    ),
    minStd: positiveDuration
      .prefault('100ms')
      .describe(
        'Lower bound on the standard deviation of the gaps (min-std-deviation). On a network with little jitter, this value determines the margin.',
      ),
    pause: duration
      .prefault('3s')
      .describe(
        'Extra time without a heartbeat that is always tolerated (acceptable-heartbeat-pause). Increasing it delays detection by the same amount.',
      ),
    firstEstimate: positiveDuration
      .prefault('1s')
      .describe(
        'Expected gap before the first is measured (heartbeat-interval). This estimate stays in the window for `window` gaps.',
      ),
  },
  grid: ({ interval }) => ({
    threshold: [1, 2, 3, 5, 8, 10, 12, 16],
    pause: [0, 0.5, 1, 2, 3, 5, 8, 12].map((beats) => beats * interval),
    // Akka's defaults assume a heartbeat interval of one second, so they are scaled to the actual interval.
    minStd: [0.1 * interval],
    firstEstimate: [interval],
  }),
  threshold: ({ threshold }) => Math.min(threshold, MAX_PHI),
  create: (params) => new AkkaPhi(params),
});

interface AkkaParams {
  threshold: number;
  window: number;
  minStd: number;
  pause: number;
  firstEstimate: number;
}

class AkkaPhi implements Detector {
  readonly #params: AkkaParams;
  readonly #margin: number;
  readonly #gaps: RunningWindow;
  #last = Number.NaN;
  #deadline = Number.NEGATIVE_INFINITY;

  constructor(params: AkkaParams) {
    this.#params = params;
    this.#margin = inverseLogisticPhi(Math.min(params.threshold, MAX_PHI));
    this.#gaps = new RunningWindow(params.window);
    this.#gaps.push(params.firstEstimate * 0.75);
    this.#gaps.push(params.firstEstimate * 1.25);
  }

  heartbeat(at: number): number {
    if (at < this.#deadline) this.#gaps.push(at - this.#last);
    this.#last = at;
    this.#deadline = at + this.#gaps.mean + this.#params.pause + this.#margin * this.#deviation();
    return this.#deadline;
  }

  suspicion(now: number): number {
    return logisticPhi((now - this.#last - this.#gaps.mean - this.#params.pause) / this.#deviation());
  }

  #deviation(): number {
    return Math.max(this.#params.minStd, this.#gaps.deviation);
  }
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ minStd: beats(0.1), firstEstimate: beats(1), pause: beats(1) }),
  standings: { title: 'Akka’s φ accrual', approach: 'learn the gap distribution', row: 13 },
  suiteParams: {
    300: 'threshold=8,pause=94ms,minStd=10ms,firstEstimate=100ms',
    500: 'threshold=8,pause=294ms,minStd=10ms,firstEstimate=100ms',
  },
};
