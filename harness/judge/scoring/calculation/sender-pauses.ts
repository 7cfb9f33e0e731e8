/**
 * Describes how recurring pauses meet a sender's *slots*, the times at which its heartbeats are due. A pause
 * that covers slots sends one heartbeat when it ends, and skips the others.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { getMeanTime } from '../../../base/model/scenario.ts';
import { computeMeanFaultPeriod, type FaultTime } from '../conclusions/fault-schedules.ts';
import { convolveDelayLaws, type DelayLaw } from './delay-law.ts';

export interface PauseSchedule {
  readonly length: FaultTime;
  readonly every: FaultTime;
  /** The time that is kept free between two random pauses. */
  readonly gap: Ms;
}

/**
 * Returns the probability that a given heartbeat is the first that falls due in a pause, and that the pause
 * ends more than `x` later.
 */
type PauseOverhang = (x: Ms) => number;

/** The probabilities with which recurring pauses hold up a sender's heartbeats. */
export interface HeartbeatPauseProbabilities {
  readonly overhang: PauseOverhang;
  /** The share of scheduled heartbeats that fall due outside any pause. */
  readonly onTime: number;
  /** A lower bound on the share of pauses that follow a heartbeat which was sent on time. */
  readonly isolated: number;
}

export function computeHeartbeatPauseProbabilities(
  schedule: PauseSchedule | undefined,
  interval: Ms,
): HeartbeatPauseProbabilities {
  if (!schedule) return { overhang: () => 0, onTime: 1, isolated: 1 };
  const { length, every, gap } = schedule;
  const mean = getMeanTime(length);
  const period = computeMeanFaultPeriod(every, length, gap);
  return {
    overhang:
      typeof length === 'number'
        ? (x) => Math.min(interval, Math.max(0, length - x)) / period
        : (x) => (mean * -Math.expm1(-interval / mean) * Math.exp(-x / mean)) / period,
    onTime: 1 - mean / period,
    isolated: typeof every === 'number' ? 1 : 1 - (mean + Math.min(mean, interval) + gap) / every.mean,
  };
}

/** Returns an upper bound on the probability that a random pause falls due during the previous one. */
export function boundQueuedPauseProbability({ length, every, gap }: PauseSchedule, timeout: Ms): number {
  const earlierLength = typeof length === 'number' ? length : timeout + 2 * length.mean;
  return -Math.expm1(-(earlierLength + gap) / getMeanTime(every));
}

/**
 * Adds to a distribution of delays the time by which a pause postpones the first heartbeat that falls due in
 * it.
 */
export function addPausesToDelay(delay: DelayLaw, schedule: PauseSchedule, interval: Ms): DelayLaw {
  const { overhang } = computeHeartbeatPauseProbabilities(schedule, interval);
  return convolveDelayLaws(delay, { tail: (x) => overhang(x) / overhang(0) }, overhang(0));
}
