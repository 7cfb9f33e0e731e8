import * as z from 'zod';
import { type Detector, defineDetector } from '../harness/base/detector.ts';
import type { Ms } from '../harness/base/model/cluster.ts';
import { positiveDuration } from '../harness/base/util/unit-schemas.ts';
import type { DetectorListing } from './shared/listing.ts';

/**
 * The failure detector of the Mu consensus system, which periodically reads a counter in its peer's memory
 * and keeps a score. Here, a read checks whether a heartbeat has arrived since the previous read. A peer is
 * trusted again as soon as the heartbeat arrives, without waiting for the next read.
 */
export default defineDetector({
  name: 'pull-score',
  title: 'pull score',
  cite: 'Aguilera et al., Microsecond Consensus for Microsecond Applications, OSDI 2020; leader-switch.hpp (LPD-EPFL/mu@06a92b0)',
  rule: 'suspect when the peer’s score falls to `alive`. The observer polls once per `period`. A poll that finds a new heartbeat adds `gain` to the score, and any other poll subtracts 1',
  formula: 'τ = first read after T_last + (score − alive)·period',
  params: {
    alive: z
      .int()
      .min(0)
      .max(1000)
      .default(2)
      .describe('Score at or below which a peer is suspected. Higher: faster detection.'),
    gain: z
      .int()
      .min(1)
      .max(1000)
      .default(3)
      .describe('Amount that a heartbeat adds to the score. Higher: an outage is forgotten sooner.'),
    most: z.int().min(1).max(1000).default(7).describe('Maximum score. Higher: slower detection.'),
    period: positiveDuration
      .optional()
      .describe('Time between reads (default: the heartbeat interval). Longer: slower detection.'),
  },
  problem: ({ alive, gain, most }) =>
    gain <= alive || gain > most
      ? { param: 'gain', message: 'must be more than `alive`, and at most `most`' }
      : undefined,
  grid: () => ({ most: [4, 5, 6, 7, 8, 10, 12, 17] }),
  create: ({ alive, gain, most, period }, { interval, phase = 0 }) =>
    new PullScore({ alive, gain, most, period: period ?? interval }, phase),
});

interface ScoreRules {
  readonly alive: number;
  readonly gain: number;
  readonly most: number;
  readonly period: Ms;
}

class PullScore implements Detector {
  readonly #rules: ScoreRules;
  readonly #phase: number;
  /** The time of one periodic poll of the peer. All other polls are whole periods before or after it. */
  #origin = Number.NaN;
  /** The index of the first periodic poll after the latest heartbeat arrived. */
  #read = 0;
  /** The peer's score after the first poll that follows the latest heartbeat. */
  #score = 0;

  constructor(rules: ScoreRules, phase: number) {
    this.#rules = rules;
    this.#phase = phase;
  }

  heartbeat(at: Ms): Ms {
    const { alive, gain, most, period } = this.#rules;
    if (Number.isNaN(this.#origin)) this.#origin = at - this.#phase * period;
    const read = Math.floor((at - this.#origin) / period) + 1;
    if (read > this.#read) {
      const left = Math.max(0, this.#score - (read - this.#read - 1));
      this.#score = Math.min(left, most - gain) + gain;
      this.#read = read;
    }
    return this.#origin + (read + this.#score - alive) * period;
  }
}

export const listing: DetectorListing = {
  typicalParams: () => ({}),
  standings: { title: 'Mu’s pull score', approach: 'wait a fixed time', row: 3 },
  suiteParams: { 300: 'most=4', 500: 'most=6' },
  papers: [
    {
      key: 'aguilera2020',
      author:
        'Aguilera, Marcos K. and Ben-David, Naama and Guerraoui, Rachid and Marathe, Virendra J. and Xygkis, Athanasios and Zablotchi, Igor',
      title: 'Microsecond Consensus for Microsecond Applications',
      year: 2020,
      booktitle: 'USENIX Symposium on Operating Systems Design and Implementation (OSDI)',
    },
  ],
};
