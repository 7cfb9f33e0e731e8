/**
 * Scores a candidate within a scope, which is the part of a trial being scored: one phase, or all scored
 * time.
 */

import { getCrashedNode, targetsHost, targetsLinks } from '../../../base/effects.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { listLinksCrossing } from '../../../base/model/exchange.ts';
import type { FaultEvent } from '../../../base/model/fault.ts';
import type { Failover } from '../../../base/result/failovers.ts';
import { findLastStartedSpanIndex, sum } from '../../../base/stats/arrays.ts';
import { countObservedBlocks, type TimeBlockSeries } from '../../../base/stats/blocks.ts';
import type { CrashOutcome, DetectionOutcome, PerObserver } from '../../../base/stats/survival.ts';
import { isDetector } from '../../../base/subject.ts';
import { countMonitoringPairs } from '../../../base/watching.ts';
import { intersectSpans, mergeSpans, type TimeSpan, totalSpanDuration } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { computeBlockLength, TimeBlockGrid } from '../aggregation/blocks.ts';
import { addReadmissionCounts, type CandidateSums, ZERO_FALSE_POSITIVE_COUNTS } from '../aggregation/sums.ts';
import {
  extractTrialFailovers,
  listScoredFailovers,
  listWriteDowntimes,
  selectAnyClient,
  selectFirstClient,
} from '../programs/failovers.ts';
import { countUnrecordedMonitoringPairs, findUnscoredCrashes } from '../programs/watchers.ts';
import { indexCrashMoments } from './crash-moments.ts';
import { nameCrash, type PairScore, type PairScoringContext } from './observation.ts';
import { buildPairScoringInput, type ObserverPeerPair } from './pairs.ts';
import type { OpinionChangeDelay } from './partition-waits.ts';
import { ZERO_READMISSION_COUNTS } from './persistence.ts';
import { countMaxPairsAffectedByUnfiredFaults } from './random-faults.ts';
import { measureRewarm, type RewarmTimes } from './rewarm.ts';

/** A part of a trial to score, such as one phase, with the data that is the same for all candidates. */
export interface TrialScoringScope extends RewarmTimes {
  readonly views: readonly PairScoringContext[];
  /**
   * The number of crashes that were planned in this part of the trial, up to the trial's actual end. Graceful
   * shutdowns in which the node handed over to its peers are not counted.
   */
  readonly planned: number;
  /** The number of planned crashes that no node had to detect, because no node monitored the crashed node. */
  readonly unwatched: number;
  /** The moment of each crash, by its name. Absent if each crash is a sample of its own. */
  readonly moments: ReadonlyMap<string, number> | undefined;
  readonly blocks: readonly TimeBlockGrid[];
  /** The spans in which any link was partitioned. Overlapping partitions are merged into one. */
  readonly cuts: readonly TimeSpan[];
  readonly maxPairsPerFault: number;
  /**
   * The observed time summed over all observer–peer pairs. This includes the pairs that the trace omits
   * because nothing happened to them.
   */
  readonly observedTime: Ms;
  /** The part of `observedTime` outside partitions. */
  readonly reachable: Ms;
  /** The failovers in this part of the trial. Empty unless a real system ran. */
  readonly failovers: readonly Failover[];
}

/**
 * Prepares a part of a trial for scoring.
 * @param plannedSpans the planned time to score. Any time after the end of the trial is ignored.
 */
export function buildScoringScope(
  trial: RecordedTrial,
  pairs: readonly ObserverPeerPair[],
  plannedSpans: readonly TimeSpan[],
): TrialScoringScope {
  const scored = intersectSpans(plannedSpans, [{ from: 0, until: trial.end.end }]);
  const views = pairs.map((pair) => buildPairScoringInput(trial, pair, scored));
  const length = computeBlockLength(trial.plan);
  const quietPairs = countUnrecordedMonitoringPairs(trial);
  const quietTime = quietPairs * totalSpanDuration(scored);
  const rewarms = views.map(measureRewarm);
  const isScored = (at: Ms): boolean => scored.some(({ from, until }) => from <= at && at < until);
  const { handovers, unwatched } = findUnscoredCrashes(trial);
  return {
    views,
    planned: Math.max(
      0,
      countPlannedCrashes(trial.plan.faultEvents, scored) - handovers.filter(isScored).length,
    ),
    unwatched: unwatched.filter(isScored).length,
    moments: findCrashMoments(trial, views),
    blocks: scored.map((span) => new TimeBlockGrid(span, length, views, quietPairs)),
    cuts: mergeSpans(pairs.flatMap(({ truth }) => truth.blocked)),
    maxPairsPerFault: findMaxPairsPerFault(trial, scored),
    observedTime: quietTime + sum(views.map(({ time }) => totalSpanDuration(time!.observedTime))),
    reachable: quietTime + sum(views.map(({ time }) => totalSpanDuration(time!.reachable))),
    uptime: quietTime + sum(rewarms.map(({ uptime }) => uptime)),
    rewarming: sum(rewarms.map(({ rewarming }) => rewarming)),
    failovers: extractTrialFailovers(trial).filter(({ at }) => isScored(at)),
  };
}

function findCrashMoments(
  { plan }: RecordedTrial,
  views: readonly PairScoringContext[],
): TrialScoringScope['moments'] {
  const crashes = views.flatMap(({ truth, time }) =>
    time!.crashed.map((life) => ({ name: nameCrash(truth, life), at: life.until })),
  );
  const moments = indexCrashMoments(
    plan,
    crashes.map(({ at }) => at),
  );
  return moments && new Map(crashes.map(({ name, at }) => [name, moments.get(at)!]));
}

/** The score of one candidate in a part of a trial, summed over all pairs. */
export interface ScopeScore extends CandidateSums {
  /** One outcome for each crash and each of its observers. */
  readonly crashes: readonly CrashOutcome[];
  /** For each partition, how long the observer of each affected link took to suspect its peer. */
  readonly unreachable: readonly PerObserver<OpinionChangeDelay>[];
  /** For each partition, how long each observer took to trust its peer again after the partition healed. */
  readonly retrust: readonly PerObserver<OpinionChangeDelay>[];
  readonly outages: readonly DetectionOutcome[];
  readonly downtimes: readonly DetectionOutcome[];
  /** The scored time divided into blocks. Each block sums all pairs of the trial. */
  readonly stretches: readonly TimeBlockSeries[];
  /**
   * The largest number of pairs that one fault affects at once. The false positives of those pairs would be
   * correlated.
   */
  readonly maxPairsPerFault: number;
  /** The duration of the longest persistent suspicion of a live, reachable peer, or 0 if there was none. */
  readonly longestPersistent: Ms;
}

/**
 * Adds up the scores of all pairs in a part of a trial. The pair scores are not retained, because a large
 * cluster has millions of suspicions.
 */
export class ScopeScoreTally {
  readonly #scope: TrialScoringScope;
  readonly #blocks: readonly ReturnType<TimeBlockGrid['tally']>[];
  readonly #crashes: CrashOutcome[] = [];
  readonly #discarded = new Set<string>();
  readonly #falsePositives = { ...ZERO_FALSE_POSITIVE_COUNTS };
  readonly #excused = { ...ZERO_FALSE_POSITIVE_COUNTS };
  /** The starts of the pauses and stalls that have caused a false positive. */
  readonly #stallStarts = new Set<Ms>();
  readonly #persistent = { count: 0, endless: 0 };
  #readmissions = ZERO_READMISSION_COUNTS;
  #longestPersistent: Ms = 0;
  #extraTime: Ms = 0;
  #suspected: Ms = 0;
  #allowed: Ms = 0;
  #suspectedReachable: Ms = 0;
  readonly #unreachable: OpinionChangeDelay[] = [];
  readonly #retrust: OpinionChangeDelay[] = [];

  constructor(scope: TrialScoringScope) {
    this.#scope = scope;
    this.#blocks = scope.blocks.map((span) => span.tally());
  }

  add(score: PairScore): void {
    const { moments } = this.#scope;
    for (const outcome of score.crashes)
      this.#crashes.push(moments ? { ...outcome, moment: moments.get(outcome.crash)! } : outcome);
    for (const crash of score.discarded) this.#discarded.add(crash);
    for (const falsePositive of score.falsePositives) {
      const counts = falsePositive.excused ? this.#excused : this.#falsePositives;
      counts[falsePositive.cause]++;
      if (falsePositive.byObserver) counts.byObserver++;
      const { stalledAt, excused } = falsePositive;
      if (stalledAt === undefined || excused) continue;
      if (this.#stallStarts.has(stalledAt)) counts.repeated++;
      this.#stallStarts.add(stalledAt);
    }
    for (const { since, overdue, endless } of score.persistent) {
      this.#persistent.count++;
      if (endless) this.#persistent.endless++;
      this.#longestPersistent = Math.max(this.#longestPersistent, overdue.at(-1)!.until - since);
    }
    if (score.readmissions !== ZERO_READMISSION_COUNTS)
      this.#readmissions = addReadmissionCounts(this.#readmissions, score.readmissions);
    this.#extraTime += totalSpanDuration(score.extraTime);
    this.#suspected += totalSpanDuration(score.suspected);
    this.#allowed += totalSpanDuration(score.allowed);
    this.#suspectedReachable += totalSpanDuration(score.suspectedReachable);
    for (const wait of score.unreachable) this.#unreachable.push(wait);
    for (const wait of score.retrust) this.#retrust.push(wait);
    for (const blocks of this.#blocks) blocks.add(score);
  }

  score(): ScopeScore {
    const { planned, unwatched, observedTime, reachable, maxPairsPerFault, cuts, failovers } = this.#scope;
    const findPartitionIndex = ({ cut }: OpinionChangeDelay): unknown => findLastStartedSpanIndex(cuts, cut);
    const stretches = this.#blocks.map((blocks) => blocks.stretch());
    const struck = listScoredFailovers(failovers, selectFirstClient).length;
    return {
      crashes: this.#crashes,
      planned,
      unwatched,
      discarded: this.#discarded.size,
      falsePositives: this.#falsePositives,
      excused: this.#excused,
      persistent: this.#persistent,
      longestPersistent: this.#longestPersistent,
      readmissions: this.#readmissions,
      observedTime: observedTime + this.#extraTime,
      uptime: this.#scope.uptime,
      rewarming: this.#scope.rewarming,
      suspected: this.#suspected,
      allowed: this.#allowed,
      reachable: reachable + this.#extraTime,
      suspectedReachable: this.#suspectedReachable,
      unreachable: groupObservationsByEvent(this.#unreachable, findPartitionIndex),
      retrust: groupObservationsByEvent(this.#retrust, findPartitionIndex),
      outages: listWriteDowntimes(failovers, selectFirstClient),
      downtimes: listWriteDowntimes(failovers, selectAnyClient),
      struck,
      unscoredFaults: failovers.filter(selectFirstClient).length - struck,
      stretches,
      blocks: countObservedBlocks(stretches),
      maxPairsPerFault,
    };
  }
}

/** Adds up the scores of all observer–peer pairs in one part of a trial, such as a phase. */
export function sumPairScores(scope: TrialScoringScope, scores: readonly PairScore[]): ScopeScore {
  const tally = new ScopeScoreTally(scope);
  for (const score of scores) tally.add(score);
  return tally.score();
}

/** Groups the observations of several observers by the event that they refer to. */
export function groupObservationsByEvent<T>(
  observations: readonly T[],
  getEvent: (observation: T) => unknown,
): PerObserver<T>[] {
  return observations.length === 0 ? [] : [...Map.groupBy(observations, getEvent).values()];
}

function countPlannedCrashes(faultEvents: readonly FaultEvent[], plannedSpans: readonly TimeSpan[]): number {
  return faultEvents.filter(
    ({ effect, from: at }) =>
      getCrashedNode(effect) !== undefined &&
      plannedSpans.some(({ from, until }) => from <= at && at < until),
  ).length;
}

/**
 * Returns the largest number of pairs that a single fault can affect at once. Crashes are ignored, because
 * they cause no false positives.
 */
function findMaxPairsPerFault({ plan }: RecordedTrial, scored: readonly TimeSpan[]): number {
  const pairs = plan.faultEvents.map(({ effect, from, until }) => {
    const canCauseFalsePositives = getCrashedNode(effect) === undefined;
    if (!canCauseFalsePositives || !scored.some((span) => span.from < until && from < span.until)) return 1;
    if (targetsLinks(effect)) return effect.independent ? 1 : listLinksCrossing(plan, effect.links).length;
    if (targetsHost(effect)) return plan.nodes.length * (plan.nodes.length - 1);
    if (!isDetector(plan.pattern)) return 2 * (plan.nodes.length - 1);
    return plan.links.filter((link) => link.from === effect.node || link.to === effect.node).length;
  });
  // All links replay the same recording, so together they are no more evidence than one.
  const replaying = plan.scenario.replaysTrace ? plan.links.length : 0;
  const atLeast = Math.max(1, replaying, countMaxPairsAffectedByUnfiredFaults(plan));
  const maxPairs = pairs.reduce((max, count) => Math.max(max, count), atLeast);
  return Math.min(maxPairs, countMonitoringPairs(plan) ?? maxPairs);
}
