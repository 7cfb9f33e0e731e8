import { defineDetector, type FamilyState } from '../harness/base/detector.ts';
import { RunningWindow } from '../harness/base/stats/moving-window.ts';
import { inverseLogisticPhi, logisticPhi } from '../harness/base/stats/normal.ts';
import { duration, positiveDuration } from '../harness/base/util/unit-schemas.ts';
import type { DetectorListing } from './shared/listing.ts';
import { gapWindowParam, phiThresholdParam } from './shared/params.ts';

/**
 * φ as implemented in Hazelcast: Akka's formula with `max.no.heartbeat.seconds` as the pause, which makes it
 * slower than Hazelcast's deadline detector by default. Its code copies Akka's rule to ignore the gap that
 * ends a suspicion, but overwrites the last arrival before it applies the rule. So it learns the gaps of
 * outages, unlike `akka`.
 */
export default defineDetector({
  name: 'hazelcast',
  title: 'φ accrual (Hazelcast)',
  cite: 'com.hazelcast.internal.cluster.fd.PhiAccrualFailureDetector (hazelcast/hazelcast@9445eea), PhiAccrualClusterFailureDetector (@037f064)',
  rule: 'suspect when the suspicion level φ reaches `threshold`. φ grows as the silence exceeds the mean gap between heartbeats plus `pause`. The mean includes gaps that caused a suspicion',
  formula:
    'τ = T_last + mean + pause + y(threshold) · max(deviation, minStd),  φ(y) = log10(1 + exp(1.5976·y + 0.070566·y³))',
  params: {
    threshold: phiThresholdParam
      .default(10)
      .describe(
        'Suspicion level at which a peer is suspected. Hazelcast only approximates φ, and reaches the threshold earlier than the exact φ would.',
      ),
    window: gapWindowParam(2, 200),
    minStd: positiveDuration
      .prefault('100ms')
      .describe(
        'Lower bound on the standard deviation of the gaps. On a network with little jitter, this value determines the margin.',
      ),
    pause: duration
      .prefault('60s')
      .describe(
        'Extra time without a heartbeat that is always tolerated (max.no.heartbeat.seconds). Increasing it delays detection by the same amount.',
      ),
    firstEstimate: positiveDuration
      .prefault('5s')
      .describe(
        'Expected gap before the first is measured (heartbeat interval). This estimate stays in the window for `window` gaps.',
      ),
  },
  memory: ({ window }) => window,
  grid: ({ interval }) => ({
    threshold: [1, 2, 3, 5, 8, 10, 12, 16],
    pause: [0, 0.5, 1, 2, 3, 5, 8, 12].map((beats) => beats * interval),
    // These two parameters are scaled to the heartbeat interval. At an interval of 1 s, they are 100 ms and 1
    // s.
    minStd: [0.1 * interval],
    firstEstimate: [interval],
  }),
  family: {
    param: 'threshold',
    margin: ({ threshold }) => inverseLogisticPhi(threshold),
    level: logisticPhi,
    create: (params) => new PausedGaps(params),
  },
});

interface PhiParams {
  readonly window: number;
  readonly minStd: number;
  readonly pause: number;
  readonly firstEstimate: number;
}

class PausedGaps implements FamilyState {
  readonly #params: PhiParams;
  readonly #gaps: RunningWindow;
  #last = Number.NaN;
  centre = 0;
  spread = 0;

  constructor(params: PhiParams) {
    this.#params = params;
    this.#gaps = new RunningWindow(params.window);
    this.#gaps.push(params.firstEstimate * 0.75);
    this.#gaps.push(params.firstEstimate * 1.25);
  }

  heartbeat(at: number): void {
    if (!Number.isNaN(this.#last)) this.#gaps.push(at - this.#last);
    this.#last = at;
    this.centre = at + this.#gaps.mean + this.#params.pause;
    this.spread = Math.max(this.#params.minStd, this.#gaps.deviation);
  }
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ minStd: beats(0.1), firstEstimate: beats(1), pause: beats(1) }),
  standings: { title: 'Hazelcast’s φ accrual', approach: 'learn the gap distribution', row: 14 },
  suiteParams: {
    300: 'threshold=8,pause=94ms,minStd=10ms,firstEstimate=100ms',
    500: 'threshold=8,pause=294ms,minStd=10ms,firstEstimate=100ms',
  },
};
