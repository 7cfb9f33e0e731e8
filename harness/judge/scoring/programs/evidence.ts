/** The evidence that only real systems give: failovers, writes and leadership. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { Failover } from '../../../base/result/failovers.ts';
import type { TrialWriteLoss } from '../../../base/result/write-loss.ts';
import { findMax, findMin, sum } from '../../../base/stats/arrays.ts';
import { mergeSpans, type OpinionTimeline } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { type PairScoringContext, scoreObservation } from '../trial/observation.ts';
import type { ObserverPeerPair } from '../trial/pairs.ts';
import { extractTrialFailovers, findFirstDetectionTime } from './failovers.ts';
import {
  collectLeadershipEvidence,
  type LeadershipEvidence,
  mergeLeadershipEvidence,
} from './leadership/evidence.ts';
import { sumWriteCounts, type WriteCounts } from './write-counts.ts';
import { attributeLostWritesToFaults } from './write-loss.ts';

export interface SystemEvidence {
  /**
   * The counts of writes that a real system acknowledged, and of acknowledged writes that it lost. Undefined
   * if no client wrote.
   */
  readonly writes: WriteCounts | undefined;
  /** How often running nodes of a real system suspended failure detection, and for how long in total. */
  readonly blind: { readonly times: number; readonly length: Ms } | undefined;
  /** How often a node of a real system was suspected although no fault affected the node or its observer. */
  readonly bystanders: number | undefined;
  /** Undefined unless the subject is a cluster that declares `leads`. */
  readonly leadership?: LeadershipEvidence | undefined;
  /** The failovers of a real system, in chronological order. Empty if no real system ran. */
  readonly failovers: readonly Failover[];
  /** The lost writes of a real system, by trial and fault, including faults that are not scored. */
  readonly losses?: readonly TrialWriteLoss[];
}

export function collectSystemEvidence(
  trial: RecordedTrial,
  pairs: readonly ObserverPeerPair[],
  opinions: readonly OpinionTimeline[],
  views: readonly PairScoringContext[],
  isScored: (at: Ms) => boolean,
): SystemEvidence {
  const failovers = extractTrialFailovers(trial).map((failover) => ({
    ...failover,
    ...measureFailoverDetection(failover, pairs, opinions),
  }));
  return {
    writes: trial.product?.writes && sumWriteCounts([trial.product.writes]),
    blind: trial.product && {
      times: trial.product.blind.length,
      length: sum(trial.product.blind.map(({ from, until }) => until - from)),
    },
    bystanders: trial.product && countBystanderSuspicions(views, opinions),
    leadership: collectLeadershipEvidence(trial),
    failovers: failovers.filter(({ at }) => isScored(at)),
    losses: attributeLostWritesToFaults(trial, failovers),
  };
}

export function mergeSystemEvidence(a: SystemEvidence, b: SystemEvidence): SystemEvidence {
  return {
    bystanders: b.bystanders === undefined ? undefined : (a.bystanders ?? 0) + b.bystanders,
    leadership: mergeLeadershipEvidence(a.leadership, b.leadership),
    failovers: [...a.failovers, ...b.failovers],
    losses: [...(a.losses ?? []), ...(b.losses ?? [])],
    blind: b.blind && {
      times: (a.blind?.times ?? 0) + b.blind.times,
      length: (a.blind?.length ?? 0) + b.blind.length,
    },
    writes: b.writes && sumWriteCounts(a.writes ? [a.writes, b.writes] : [b.writes]),
  };
}

/**
 * Returns how long the first observer took to detect a fault, and how long the last observer took if all
 * detected it.
 */
function measureFailoverDetection(
  failover: Failover,
  pairs: readonly ObserverPeerPair[],
  opinions: readonly OpinionTimeline[],
): Pick<Failover, 'noticed' | 'knownToAll'> {
  const observations = pairs.flatMap(({ observation: { link }, truth: { watched } }, i) =>
    link.from === failover.node ? [{ observer: link.to, opinion: opinions[i]!, watched }] : [],
  );
  // An observer that restarted has one pair for each of its incarnations.
  const byObserver = [...Map.groupBy(observations, ({ observer }) => observer).values()];
  const times = byObserver.map((incarnations) =>
    findFirstDetectionTime(
      failover,
      incarnations.map(({ opinion }) => opinion),
    ),
  );
  const detectionTimes = times.filter((time) => time !== undefined);
  if (detectionTimes.length === 0) return {};
  // Only observers that were monitoring the node at the time are expected to detect the fault.
  const isWatching = ({ watched }: (typeof observations)[number]): boolean =>
    watched?.some(({ from, until }) => from <= failover.at && failover.at < until) ?? true;
  const isDetectedByAll = byObserver.every(
    (incarnations, i) => times[i] !== undefined || !incarnations.some(isWatching),
  );
  return {
    noticed: findMin(detectionTimes),
    ...(isDetectedByAll && { knownToAll: findMax(detectionTimes) }),
  };
}

/**
 * Counts the suspicions of nodes that no fault affected. Overlapping suspicions of the same peer by several
 * observers count once.
 */
function countBystanderSuspicions(
  views: readonly PairScoringContext[],
  opinions: readonly OpinionTimeline[],
): number {
  const suspicions = views.flatMap((view, i) =>
    scoreObservation(view, opinions[i]!)
      .falsePositives.filter(({ cause, persisted }) => cause === 'clean' && !persisted)
      .map(({ at, until }) => ({ peer: view.truth.sender, from: at, until })),
  );
  const byPeer = [...Map.groupBy(suspicions, ({ peer }) => peer).values()];
  return sum(byPeer.map((spans) => mergeSpans(spans).length));
}
