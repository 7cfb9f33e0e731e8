/**
 * Calculates how often a silence outlasts a timeout if lost heartbeats are not retransmitted. A *slot* is a
 * time at which a heartbeat is due. The heartbeat of slot 0 arrives, and the calculation works backwards from
 * its deadline through the later slots.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { Interval } from '../../../base/stats/intervals.ts';
import { averageMonotoneOverDelays, discretizeDelayLaw, findDelayAtTailProbability } from './delay-law.ts';
import { type BurstLoss, getHeartbeatLoss, type OneshotLinkModel } from './link-model.ts';
import type { PauseEndDistribution, PauseEndDistributionsByStart } from './pause-endings.ts';
import {
  boundQueuedPauseProbability,
  computeHeartbeatPauseProbabilities,
  type PauseSchedule,
} from './sender-pauses.ts';

/** A probability for each state of a link with burst loss. */
type ByState = readonly [good: number, bad: number];

const CERTAIN: ByState = [1, 1];
const IMPOSSIBLE: ByState = [0, 0];
const NO_BURSTS: BurstLoss = { good: Infinity, bad: 1, lossGood: 0, lossBad: 0 };
/**
 * The share of the longest delays that are capped for the heartbeat which starts a silence. The cap bounds
 * the number of heartbeats that are due before its deadline.
 */
const LATEST_ARRIVAL_SHARE = 1e-3;
const MAX_SLOTS = 200;

/** Returns bounds on the probability that a scheduled heartbeat starts a silence longer than the timeout. */
export function boundOneshotSilenceProbability(link: OneshotLinkModel, timeout: Ms): Interval {
  const latest = Math.min(
    findDelayAtTailProbability(link.delay, LATEST_ARRIVAL_SHARE),
    MAX_SLOTS * link.interval,
  );
  const average = (bound: keyof Interval): number =>
    averageMonotoneOverDelays(discretizeDelayLaw(link.delay), (arrival) =>
      new SilenceWindow(link, Math.min(arrival, latest) + timeout, bound).computeProbability(),
    );
  const high = average('high');
  return { low: link.pauses ? Math.min(high, average('low')) : high, high };
}

/**
 * Computes the probability that a heartbeat arrives, and that no later one arrives before its deadline. Its
 * lists hold, for each slot (a time at which a heartbeat is due), the probability that no heartbeat from
 * there on is in time.
 */
class SilenceWindow {
  readonly #link: OneshotLinkModel;
  readonly #deadline: Ms;
  readonly #isHigh: boolean;
  readonly #lastSlot: number;
  readonly #burst: BurstLoss;
  readonly #losses: ByState;
  readonly #withoutPause: ByState[] = [];

  constructor(link: OneshotLinkModel, deadline: Ms, bound: keyof Interval) {
    this.#link = link;
    this.#deadline = deadline;
    this.#isHigh = bound === 'high';
    this.#lastSlot = Math.floor(deadline / link.interval);
    this.#burst = link.burst ?? NO_BURSTS;
    const steady = getHeartbeatLoss(link);
    const addSteadyLoss = (loss: number): number => loss + steady - loss * steady;
    this.#losses = [addSteadyLoss(this.#burst.lossGood), addSteadyLoss(this.#burst.lossBad)];
    for (let slot = this.#lastSlot; slot >= 1; slot--)
      this.#withoutPause[slot] = this.#missOnTime(slot, this.#withoutPause[slot + 1]);
  }

  computeProbability(): number {
    const { pauses } = this.#link;
    if (!pauses) return this.#start(this.#withoutPause[1]);
    return typeof pauses.every === 'number' ? this.#addPeriodicPause(pauses) : this.#addRandomPauses(pauses);
  }

  /**
   * Returns the probability of the silence if the sender pauses periodically. The pause is equally likely to
   * begin at each scheduled heartbeat, and those cases exclude each other.
   */
  #addPeriodicPause(pauses: PauseSchedule & PauseEndDistributionsByStart): number {
    const { overhang, onTime } = computeHeartbeatPauseProbabilities(pauses, this.#link.interval);
    let withPause = IMPOSSIBLE;
    for (let slot = this.#lastSlot; slot >= 1; slot--) {
      const inPause = this.#missInPause(slot, pauses.anywhere, CERTAIN, this.#withoutPause);
      withPause = addScaled(this.#missOnTime(slot, withPause), overhang(0), inPause);
    }
    const undisturbed = Math.max(0, onTime - this.#lastSlot * overhang(0));
    // The heartbeat that ends a pause is late, so it starts at most as many silences as a punctual one.
    const afterPause = this.#isHigh ? overhang(0) : 0;
    return this.#start(withPause) + (undisturbed + afterPause) * this.#start(this.#withoutPause[1]);
  }

  /**
   * Returns a bound on the probability of the silence if the sender pauses at random. The low bound allows
   * one pause in a silence. The high bound allows any number, and lets a pause that has waited for another
   * begin at the worst moment.
   */
  #addRandomPauses(pauses: PauseSchedule & PauseEndDistributionsByStart): number {
    const { overhang, onTime, isolated } = computeHeartbeatPauseProbabilities(pauses, this.#link.interval);
    const fresh = ((this.#isHigh ? 1 : isolated) * overhang(0)) / onTime;
    const queued = boundQueuedPauseProbability(pauses, this.#deadline);
    const afterPause = this.#isHigh ? [] : this.#withoutPause;
    let usual = CERTAIN;
    let inFresh = CERTAIN;
    let inQueued = CERTAIN;
    for (let slot = this.#lastSlot; slot >= 1; slot--) {
      inFresh = this.#missInPause(slot, pauses.anywhere, inFresh, afterPause);
      usual = mix(this.#missOnTime(slot, usual), fresh, inFresh);
      if (!this.#isHigh) continue;
      inQueued = this.#missInPause(slot, pauses.atSlot, inQueued, afterPause);
      afterPause[slot] = mix(usual, queued, inQueued);
    }
    return onTime * this.#start(usual) + (this.#isHigh ? overhang(0) * this.#start(afterPause[1]) : 0);
  }

  /** Returns the probability that the first heartbeat arrives, and that all later ones miss its deadline. */
  #start(later: ByState = CERTAIN): number {
    const [good, bad] = this.#stepBack(later, 1);
    return this.#averageStates([good * (1 - this.#losses[0]), bad * (1 - this.#losses[1])]);
  }

  /**
   * Returns the probability that a heartbeat sent on time is lost or late, and that all later ones miss too.
   */
  #missOnTime(slot: number, later: ByState = CERTAIN): ByState {
    const late = this.#link.delay.tail(this.#deadline - slot * this.#link.interval);
    const [good, bad] = this.#stepBack(later, 1);
    return [good * (late + (1 - late) * this.#losses[0]), bad * (late + (1 - late) * this.#losses[1])];
  }

  /**
   * Returns the probability that no heartbeat is in time, given that the one due at `slot` is the first that
   * a pause holds up.
   * @param renewed the same probability for the next slot
   */
  #missInPause(
    slot: number,
    { endings, renewal }: PauseEndDistribution,
    renewed: ByState,
    afterPause: readonly ByState[],
  ): ByState {
    // Use the loss of the link's worst or best state, because a pause ends between two scheduled heartbeats,
    // where the state is unknown.
    const loss = this.#losses[this.#isHigh ? 1 : 0];
    let total = addScaled(IMPOSSIBLE, renewal, this.#stepBack(renewed, 1));
    for (const { probability, coveredSlots, arrival } of endings) {
      const late = arrival.tail(this.#deadline - (slot + coveredSlots - 1) * this.#link.interval);
      const later = this.#stepBack(afterPause[slot + coveredSlots] ?? CERTAIN, coveredSlots);
      total = addScaled(total, probability * (late + (1 - late) * loss), later);
    }
    return total;
  }

  /**
   * Converts probabilities that are conditional on the link's state at one heartbeat into probabilities that
   * are conditional on its state `slots` intervals earlier.
   */
  #stepBack(later: ByState, slots: number): ByState {
    if (this.#burst === NO_BURSTS) return later;
    const { good, bad } = this.#burst;
    const forgotten = -Math.expm1(-slots * this.#link.interval * (1 / good + 1 / bad));
    const mixed = forgotten * this.#averageStates(later);
    return addScaled([mixed, mixed], 1 - forgotten, later);
  }

  #averageStates([inGood, inBad]: ByState): number {
    const badShare = this.#burst.bad / (this.#burst.good + this.#burst.bad);
    return (1 - badShare) * inGood + badShare * inBad;
  }
}

function addScaled(base: ByState, factor: number, added: ByState): ByState {
  return [base[0] + factor * added[0], base[1] + factor * added[1]];
}

function mix(usual: ByState, share: number, other: ByState): ByState {
  return [(1 - share) * usual[0] + share * other[0], (1 - share) * usual[1] + share * other[1]];
}
