/**
 * Cluster-wide evidence about a protocol or a real system: the traffic that it sent, and how well its nodes
 * agreed.
 */

import type { PatternConfiguration } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { sum, sumBy } from '../../../base/stats/arrays.ts';
import { intersectSpans, type OpinionTimeline, totalSpanDuration } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { addProcessUsage, measureProcessUsage, type ProcessUsage } from '../overhead/process-usage.ts';
import { addTraffic, getTrialTraffic, type SentTraffic } from '../overhead/traffic.ts';
import { collectSystemEvidence, mergeSystemEvidence, type SystemEvidence } from '../programs/evidence.ts';
import { resolveAllowance } from '../trial/allowance.ts';
import type { ObserverPeerPair } from '../trial/pairs.ts';
import type { TrialScoringScope } from '../trial/scope.ts';
import { findObserverDisagreementSpans } from '../trial/split-opinions.ts';
import { getActualScoredSpans } from '../trial/truth.ts';

/** The cluster-wide measurements of a protocol or a real system, summed over one or more trials. */
export interface ClusterEvidence extends SystemEvidence {
  readonly traffic: RecordedTrial['traffic'];
  /**
   * The estimated bytes that are missing from `traffic`, because the protocol declared no size for some of
   * its messages.
   */
  readonly undeclaredBytes?: number;
  /**
   * The observer–peer pairs in which the observer never heard from the peer, although it waited for longer
   * than the allowance. The list comes from the first trial that has such pairs.
   */
  readonly silentPairs?: RecordedTrial['silentPairs'];
  /** The traffic of each trial. Set only for real systems, whose traffic varies from trial to trial. */
  readonly perTrial?: readonly SentTraffic[] | undefined;
  /** The CPU time and memory of the nodes. Set only for real systems. */
  readonly usage?: ProcessUsage | undefined;
  /** The uptime of all nodes added together, in seconds. */
  readonly upSeconds: number;
  readonly scored: Ms;
  /** The scored time during which any two nodes disagreed about whether a third node was alive. */
  readonly disagreed: Ms;
  /**
   * How often a live node was suspected and then trusted again without being declared dead. Undefined unless
   * the protocol distinguishes suspected from dead nodes, as SWIM does.
   */
  readonly refuted: number | undefined;
  /**
   * The most messages that the cluster sent within 1% of a heartbeat interval. Only simulated runs measure
   * this.
   */
  readonly peakMessages: number | undefined;
}

/**
 * Collects the cluster-wide evidence of one trial.
 * @param opinions the opinion timeline of each pair, in the order of `pairs`
 */
export function collectClusterEvidence(
  trial: RecordedTrial,
  { counts }: PatternConfiguration,
  pairs: readonly ObserverPeerPair[],
  opinions: readonly OpinionTimeline[],
  { views }: TrialScoringScope,
): ClusterEvidence {
  const scored = getActualScoredSpans(trial);
  const isScored = (at: Ms): boolean => scored.some(({ from, until }) => from <= at && at < until);
  const allowance = resolveAllowance(trial.plan)?.afterRecovery ?? 0;
  const traffic = getTrialTraffic(trial);
  const upSeconds = sumBy(trial.nodes, ({ lives }) => totalSpanDuration(lives)) / 1000;
  return {
    traffic,
    perTrial: trial.product && [{ traffic, upSeconds }],
    usage: trial.product && measureProcessUsage(trial.nodes),
    undeclaredBytes: trial.undeclaredBytes ?? 0,
    silentPairs: trial.silentPairs?.filter(({ silence }) => silence > allowance),
    upSeconds,
    scored: totalSpanDuration(scored),
    disagreed: totalSpanDuration(
      intersectSpans(findObserverDisagreementSpans(trial, pairs, opinions), scored),
    ),
    refuted: counts === 'dead' ? sum(pairs.map((pair) => countRefutedSuspicions(pair, isScored))) : undefined,
    peakMessages: trial.peakMessages,
    ...collectSystemEvidence(trial, pairs, opinions, views, isScored),
  };
}

/**
 * Counts how often an observer suspected a live peer and then trusted it again without declaring it dead.
 * Applies to protocols with their own failure detection, such as SWIM.
 */
function countRefutedSuspicions(
  { observation, truth: { lives } }: ObserverPeerPair,
  isScored: (at: Ms) => boolean,
): number {
  const changes = observation.opinions[0]!;
  return changes.filter(
    ({ state, at }, i) =>
      state === 'trust' &&
      changes[i - 1]?.state === 'suspect' &&
      isScored(at) &&
      lives.some(({ from, until }) => from <= changes[i - 1]!.at && at < until),
  ).length;
}

export function mergeClusterEvidence(a: ClusterEvidence | undefined, b: ClusterEvidence): ClusterEvidence {
  if (!a) return b;
  return {
    traffic: addTraffic(a.traffic, b.traffic),
    perTrial: b.perTrial && [...(a.perTrial ?? []), ...b.perTrial],
    usage: a.usage && b.usage && addProcessUsage(a.usage, b.usage),
    undeclaredBytes: (a.undeclaredBytes ?? 0) + (b.undeclaredBytes ?? 0),
    silentPairs: a.silentPairs?.length ? a.silentPairs : b.silentPairs,
    upSeconds: a.upSeconds + b.upSeconds,
    scored: a.scored + b.scored,
    disagreed: a.disagreed + b.disagreed,
    refuted: a.refuted === undefined ? undefined : a.refuted + (b.refuted ?? 0),
    peakMessages: b.peakMessages && Math.max(a.peakMessages ?? 0, b.peakMessages),
    ...mergeSystemEvidence(a, b),
  };
}
