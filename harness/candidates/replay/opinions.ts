/**
 * Provides a candidate's opinions to scoring through one interface, whether they come from a detector that
 * ran live, from a replay, or from a protocol or real system that detects failures itself.
 */

import type { Detector, DetectorDefinition } from '../../base/detector.ts';
import { blocksEventLoop, getStalledNode } from '../../base/effects.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Link, Ms } from '../../base/model/cluster.ts';
import { lowerBound, partitionPoint } from '../../base/stats/arrays.ts';
import { hasDeadlines } from '../../base/subject.ts';
import { buildLinkClocks } from '../../trace/clocks.ts';
import { findIncarnation, getTrialLookups } from '../../trace/lookups.ts';
import { OpinionTimeline, TIME_EPSILON_MS, type TimeSpan } from '../../trace/timeline.ts';
import type { Observation, OpinionChange, RecordedTrial } from '../../trace/trace.ts';
import { isScoredByReplay } from '../loading/kinds.ts';
import { derivePeriodicCheckPhase, drawTimeOfDay } from './drawn-context.ts';
import { type FreshHeartbeats, type ReplayFactory, replaySuspicionSpans } from './fresh.ts';
import type { LinkDeadlines } from './link-deadlines.ts';

export interface OpinionSource {
  /**
   * The state from which scoring treats a peer as suspected. For a protocol such as SWIM this can be `dead`,
   * so that its earlier `suspect` state is neither a detection nor a false positive.
   */
  readonly counts: 'suspect' | 'dead';
  /**
   * Returns the changes of opinion about one peer, in order. Throws if the candidate failed.
   * @param deadlines is filled in if the candidate is a detector
   */
  opinionsIn(
    trial: RecordedTrial,
    observation: Observation,
    fresh: FreshHeartbeats,
    deadlines?: LinkDeadlines,
  ): readonly OpinionChange[];
}

/**
 * Returns the source of a candidate's opinions. Opinions that were formed during the trial are read from the
 * trace. All others are computed by replaying the heartbeats.
 * @param index The candidate's index in the trace.
 * @param startReplay Starts a faster replay than that of the shared class `Replay`, which is the default.
 */
export function createOpinionSource(
  candidate: Candidate,
  definition: DetectorDefinition,
  index: number,
  startReplay?: ReplayFactory,
): OpinionSource {
  const counts = candidate.pattern?.counts;
  // A protocol that detects failures itself is the only candidate in its trials, so its opinions are at index
  // 0.
  if (counts && !hasDeadlines(candidate.pattern))
    return { counts, opinionsIn: (_trial, { opinions }) => opinions[0]! };
  return {
    counts: 'suspect',
    opinionsIn: (trial, observation, fresh, deadlines) => {
      const replay = (): readonly OpinionChange[] =>
        replayOpinions(trial, observation, fresh, definition, candidate, startReplay, deadlines);
      if ((!counts && isScoredByReplay(candidate)) || trial.cluster === 'simulated') return replay();
      // A live trace has only the deadlines that have passed.
      if (deadlines) replay();
      return observation.opinions[counts ? 0 : index] ?? [];
    },
  };
}

/**
 * Builds the timeline of when a peer counts as suspected. Suspicions shorter than `TIME_EPSILON_MS` are
 * dropped.
 */
export function buildOpinionTimeline(
  changes: readonly OpinionChange[],
  end: Ms,
  counts: OpinionSource['counts'] = 'suspect',
): OpinionTimeline {
  const timeline = new OpinionTimeline('suspect');
  for (const { at, state } of changes) {
    const opinion = state === counts || state === 'dead' ? 'suspect' : 'trust';
    if (at > end || opinion === timeline.current) continue;
    const last = timeline.flips.at(-1);
    const isRoundingArtifact =
      opinion === 'trust' && last !== undefined && last <= at && last > at - TIME_EPSILON_MS;
    // A suspicion that only rounding caused is removed: changing the opinion back at the instant of the last
    // change cancels that change.
    timeline.flip(isRoundingArtifact ? last : at);
  }
  return timeline;
}

/**
 * Replays a detector on an observation and returns the opinions that it would have had. Works for live trials
 * too.
 */
export function replayOpinions(
  trial: RecordedTrial,
  observation: Observation,
  fresh: FreshHeartbeats,
  definition: DetectorDefinition,
  { params }: Candidate,
  startReplay?: ReplayFactory,
  deadlines?: LinkDeadlines,
): readonly OpinionChange[] {
  const { link, until } = observation;
  const end = Math.min(trial.end.end, until);
  const create = createLinkDetectorFactory(trial, link, definition, params);
  const changes = suspicionsToOpinionChanges(
    replaySuspicionSpans(link, fresh, create, end, startReplay, deadlines),
    fresh,
    end,
  );
  if (trial.cluster !== 'simulated') return changes;
  return delayByObserverPauses(changes, trial, observation, fresh, create);
}

/**
 * Converts suspicion spans to opinion changes. Trust begins with the first heartbeat, unless a suspicion
 * starts at that instant.
 */
export function suspicionsToOpinionChanges(
  suspicions: readonly TimeSpan[],
  { at }: FreshHeartbeats,
  end: Ms,
): OpinionChange[] {
  const changes: OpinionChange[] = [];
  const change = (state: OpinionChange['state'], when: Ms): void =>
    void changes.push({ state, at: when, exact: when, late: 0 });
  const [firstArrival] = at;
  if (firstArrival === undefined || firstArrival > end) return changes;
  if (suspicions[0]?.from !== firstArrival) change('trust', firstArrival);
  for (const { from, until } of suspicions) {
    if (from !== firstArrival) change('suspect', from);
    if (until < end) change('trust', until);
  }
  return changes;
}

/** Returns a factory of detectors for one link, which see time through the clocks of the link's two nodes. */
export function createLinkDetectorFactory(
  trial: RecordedTrial,
  link: Link,
  definition: DetectorDefinition,
  params: Candidate['params'],
): () => Detector {
  const { plan } = trial;
  const context = {
    interval: plan.scenario.heartbeat.interval,
    roundTrip: plan.scenario.heartbeat.roundTrip,
    earlyTimers: trial.cluster === 'simulated' && plan.scenario.simulated.earlyTimers,
    // These are drawn on demand, because few detectors use them and seeding a random generator is slow.
    get phase() {
      return derivePeriodicCheckPhase(plan, link);
    },
    get timeOfDay() {
      return drawTimeOfDay(plan);
    },
  };
  const { clocks } = getTrialLookups(trial);
  if (clocks.length === 0) return () => definition.create(params, context);
  const withClocks = buildLinkClocks(clocks, link, context);
  return () => withClocks(definition.create(params, context));
}

/** A period in which a pause or stall fault kept an observer from running. */
interface ObserverPause {
  readonly from: Ms;
  readonly until: Ms;
  /**
   * Whether the observer runs its overdue timers before it reads waiting messages when it resumes. That is
   * true after an event-loop stall, and false after a process pause.
   */
  readonly timersFirst: boolean;
}

/**
 * Delays simulated suspicions that fall due while the observer is paused or stalled, because a real observer
 * can raise them only when it resumes. If the observer then reads a heartbeat before its timers run, the
 * suspicion keeps its original deadline and is only marked as late.
 */
function delayByObserverPauses(
  changes: readonly OpinionChange[],
  trial: RecordedTrial,
  { link, life }: Observation,
  fresh: FreshHeartbeats,
  create: () => Detector,
): readonly OpinionChange[] {
  const pauses = findObserverPauses(trial, link);
  if (pauses.length === 0) return changes;
  const handlesStalls = create().stalled !== undefined;
  const observed = findIncarnation(getTrialLookups(trial).node(link.to), life);
  return changes.flatMap((change): OpinionChange[] => {
    const { state, exact } = change;
    const during = partitionPoint(pauses.length, (i) => pauses[i]!.until < exact);
    if (state === 'trust' || (pauses[during]?.from ?? exact) >= exact) return [change];
    const { at, overdue } = findDetectionAfterPause(pauses, during, fresh, handlesStalls);
    if (overdue) return [{ ...change, late: at - exact }];
    // The suspicion is never raised if the observer's incarnation or the trial ends first.
    if (at >= Math.min(observed.until, trial.end.end)) return [];
    return [{ ...change, at, late: at - exact }];
  });
}

/**
 * Returns when the observer raises a suspicion whose deadline passed while the observer was paused or
 * stalled. `overdue` is true if the arrival of a heartbeat reveals the missed deadline before any timer runs.
 */
function findDetectionAfterPause(
  pauses: readonly ObserverPause[],
  during: number,
  fresh: FreshHeartbeats,
  handlesStalls: boolean,
): { at: Ms; overdue: boolean } {
  const { until, timersFirst } = pauses[during]!;
  if (timersFirst) return { at: until, overdue: false };
  if (fresh.at[lowerBound(fresh.at, until)] === until) return { at: until, overdue: true };
  const next = pauses[during + 1];
  if (next?.from !== until) return { at: until, overdue: false };
  // The observer's next pause begins before any timer can run. Between the two pauses, only a call to the
  // detector's `stalled()` method can reveal that the deadline has passed.
  const isDetectedBetweenPauses = handlesStalls && fresh.stalls.some(({ from }) => from === until);
  return isDetectedBetweenPauses
    ? { at: next.until, overdue: false }
    : findDetectionAfterPause(pauses, during + 1, fresh, handlesStalls);
}

/**
 * Returns the observer's pauses and stalls, in order. Overlapping periods are merged. Periods that only touch
 * stay separate, because the observer may raise a suspicion between them.
 */
export function findObserverPauses(trial: RecordedTrial, link: Link): ObserverPause[] {
  const merged: { from: Ms; until: Ms; timersFirst: boolean }[] = [];
  const spans = getTrialLookups(trial)
    .onNode(link.to)
    .flatMap(({ faultEvent, ended }) => {
      const { effect, from } = trial.plan.faultEvents[faultEvent]!;
      if (getStalledNode(effect) === undefined) return [];
      // A stall that is requested while the process is stopped begins only when the process resumes, so the
      // recorded end is used.
      return [{ from, until: ended[1], timersFirst: blocksEventLoop(effect) }];
    });
  for (const span of spans.sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last && span.from < last.until) {
      last.until = Math.max(last.until, span.until);
      last.timersFirst ||= span.timersFirst;
    } else merged.push({ ...span });
  }
  return merged;
}
