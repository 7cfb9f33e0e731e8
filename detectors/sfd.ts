import * as z from 'zod';
import { type Detector, defineDetector } from '../harness/base/detector.ts';
import { duration, percent, positiveDuration } from '../harness/base/util/unit-schemas.ts';
import { ArrivalEstimator } from './shared/arrivals.ts';
import type { DetectorListing } from './shared/listing.ts';
import { arrivalWindowParam } from './shared/params.ts';

/**
 * Predicts the next arrival as Chen's detector does, and adjusts the safety margin in steps. After every
 * `slot` heartbeats, the detector compares its timeouts and false positives with the user's targets. It
 * counts a heartbeat that arrives after the deadline as a false positive.
 */
export default defineDetector({
  name: 'sfd',
  title: 'SFD (self-tuning)',
  cite: 'Xiong, Vasilakos, Wu, Yang, Rindos, Zhou, Song, Pan, A Self-tuning Failure Detection Scheme for Cloud Computing Service, IPDPS 2012',
  rule: 'suspect when a heartbeat is late by more than a safety margin, which adapts to meet targets for speed and accuracy',
  formula: 'τ = EA(ℓ+1) + SM;  after each slot SM ← max(0, SM ± rate·step)',
  params: {
    margin: duration
      .prefault('500ms')
      .describe('Initial safety margin. Longer: fewer false positives until the margin settles.'),
    step: positiveDuration
      .prefault('10ms')
      .describe('Step by which the margin changes. Longer: settles faster, but varies more.'),
    rate: z
      .number()
      .positive()
      .max(1)
      .default(0.5)
      .describe('Fraction of `step` per correction. Higher: settles faster, but varies more.'),
    slot: z
      .int()
      .min(2)
      .max(1_000_000)
      .default(100)
      .describe('Number of heartbeats between corrections. More: more accurate corrections, but later.'),
    detectWithin: positiveDuration
      .prefault('2s')
      .describe('Target for the mean silence until suspicion. Shorter: a shorter margin if accuracy allows.'),
    falsePositivesPerHour: z
      .number()
      .min(0)
      .max(1_000_000)
      .default(3.6)
      .describe('Target for false positives per hour. Lower: a longer margin.'),
    accuracy: percent
      .prefault('99.9%')
      .describe('Target for the fraction of time for which a live peer is trusted. Higher: a longer margin.'),
    window: arrivalWindowParam,
  },
  // The detector never forgets an outage. An outage can increase the margin, and the margin shrinks only if
  // detection is too slow.
  memory: () => Number.POSITIVE_INFINITY,
  needsFixedSchedule: ({ window }) => window > 1,
  grid: ({ interval }) => ({
    detectWithin: [1.5, 2, 3, 5].map((beats) => beats * interval),
    step: [0.05, 0.1, 0.2].map((beats) => beats * interval),
  }),
  create: (params, { interval }) => new SelfTuning(params, interval),
});

interface SfdParams {
  readonly margin: number;
  readonly step: number;
  readonly rate: number;
  readonly slot: number;
  readonly detectWithin: number;
  readonly falsePositivesPerHour: number;
  readonly accuracy: number;
  readonly window: number;
}

class SelfTuning implements Detector {
  readonly #params: SfdParams;
  readonly #target: Quality;
  readonly #expected: ArrivalEstimator;
  #margin: number;
  #deadline = Number.POSITIVE_INFINITY;
  #slotStart = Number.NaN;
  #heartbeats = 0;
  #falsePositives = 0;
  #suspectedTime = 0;
  #silence = 0;

  constructor(params: SfdParams, interval: number) {
    this.#params = params;
    const { detectWithin: detection, falsePositivesPerHour, accuracy } = params;
    this.#target = { detection, falsePositiveRate: falsePositivesPerHour / 3600, accuracy };
    this.#expected = new ArrivalEstimator(params.window, interval);
    this.#margin = params.margin;
  }

  heartbeat(at: number, seq: number): number {
    if (Number.isNaN(this.#slotStart)) this.#slotStart = at;
    if (at >= this.#deadline) {
      this.#falsePositives++;
      this.#suspectedTime += at - this.#deadline;
    }
    if (this.#heartbeats === this.#params.slot) this.#correct(at);
    this.#expected.push(at, seq);
    this.#deadline = this.#expected.of(seq + 1) + this.#margin;
    this.#silence += this.#deadline - at;
    this.#heartbeats++;
    return this.#deadline;
  }

  #correct(at: number): void {
    const { step, rate } = this.#params;
    const elapsed = Math.max(at - this.#slotStart, Number.MIN_VALUE);
    const measured = {
      detection: this.#silence / this.#heartbeats,
      falsePositiveRate: (this.#falsePositives / elapsed) * 1000,
      accuracy: 1 - Math.min(1, this.#suspectedTime / elapsed),
    };
    this.#margin = Math.max(0, this.#margin + chooseMarginDirection(measured, this.#target) * rate * step);
    this.#slotStart = at;
    this.#heartbeats = 0;
    this.#falsePositives = 0;
    this.#suspectedTime = 0;
    this.#silence = 0;
  }
}

/** Quality of service, measured or required. */
interface Quality {
  /** The mean silence until a suspicion, in milliseconds. */
  readonly detection: number;
  /** False positives per second. */
  readonly falsePositiveRate: number;
  /** The fraction of time during which a live peer is trusted. */
  readonly accuracy: number;
}

/**
 * Returns the direction in which to move the margin: 1 (longer), −1 (shorter) or 0. If detection is both too
 * slow and too inaccurate, no margin helps, so the result is 0.
 */
export function chooseMarginDirection(measured: Quality, target: Quality): -1 | 0 | 1 {
  const isTooSlow = measured.detection > target.detection;
  const isInaccurate =
    measured.falsePositiveRate > target.falsePositiveRate || measured.accuracy < target.accuracy;
  if (isTooSlow === isInaccurate) return 0;
  return isInaccurate ? 1 : -1;
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ margin: beats(2), step: beats(0.2), detectWithin: beats(4) }),
  standings: { title: 'SFD, self-tuning', approach: 'predict the next heartbeat', row: 10 },
  suiteParams: { 300: 'detectWithin=250ms,margin=150ms', 500: 'detectWithin=450ms,margin=350ms' },
  papers: [
    {
      key: 'xiong2012',
      author:
        'Xiong, Naixue and Vasilakos, Athanasios V. and Wu, Jie and Yang, Y. Richard and Rindos, Andy and Zhou, Yuezhi and Song, Wen-Zhan and Pan, Yi',
      title: 'A Self-tuning Failure Detection Scheme for Cloud Computing Service',
      year: 2012,
      booktitle: 'IEEE International Parallel and Distributed Processing Symposium (IPDPS)',
    },
  ],
};
