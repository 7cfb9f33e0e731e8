/**
 * Describes how a sender's pause can end, once it has covered a *slot*: a time at which a heartbeat is due.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultTime } from '../conclusions/fault-schedules.ts';
import { convolveDelayLaws, type DelayLaw } from './delay-law.ts';

/** The ways in which a pause that holds up a heartbeat can end, with their probabilities. */
export interface PauseEndDistribution {
  readonly endings: readonly PauseEnding[];
  /**
   * The probability that the pause lasts until the next heartbeat is due, and goes on as if it began there,
   * as an exponentially distributed one does.
   */
  readonly renewal: number;
}

interface PauseEnding {
  readonly probability: number;
  readonly coveredSlots: number;
  /**
   * The distribution of the time from when the last heartbeat was due during the pause, until the heartbeat
   * that follows the pause arrives.
   */
  readonly arrival: DelayLaw;
}

/** How a pause ends if it begins anywhere between two heartbeats, and if it begins just as one is due. */
export type PauseEndDistributionsByStart = Readonly<Record<'anywhere' | 'atSlot', PauseEndDistribution>>;

export function computePauseEndDistributions(
  length: FaultTime,
  interval: Ms,
  delay: DelayLaw,
): PauseEndDistributionsByStart {
  if (typeof length !== 'number') {
    const renewal = Math.exp(-interval / length.mean);
    const arrival = convolveDelayLaws(delay, {
      tail: (x) => Math.max(0, Math.exp(-x / length.mean) - renewal) / (1 - renewal),
    });
    const memoryless = { endings: [{ probability: 1 - renewal, coveredSlots: 1, arrival }], renewal };
    return { anywhere: memoryless, atSlot: memoryless };
  }
  const mostSlots = Math.ceil(length / interval);
  const rest = length - (mostSlots - 1) * interval;
  const endBetween = (coveredSlots: number, from: Ms, until: Ms): PauseEnding => ({
    probability: (until - from) / Math.min(interval, length),
    coveredSlots,
    arrival: convolveDelayLaws(delay, {
      tail: (x) => Math.min(1, Math.max(0, (until - x) / (until - from))),
    }),
  });
  const endings = [endBetween(mostSlots, 0, rest)];
  if (mostSlots > 1 && rest < interval) endings.push(endBetween(mostSlots - 1, rest, interval));
  const latest: PauseEnding = {
    probability: 1,
    coveredSlots: mostSlots,
    arrival: { tail: (x) => delay.tail(x - rest) },
  };
  return { anywhere: { endings, renewal: 0 }, atSlot: { endings: [latest], renewal: 0 } };
}
