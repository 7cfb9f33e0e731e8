import * as z from 'zod';
import { type Detector, defineDetector } from '../harness/base/detector.ts';
import { duration, positiveDuration } from '../harness/base/util/unit-schemas.ts';
import type { DetectorListing } from './shared/listing.ts';

/**
 * A timeout that grows after each false positive: the textbook construction of an eventually perfect
 * detector. Without `decay` it never shrinks, so one long outage slows detection permanently.
 */
export default defineDetector({
  name: 'increasing',
  title: 'increase on false positive',
  cite: 'Chandra, Toueg, Unreliable Failure Detectors for Reliable Distributed Systems, JACM 43(2), 1996',
  rule: 'suspect when no heartbeat arrives within the timeout, which grows after each false positive',
  formula: 'τ = T_last + Δ;  after a false positive Δ ← min(max, Δ·factor + increment)',
  params: {
    timeout: positiveDuration
      .prefault('1s')
      .describe('Initial and minimum timeout. Longer: fewer false positives at the start, slower detection.'),
    increment: duration
      .prefault('100ms')
      .describe(
        'Added after each false positive. Longer: fewer false positives, but the timeout may grow too far.',
      ),
    factor: z
      .number()
      .min(1)
      .max(100)
      .default(1)
      .describe(
        'Multiplies the timeout after each false positive. Higher: fewer false positives, but larger steps.',
      ),
    max: positiveDuration
      .prefault('1h')
      .describe(
        'Maximum timeout. Shorter: limits detection time, but longer gaps always cause false positives.',
      ),
    decay: duration
      .prefault('0ms')
      .describe(
        'Subtracted after every `decayEvery` on-time heartbeats. Longer: the timeout recovers sooner.',
      ),
    decayEvery: z
      .int()
      .min(1)
      .max(1_000_000)
      .default(100)
      .describe('Number of on-time heartbeats before each decay. More: the timeout shrinks more slowly.'),
  },
  memory: () => Number.POSITIVE_INFINITY,
  grid: ({ interval }) => ({
    timeout: [1.05, 1.2, 1.5, 2].map((beats) => beats * interval),
    increment: [0.1, 0.5, 1].map((beats) => beats * interval),
  }),
  threshold: () => 1,
  create: (params) => new GrowingTimeout(params),
});

interface GrowthParams {
  readonly timeout: number;
  readonly increment: number;
  readonly factor: number;
  readonly max: number;
  readonly decay: number;
  readonly decayEvery: number;
}

class GrowingTimeout implements Detector {
  readonly #params: GrowthParams;
  #timeout: number;
  #inTime = 0;
  #last = 0;
  #deadline = Number.POSITIVE_INFINITY;

  constructor(params: GrowthParams) {
    this.#params = params;
    this.#timeout = params.timeout;
  }

  heartbeat(at: number): number {
    const { timeout, increment, factor, max, decay, decayEvery } = this.#params;
    if (at >= this.#deadline) {
      this.#timeout = Math.max(this.#timeout, Math.min(max, this.#timeout * factor + increment));
      this.#inTime = 0;
    } else if (++this.#inTime % decayEvery === 0) {
      this.#timeout = Math.max(timeout, this.#timeout - decay);
    }
    this.#last = at;
    this.#deadline = at + this.#timeout;
    return this.#deadline;
  }

  suspicion(now: number): number {
    return (now - this.#last) / this.#timeout;
  }
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ timeout: beats(2), increment: beats(0.5) }),
  standings: { title: 'growing timeout', approach: 'wait a fixed time', row: 4 },
  suiteParams: { 300: 'timeout=250ms', 500: 'timeout=450ms' },
  papers: [
    {
      key: 'chandra1996',
      author: 'Chandra, Tushar Deepak and Toueg, Sam',
      title: 'Unreliable Failure Detectors for Reliable Distributed Systems',
      year: 1996,
      journal: 'Journal of the ACM',
      issue: '43(2)',
    },
  ],
};
