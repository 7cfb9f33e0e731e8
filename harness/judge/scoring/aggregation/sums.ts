/**
 * Defines a candidate's raw counts and times. Unlike ratios, these totals can be summed over trials,
 * scenarios and machines.
 */

import type { Ms } from '../../../base/model/cluster.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { FalsePositiveCause } from '../trial/observation.ts';
import { type PeerReadmissionCounts, ZERO_READMISSION_COUNTS } from '../trial/persistence.ts';
import type { RewarmTimes } from '../trial/rewarm.ts';

export interface CandidateSums extends RewarmTimes {
  /** The number of crashes that were planned in scored time. */
  readonly planned: number;
  /**
   * The number of planned crashes that a real system did not have to detect, because no node monitored the
   * crashed node.
   */
  readonly unwatched: number;
  /** The number of crashes that were not scored, because their time is not known precisely enough. */
  readonly discarded: number;
  /** The suspicions of live peers that count as false positives under the scenario's `truth` policy. */
  readonly falsePositives: FalsePositiveCounts;
  /** The suspicions of live peers that the scenario's `truth` policy excuses. */
  readonly excused: FalsePositiveCounts;
  /** The number of suspicions that outlasted their allowance, and how many of them never ended. */
  readonly persistent: { readonly count: number; readonly endless: number };
  readonly readmissions: PeerReadmissionCounts;
  readonly observedTime: Ms;
  /**
   * The number of time blocks in which a live peer was observed. Confidence intervals treat each block as an
   * independent sample.
   */
  readonly blocks: number;
  readonly suspected: Ms;
  /**
   * The time in which a peer was still suspected after a restart, pause or partition, but within the
   * allowance.
   */
  readonly allowed: Ms;
  /** The observed time outside partitions. */
  readonly reachable: Ms;
  readonly suspectedReachable: Ms;
  /** The number of faults that were injected while a client was writing to a real system. */
  readonly struck: number;
  /** The number of further such faults, which hit during an outage or while a node was starting. */
  readonly unscoredFaults: number;
}

export interface FalsePositiveCounts extends Readonly<Record<FalsePositiveCause, number>> {
  /**
   * The number of false positives, of any cause, that came from an observer that a fault paused or stalled.
   */
  readonly byObserver: number;
  /** The false positives that followed the first one of the same pause or stall, mostly on other links. */
  readonly repeated: number;
}

export const ZERO_FALSE_POSITIVE_COUNTS: FalsePositiveCounts = {
  clean: 0,
  stall: 0,
  partition: 0,
  byObserver: 0,
  repeated: 0,
};

export const ZERO_CANDIDATE_SUMS: CandidateSums = {
  planned: 0,
  unwatched: 0,
  discarded: 0,
  falsePositives: ZERO_FALSE_POSITIVE_COUNTS,
  excused: ZERO_FALSE_POSITIVE_COUNTS,
  persistent: { count: 0, endless: 0 },
  readmissions: ZERO_READMISSION_COUNTS,
  observedTime: 0,
  blocks: 0,
  suspected: 0,
  allowed: 0,
  uptime: 0,
  rewarming: 0,
  reachable: 0,
  suspectedReachable: 0,
  struck: 0,
  unscoredFaults: 0,
};

/**
 * Up to this number of trials, each trial's totals are stored separately. A longer run keeps only a running
 * total.
 */
const MAX_SEPARATE_TRIALS = 2000;

interface SumParts {
  readonly trials: readonly (readonly [trialIndex: number, sums: CandidateSums])[];
  readonly total: CandidateSums;
}

/** Sums the totals of trials. The result does not depend on the order in which trials are added. */
export class CandidateSumsTally {
  /**
   * The totals of each trial by index, so that they are always summed in the same order. Undefined in a long
   * run.
   */
  #trials: Map<number, CandidateSums> | undefined;
  #total: CandidateSums = ZERO_CANDIDATE_SUMS;

  /** @param planned The number of planned trials. */
  constructor(planned: number) {
    this.#trials = planned > MAX_SEPARATE_TRIALS ? undefined : new Map();
  }

  add(trialIndex: number, sums: CandidateSums): void {
    // Adding to `ZERO_CANDIDATE_SUMS` drops the argument's other fields, which are not totals.
    const trialSums = addCandidateSums(ZERO_CANDIDATE_SUMS, sums);
    if (!this.#trials) {
      this.#total = addCandidateSums(this.#total, trialSums, addRounded);
      return;
    }
    this.#trials.set(trialIndex, trialSums);
  }

  get parts(): SumParts {
    return { trials: [...(this.#trials ?? [])], total: this.#total };
  }

  /**
   * Adds the totals that another instance collected. Both instances must have the same number of planned
   * trials.
   */
  join({ trials, total }: SumParts): void {
    for (const [trialIndex, sums] of trials) this.#trials!.set(trialIndex, sums);
    if (!this.#trials) this.#total = addCandidateSums(this.#total, total, addRounded);
  }

  sums(): CandidateSums {
    if (!this.#trials) return this.#total;
    const inOrder = [...this.#trials].sort(([a], [b]) => a - b);
    return inOrder.reduce((total, [, trialSums]) => addCandidateSums(total, trialSums), ZERO_CANDIDATE_SUMS);
  }
}

type Add = (a: number, b: number) => number;

const addExactly: Add = (a, b) => a + b;

/** Rounded amounts add up exactly in any order. */
const addRounded: Add = (a, b) => roundToMicroseconds(a + roundToMicroseconds(b));

/**
 * Adds two sets of totals field by field, and drops any other fields. The fields are written out, because a
 * loop over their names is ten times slower.
 */
export function addCandidateSums(
  a: CandidateSums,
  b: CandidateSums,
  addTimes: Add = addExactly,
): CandidateSums {
  return {
    planned: a.planned + b.planned,
    unwatched: a.unwatched + b.unwatched,
    discarded: a.discarded + b.discarded,
    falsePositives: addFalsePositiveCounts(a.falsePositives, b.falsePositives),
    excused: addFalsePositiveCounts(a.excused, b.excused),
    persistent: {
      count: a.persistent.count + b.persistent.count,
      endless: a.persistent.endless + b.persistent.endless,
    },
    readmissions: addReadmissionCounts(a.readmissions, b.readmissions),
    observedTime: addTimes(a.observedTime, b.observedTime),
    blocks: a.blocks + b.blocks,
    suspected: addTimes(a.suspected, b.suspected),
    allowed: addTimes(a.allowed, b.allowed),
    uptime: addTimes(a.uptime, b.uptime),
    rewarming: addTimes(a.rewarming, b.rewarming),
    reachable: addTimes(a.reachable, b.reachable),
    suspectedReachable: addTimes(a.suspectedReachable, b.suspectedReachable),
    struck: a.struck + b.struck,
    unscoredFaults: a.unscoredFaults + b.unscoredFaults,
  };
}

function addFalsePositiveCounts(a: FalsePositiveCounts, b: FalsePositiveCounts): FalsePositiveCounts {
  return {
    clean: a.clean + b.clean,
    stall: a.stall + b.stall,
    partition: a.partition + b.partition,
    byObserver: a.byObserver + b.byObserver,
    repeated: a.repeated + b.repeated,
  };
}

export function addReadmissionCounts(
  a: PeerReadmissionCounts,
  b: PeerReadmissionCounts,
): PeerReadmissionCounts {
  return {
    restart: { expected: a.restart.expected + b.restart.expected, seen: a.restart.seen + b.restart.seen },
    heal: { expected: a.heal.expected + b.heal.expected, seen: a.heal.seen + b.heal.seen },
  };
}
