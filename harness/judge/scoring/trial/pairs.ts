/**
 * Builds the observer–peer pairs of a trial. Each pair combines the heartbeats that the observer received
 * with the ground truth.
 */

import type { Ms } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { getPromise, hidesHeartbeats, isRealSystem } from '../../../base/subject.ts';
import { dropStaleHeartbeats, type FreshHeartbeats } from '../../../candidates/replay/fresh.ts';
import { getTrialLookups } from '../../../trace/lookups.ts';
import { intersectSpans, type OpinionTimeline, type TimeSpan } from '../../../trace/timeline.ts';
import type { Observation, RecordedTrial } from '../../../trace/trace.ts';
import { MAX_SYSTEM_CRASH_TIME_UNCERTAINTY_MS } from '../../../trace/trial.ts';
import { shouldObserverDetectCrash } from '../programs/watchers.ts';
import {
  computeObservedTime,
  MAX_CRASH_UNCERTAINTY_FRACTION,
  type PairScoringContext,
} from './observation.ts';
import {
  buildPairGroundTruth,
  findNodeRestartSpans,
  getRewarmDuration,
  type PairGroundTruth,
} from './truth.ts';

/** One observer and one of its peers, in one trial. */
export interface ObserverPeerPair {
  readonly observation: Observation;
  /** The heartbeats that the observer received, without duplicates and reordered heartbeats. */
  readonly fresh: FreshHeartbeats;
  readonly truth: PairGroundTruth;
}

/** The observer–peer pairs of a trial, with access to each candidate's opinions about them. */
export interface TrialPairOpinions {
  readonly pairs: readonly ObserverPeerPair[];
  /**
   * Replays a pair and returns the opinion timeline of the candidate at this index. Returns undefined if the
   * candidate uses a different pattern than the trial.
   */
  opinionOf(candidate: number, pair: ObserverPeerPair): OpinionTimeline | undefined;
}

export function buildObserverPeerPairs(trial: RecordedTrial): ObserverPeerPair[] {
  return trial.observations.map((observation) => buildObserverPeerPair(trial, observation));
}

export function buildObserverPeerPair(trial: RecordedTrial, observation: Observation): ObserverPeerPair {
  return {
    observation,
    fresh: hidesHeartbeats(trial.plan.pattern)
      ? createPlaceholderHeartbeats(trial, observation)
      : dropStaleHeartbeats(observation),
    truth: buildPairGroundTruth(trial, observation),
  };
}

/**
 * A protocol such as SWIM does not report which messages it received. Scoring assumes that it last heard from
 * a peer this many heartbeat intervals before suspecting the peer, and blames faults in that time. The number
 * is a judgement call.
 */
const CAUSE_LOOKBACK_INTERVALS = 5;

/**
 * Creates placeholder heartbeats for a protocol with its own failure detection, such as SWIM, which does not
 * report what it received. There is one heartbeat at the start of each incarnation of the peer, and one
 * shortly before each suspicion.
 */
function createPlaceholderHeartbeats(
  trial: RecordedTrial,
  { link, from, until, opinions }: Observation,
): FreshHeartbeats {
  // A crash is scored only if the observer has a heartbeat from the crashed incarnation. To exclude the
  // crashes that this observer is not expected to detect, those incarnations get no placeholder heartbeat.
  const lives = getTrialLookups(trial)
    .node(link.from)
    .lives.filter((life) => !life.crashed || shouldObserverDetectCrash(trial, link, life));
  const before = CAUSE_LOOKBACK_INTERVALS * trial.plan.scenario.heartbeat.interval;
  const changes = opinions[0]!;
  const suspected = changes.flatMap(({ state, at }, i) =>
    state !== 'trust' && changes[i - 1]?.state === 'trust' ? [at - before] : [],
  );
  const beats = lives
    .filter((life) => life.from < until && life.until > from)
    .map((life) => {
      const start = Math.max(from, life.from);
      return [start, ...suspected.filter((at) => at > start && at < life.until)];
    });
  const at = Float64Array.from(beats.flat());
  let row = 0;
  const starts = beats.map(({ length }) => {
    row += length;
    return row - length;
  });
  return { at, seq: Uint32Array.from(at, (_, i) => i), sentAt: at, starts, stalls: [] };
}

/**
 * Builds everything that scoring needs to know about a pair, apart from opinions, for the given scored time.
 */
export function buildPairScoringInput(
  trial: RecordedTrial,
  { observation, fresh, truth }: ObserverPeerPair,
  scored: readonly TimeSpan[],
): PairScoringContext {
  const { plan, end } = trial;
  const view = {
    truth,
    fresh,
    scored: truth.watched ? intersectSpans(scored, truth.watched) : scored,
    uncounted: plan.uncounted,
    policy: plan.scenario.truth,
    rewarm: getRewarmDuration(trial),
    // The heartbeats of a real system are not recorded, so its rewarm period is not tied to them.
    variesRewarm: !isRealSystem(plan.pattern),
    interval: plan.scenario.heartbeat.interval,
    end: end.end,
    stopped: end.how !== 'complete',
    ...(plan.pattern?.kind === 'observer' && {
      isProbed: !plan.pattern.traits.takesHeartbeats,
      unheardSuspicionAt: findUnheardSuspicion(observation),
    }),
    ...(isRealSystem(plan.pattern) && {
      widestBracket: findMaxSystemCrashUncertainty(plan),
      restarts: findNodeRestartSpans(trial),
    }),
  };
  return { ...view, time: computeObservedTime(view) };
}

function findUnheardSuspicion({ opinions, heard }: Observation): Ms | undefined {
  const at = opinions[0]!.find(({ state }) => state !== 'trust')?.at;
  return at !== undefined && at < (heard.at[0] ?? Number.POSITIVE_INFINITY) ? at : undefined;
}

/**
 * Returns how uncertain the time of a real system's crash may be. A connection that takes a minute to detect
 * a crash needs less precision than one that takes a second.
 */
function findMaxSystemCrashUncertainty({ pattern }: TrialPlan): Ms {
  const detectionTime = pattern?.kind === 'connection' ? getPromise(pattern) : 0;
  return Math.max(MAX_SYSTEM_CRASH_TIME_UNCERTAINTY_MS, MAX_CRASH_UNCERTAINTY_FRACTION * detectionTime);
}
