/**
 * Measures how long an observer takes to suspect a partitioned peer, and to trust it again after the heal.
 */
import type { Ms, Opinion } from '../../../base/model/cluster.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { OpinionTimeline, TimeSpan } from '../../../trace/timeline.ts';
import type { PairGroundTruth } from './truth.ts';

/** How long an observer took to change its opinion after a partition began or healed. */
export interface OpinionChangeDelay {
  /** The time at which the partition began. */
  readonly cut: Ms;
  readonly time: Ms;
  /** False if the opinion did not change in time. `time` is then only a lower bound. */
  readonly seen: boolean;
}

/** An observer's reaction times to the partitions of one link. */
export interface PartitionReactionTimes {
  /** For each partition, the time from its start until the peer was suspected. */
  readonly unreachable: readonly OpinionChangeDelay[];
  /** For each partition that healed while the peer was suspected, the time until the peer was trusted. */
  readonly retrust: readonly OpinionChangeDelay[];
}

interface PartitionedPair {
  readonly truth: PairGroundTruth;
  readonly scored: readonly TimeSpan[];
  readonly end: Ms;
}

const NO_REACTION_TIMES: PartitionReactionTimes = { unreachable: [], retrust: [] };

/**
 * Measures the reaction to each partition that began in a scored phase, and during which both nodes stayed
 * up.
 * @param up the spans in which the peer was running, without the rewarm periods
 */
export function measurePartitionReactionTimes(
  { truth, scored, end }: PartitionedPair,
  opinion: OpinionTimeline,
  up: readonly TimeSpan[],
): PartitionReactionTimes {
  const { observed, blocked: partitions } = truth;
  if (partitions.length === 0) return NO_REACTION_TIMES;
  const unreachable: OpinionChangeDelay[] = [];
  const retrust: OpinionChangeDelay[] = [];
  for (const [i, partition] of partitions.entries()) {
    // If the observer restarts, each of its incarnations is scored separately. Skip the partitions that do
    // not lie within this incarnation.
    if (partition.from < observed.from || partition.until > observed.until) continue;
    const uptime = up.find(({ from, until }) => from <= partition.from && partition.until <= until);
    const isScored = scored.some(({ from, until }) => from <= partition.from && partition.from < until);
    if (!uptime || !isScored) continue;
    unreachable.push(waitFor('suspect', opinion, partition.from, partition.until, partition.from));

    const healedAt = Math.min(partition.until, end);
    const horizon = Math.min(partitions[i + 1]?.from ?? end, uptime.until, observed.until, end);
    if (opinion.at(healedAt) === 'suspect' && healedAt < horizon)
      retrust.push(waitFor('trust', opinion, healedAt, horizon, partition.from));
  }
  return { unreachable, retrust };
}

/** Returns the mean delay of the observers of one partition, or null if one did not change its opinion. */
export function averageOpinionChangeDelays(delays: readonly OpinionChangeDelay[]): Ms | null {
  if (delays.some(({ seen }) => !seen)) return null;
  return roundToMicroseconds(sumBy(delays, ({ time }) => time) / delays.length);
}

function waitFor(
  wanted: Opinion,
  opinion: OpinionTimeline,
  from: Ms,
  until: Ms,
  cut: Ms,
): OpinionChangeDelay {
  const first = opinion.spans(wanted, from, until)[0];
  return first ? { cut, time: first.from - from, seen: true } : { cut, time: until - from, seen: false };
}
