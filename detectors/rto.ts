import * as z from 'zod';
import { defineDetector, type FamilyState } from '../harness/base/detector.ts';
import { duration } from '../harness/base/util/unit-schemas.ts';
import type { DetectorListing } from './shared/listing.ts';

/**
 * TCP's retransmission timer, applied to gaps between heartbeats. It remembers only about a dozen gaps, so it
 * adapts quickly, and without jitter its margin shrinks to the minimum. Before the first gap it uses the
 * nominal interval. RFC 6298 has a minimum G for K·RTTVAR; here `minVar` = G/K is the minimum of RTTVAR,
 * which is equivalent. For the minimum and maximum timeout of the RFC, use `minTimeout` and `maxTimeout`.
 */
export default defineDetector({
  name: 'rto',
  title: 'Jacobson/Karels (RFC 6298)',
  cite: 'RFC 6298, Computing TCP’s Retransmission Timer, section 2; Jacobson, Karels, Congestion Avoidance and Control, SIGCOMM 1988',
  rule: 'suspect when the silence exceeds the moving average of the gaps by `k` times their mean deviation, as in TCP’s retransmission timer',
  formula:
    'τ = T_last + SRTT + k·max(RTTVAR, minVar);  RTTVAR ← (1−b)·RTTVAR + b·|SRTT − x|,  SRTT ← (1−a)·SRTT + a·x',
  params: {
    k: z
      .number()
      .positive()
      .max(1000)
      .default(4)
      .describe('Safety margin in smoothed deviations. Higher: fewer false positives, slower detection.'),
    a: z
      .number()
      .positive()
      .max(1)
      .default(1 / 8)
      .describe('Weight of the newest gap in the mean. Higher: adapts faster, forgets faster.'),
    b: z
      .number()
      .positive()
      .max(1)
      .default(1 / 4)
      .describe('Weight of the newest deviation. Higher: one late heartbeat increases the margin more.'),
    minVar: duration
      .prefault('250us')
      .describe(
        'Lower bound on the estimated deviation (jitter). Longer: fewer false positives with little jitter, slower detection.',
      ),
  },
  // After this many heartbeats, the effect of an outage has decayed to e⁻¹⁰.
  memory: ({ a, b }) => Math.ceil(10 / Math.min(a, b)),
  grid: () => ({ k: [1, 2, 3, 4, 6, 8, 12], a: [1 / 16, 1 / 8, 1 / 4] }),
  family: {
    param: 'k',
    margin: ({ k }) => k,
    create: ({ a, b, minVar }, { interval }) => new SmoothedGap(a, b, minVar, interval),
  },
});

class SmoothedGap implements FamilyState {
  readonly #a: number;
  readonly #b: number;
  readonly #minVar: number;
  #last = Number.NaN;
  #gaps = 0;
  #smoothed: number;
  #variation: number;
  centre = 0;
  spread = 0;

  constructor(a: number, b: number, minVar: number, interval: number) {
    this.#a = a;
    this.#b = b;
    this.#minVar = minVar;
    this.#smoothed = interval;
    this.#variation = interval / 2;
  }

  heartbeat(at: number): void {
    if (!Number.isNaN(this.#last)) this.#learn(at - this.#last);
    this.#last = at;
    this.centre = at + this.#smoothed;
    this.spread = Math.max(this.#minVar, this.#variation);
  }

  #learn(gap: number): void {
    if (this.#gaps++ === 0) {
      this.#smoothed = gap;
      this.#variation = gap / 2;
      return;
    }
    this.#variation += this.#b * (Math.abs(this.#smoothed - gap) - this.#variation);
    this.#smoothed += this.#a * (gap - this.#smoothed);
  }
}

export const listing: DetectorListing = {
  typicalParams: (beats) => ({ minTimeout: beats(2) }),
  standings: { title: 'TCP retransmission', approach: 'learn the gap distribution', row: 21 },
  suiteParams: { 300: 'k=4,minVar=37.5ms', 500: 'k=4,minVar=87.5ms' },
  papers: [
    {
      key: 'jacobson1988',
      author: 'Jacobson, Van',
      title: 'Congestion Avoidance and Control',
      year: 1988,
      booktitle: 'ACM SIGCOMM',
    },
    {
      key: 'rfc6298',
      author: 'Paxson, Vern and Allman, Mark and Chu, Jerry and Sargent, Matt',
      title: 'Computing TCP’s Retransmission Timer',
      year: 2011,
      institution: 'IETF',
      number: 'RFC 6298',
    },
  ],
};
