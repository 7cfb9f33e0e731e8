/**
 * Defines detections and false positives, by comparing one observer's opinion of one peer with what really
 * happened.
 *
 * A crash is **detected** if the observer suspects the peer and keeps suspecting it until the peer restarts
 * or the observation ends. The detection time runs from the crash to the start of that last suspicion.
 *
 * A **false positive** is a suspicion that begins in the *observed time*, which is built in three steps:
 *
 * 1. `up`: the peer is running, and the *rewarm* period is over. That is a grace period after a restart of
 *    either node, by default 20 heartbeat intervals.
 * 2. `alive`: the part of `up` that lies in a scored phase, while the observer is running.
 * 3. `observedTime`: the part of `alive` in which no suspicion is excused. The scenario's truth policy can
 *    excuse the suspicion of a paused or partitioned peer; by default it does not.
 *
 * A suspicion that began outside the observed time, for example during a crash, also becomes a false positive
 * if it outlasts its *allowance*: the time that the subject has to trust a recovered peer again (see
 * `allowance.ts` and `persistence.ts`).
 */

import type { Ms } from '../../../base/model/cluster.ts';
import type { TruthPolicy } from '../../../base/model/scenario.ts';
import { findLastStartedSpanIndex, lowerBound } from '../../../base/stats/arrays.ts';
import { GOLDEN_RATIO_CONJUGATE } from '../../../base/stats/random.ts';
import type { CrashOutcome } from '../../../base/stats/survival.ts';
import type { FreshHeartbeats } from '../../../candidates/replay/fresh.ts';
import {
  hasOverlappingSpan,
  intersectSpans,
  mergeSpans,
  type OpinionTimeline,
  subtractSpans,
  type TimeSpan,
} from '../../../trace/timeline.ts';
import type { NodeIncarnation } from '../../../trace/trace.ts';
import { measurePartitionReactionTimes, type PartitionReactionTimes } from './partition-waits.ts';
import {
  countReadmissions,
  findHealthySpans,
  findPersistentSuspicions,
  findSuspectedTimeWithinAllowance,
  type PairTimeSpans,
  type PeerReadmissionCounts,
  type PersistentSuspicion,
} from './persistence.ts';
import type { PairGroundTruth } from './truth.ts';

/**
 * If the scenario allows suspecting a partitioned or paused peer, the suspicion may continue for this many
 * heartbeat intervals after the fault ends, until the next heartbeat can arrive. The number is a judgement
 * call.
 */
const GRACE_INTERVALS = 2;

/**
 * A crash is scored only if its time is known to within this fraction of the heartbeat interval. A judgement
 * call: a larger fraction discards fewer crashes, but adds more error to each detection time.
 */
export const MAX_CRASH_UNCERTAINTY_FRACTION = 0.05;

/**
 * Everything that is needed to score one observer's opinion of one peer: what really happened, the heartbeats
 * that arrived, and the scenario's rules.
 */
export interface PairScoringContext {
  readonly truth: PairGroundTruth;
  /** The heartbeats that the observer received from the peer, without duplicates and reordered heartbeats. */
  readonly fresh: FreshHeartbeats;
  /** The spans of the phases to score. */
  readonly scored: readonly TimeSpan[];
  /** The spans in which crashes are scored, but false positives are not (default: none). */
  readonly uncounted?: readonly TimeSpan[] | undefined;
  readonly policy: TruthPolicy;
  /** The time after a restart of either node in which new suspicions are not false positives. */
  readonly rewarm: Ms;
  /** Whether scoring resumes at a varying point of the heartbeat period after a restart (default: false). */
  readonly variesRewarm?: boolean;
  /** The heartbeat interval. */
  readonly interval: Ms;
  /**
   * A crash is scored only if its time is known to within this many milliseconds (default: 5% of the
   * heartbeat interval).
   */
  readonly widestBracket?: Ms;
  /**
   * The periods in which a node of a real system was restarting. A crash during such a period hits an
   * incomplete cluster, and is not scored.
   */
  readonly restarts?: readonly TimeSpan[];
  /** Whether the observer pings its peers, and so must detect the crash of one that it never heard (default: false). */
  readonly isProbed?: boolean;
  /** When the observer reported the peer as suspected before it had heard from it. No rewarm period excuses that. */
  readonly unheardSuspicionAt?: Ms | undefined;
  /** The time at which the trial ended. */
  readonly end: Ms;
  /** True if the trial ended earlier than planned, which may have cut a detection short. */
  readonly stopped?: boolean;
  /**
   * The cached result of `computeObservedTime`, which is equal for all candidates (default: computed on
   * demand).
   */
  readonly time?: ObservedTimeSpans;
}

/** The spans in which a suspicion is a false positive, and the crashes that the observer should detect. */
export interface ObservedTimeSpans extends PairTimeSpans {
  /** The periods in which the peer was running, except for the rewarm period after each restart. */
  readonly up: readonly TimeSpan[];
  /**
   * The periods in which both the peer and the observer were running during a scored phase, except for rewarm
   * periods.
   */
  readonly alive: readonly TimeSpan[];
  /** The periods in which a suspicion is a false positive and the link was not partitioned. */
  readonly reachable: readonly TimeSpan[];
  /** The peer's incarnations that ended in a crash which this observer should detect. */
  readonly crashed: readonly NodeIncarnation[];
  /**
   * The peer's incarnations whose crash is not scored, because the time of the crash is too uncertain or
   * another node was restarting.
   */
  readonly imprecise: readonly NodeIncarnation[];
}

/** The fault that explains a false positive; `clean` if neither a stall nor a partition does. */
export type FalsePositiveCause = 'clean' | 'stall' | 'partition';

/** A suspicion of a live peer, from `at` to `until`. */
export interface FalsePositive {
  readonly at: Ms;
  readonly until: Ms;
  readonly cause: FalsePositiveCause;
  /** True if the observer itself was paused or stalled during the gap. */
  readonly byObserver: boolean;
  /** If the cause is a stall: the time at which that stall began. */
  readonly stalledAt?: Ms;
  /**
   * True if the scenario's `truth` key allows this suspicion, for example during a partition. Reports then
   * show the suspicion, but do not count it as a false positive.
   */
  readonly excused: boolean;
  /**
   * Set if the suspicion began when it did not count, for example during the warm-up or a crash, but then
   * outlasted its allowance. `at` is then the time from which the suspicion counts as a false positive.
   */
  readonly persisted?: true;
}

/** The detections and false positives of one observer for one peer. */
export interface PairScore extends PartitionReactionTimes {
  readonly crashes: readonly CrashOutcome[];
  /**
   * The names of the crashes that are not scored, because their time is too uncertain or another node was
   * restarting.
   */
  readonly discarded: readonly string[];
  /** All suspicions of the live peer. Metrics leave out those that the scenario's `truth` key excuses. */
  readonly falsePositives: readonly FalsePositive[];
  /** The spans in which a new suspicion is a false positive. */
  readonly observedTime: readonly TimeSpan[];
  /** The suspicions that outlasted their allowance. Each is also listed in `falsePositives`. */
  readonly persistent: readonly PersistentSuspicion[];
  /**
   * The periods in which a suspicion outlasted its allowance, although false positives are not normally
   * counted then, as in a rewarm period. These periods are added to the observed time of this candidate only.
   */
  readonly extraTime: readonly TimeSpan[];
  /** The spans of `observedTime` and `extraTime` in which the peer was wrongly suspected. */
  readonly suspected: readonly TimeSpan[];
  /** The observed time in which the peer was still suspected after a recovery, but within the allowance. */
  readonly allowed: readonly TimeSpan[];
  readonly readmissions: PeerReadmissionCounts;
  /** The periods in which a suspicion is a false positive and the link was not partitioned. */
  readonly reachable: readonly TimeSpan[];
  /** The periods in which the peer was wrongly suspected although the link was not partitioned. */
  readonly suspectedReachable: readonly TimeSpan[];
}

/** Scores an observer's opinion of a peer over one trial. */
export function scoreObservation(view: PairScoringContext, opinion: OpinionTimeline): PairScore {
  const time = view.time ?? computeObservedTime(view);
  const { observedTime, reachable } = time;
  const suspicions = opinion.spans('suspect', 0, view.end);

  // When a peer recovers, the observer usually still suspects it. That suspicion is acceptable until the
  // allowance ends, and counts as a false positive from then on.
  const { persistent, pastAllowance } = findPersistentSuspicions(view, suspicions, time);
  const allowed = findSuspectedTimeWithinAllowance(view, suspicions, time, pastAllowance);
  const overdue = persistent.flatMap((suspicion) => suspicion.overdue);
  const extraTime = subtractSpans(overdue, observedTime);

  let suspected = intersectSpans(suspicions, observedTime);
  if (allowed.length > 0 || extraTime.length > 0)
    suspected = mergeSpans([...subtractSpans(suspected, allowed), ...extraTime]);

  const { unreachable, retrust } = measurePartitionReactionTimes(view, opinion, time.up);
  return {
    crashes: time.crashed.map((life) => scoreCrash(view, opinion, life)),
    discarded: time.imprecise.map((life) => nameCrash(view.truth, life)),
    falsePositives: addPersistentSuspicions(findFalsePositives(view, opinion, time), persistent),
    observedTime,
    persistent,
    extraTime,
    suspected,
    allowed,
    readmissions: countReadmissions(view, opinion, time),
    reachable,
    suspectedReachable: reachable === observedTime ? suspected : subtractSpans(suspected, view.truth.blocked),
    unreachable,
    retrust,
  };
}

// The functions below compute the observed time: the periods in which a suspicion is a false positive.

/** Derives from the ground truth when suspicions are false positives, and which crashes must be detected. */
export function computeObservedTime(view: PairScoringContext): ObservedTimeSpans {
  const { truth } = view;
  const up = truth.lives.flatMap((life, index) => findUpSpan(view, life, index) ?? []);
  const counted = view.uncounted ? subtractSpans(view.scored, view.uncounted) : view.scored;
  const alive = intersectSpans(intersectSpans(up, counted), [truth.observed]);
  const excused = findExcusedSpans(view);
  const observedTime = subtractSpans(alive, excused);
  const reachable = truth.blocked.length === 0 ? observedTime : subtractSpans(observedTime, truth.blocked);

  const observable = truth.lives.filter((life) => endsInObservableCrash(view, life));
  const crashed = observable.filter((life) => !shouldDiscardCrash(view, life));
  const imprecise = observable.filter((life) => shouldDiscardCrash(view, life));

  const peerRunning = truth.lives.map((life) => ({
    from: life.from,
    until: Math.min(lastCertainUptime(life), view.end),
  }));
  const running = intersectSpans(peerRunning, [truth.observed]);
  const healthy = findHealthySpans(view, running);
  return { running, healthy, up, alive, excused, observedTime, reachable, crashed, imprecise };
}

/**
 * Returns the part of a peer's incarnation in which false positives count. That part begins after the rewarm
 * period that follows a restart of the peer or the observer. Returns undefined if the incarnation ended
 * before then.
 */
function findUpSpan(
  { fresh, rewarm, truth, interval, variesRewarm }: PairScoringContext,
  life: NodeIncarnation,
  index: number,
): TimeSpan | undefined {
  let from = life.from;
  if (index > 0) {
    // The peer has restarted. Its rewarm period begins with the first heartbeat of the new incarnation.
    const firstRowSinceRestart = lowerBound(fresh.at, life.from);
    const firstRow = fresh.starts.find((row, i) => i > 0 && row >= firstRowSinceRestart);
    const firstArrival = firstRow === undefined ? undefined : fresh.at[firstRow];
    // False positives begin at one point of the heartbeat period. If scoring always resumed at another, it would
    // always just miss one, or just catch one.
    const phase = ((life.from / interval) * GOLDEN_RATIO_CONJUGATE) % 1;
    const offset = variesRewarm && rewarm > 0 ? phase * interval : 0;
    from = (firstArrival ?? life.from) + rewarm + offset;
  }
  const hasObserverRestarted = truth.observed.incarnation > 0;
  if (hasObserverRestarted) from = Math.max(from, truth.observed.from + rewarm);
  const until = lastCertainUptime(life);
  return from < until ? { from, until } : undefined;
}

/** Returns the last time at which an incarnation was certainly up, and had not been asked to shut down. */
function lastCertainUptime({ until, bracket, leaving = 0 }: NodeIncarnation): Ms {
  return until - bracket - leaving;
}

/**
 * Returns the periods in which suspecting a live peer is not a false positive. These are partitions and
 * pauses if the scenario's `truth` key says so, and any time in which one of the peer's processes was
 * missing. Each period is extended by `GRACE_INTERVALS` heartbeat intervals, or until a new connection comes
 * up, which the fault never touched.
 */
export function findExcusedSpans({
  truth,
  policy,
  interval,
}: Pick<PairScoringContext, 'truth' | 'policy' | 'interval'>): TimeSpan[] {
  const faults = [
    ...(policy.partitioned === 'suspect' ? truth.blocked : []),
    ...(policy.paused === 'suspect' ? truth.senderStalls : []),
    ...(truth.lacking ?? []),
  ];
  const grace = GRACE_INTERVALS * interval;
  const findGraceEnd = (healedAt: Ms): Ms =>
    Math.min(healedAt + grace, truth.connects?.find((at) => at >= healedAt) ?? Number.POSITIVE_INFINITY);
  return mergeSpans(faults.map(({ from, until }) => ({ from, until: findGraceEnd(until) })));
}

// The functions below find false positives and attribute them to faults.

/** Returns the suspicions that begin while the peer is alive. */
function findFalsePositives(
  view: PairScoringContext,
  opinion: OpinionTimeline,
  time: ObservedTimeSpans,
): FalsePositive[] {
  const falsePositives: FalsePositive[] = [];
  const { unheardSuspicionAt: unheardAt } = view;
  if (unheardAt !== undefined && isInObserverRewarm(view, time, unheardAt)) {
    const [suspicion] = opinion.spans('suspect', unheardAt, view.end);
    if (suspicion?.from === unheardAt) falsePositives.push(classifySuspicion(view, suspicion, time.excused));
  }
  for (const span of time.alive) {
    for (const suspicion of opinion.spans('suspect', span.from, span.until)) {
      // A suspicion that is already in progress when this period starts began earlier, for example during a
      // crash. It is a false positive only if it outlasts its allowance, which is checked separately.
      if (suspicion.from > span.from) falsePositives.push(classifySuspicion(view, suspicion, time.excused));
    }
  }
  return falsePositives;
}

/** Whether a scored time is not observed only because the observer has just restarted. */
function isInObserverRewarm({ truth, scored }: PairScoringContext, time: ObservedTimeSpans, at: Ms): boolean {
  const wasUp = time.running.some(({ from, until }) => from <= truth.observed.from && at < until);
  return truth.observed.incarnation > 0 && wasUp && covers(scored, at) && !covers(time.alive, at);
}

function classifySuspicion(
  view: PairScoringContext,
  { from: at, until }: TimeSpan,
  excused: readonly TimeSpan[],
): FalsePositive {
  const { cause, byObserver } = attributeSuspicion(view.truth, findLastSendTime(view, at), at, view.interval);
  const suspicion = { at, until, cause, byObserver, excused: covers(excused, at) };
  if (cause !== 'stall') return suspicion;
  const stalls = byObserver ? view.truth.observerStalls : view.truth.senderStalls;
  return { ...suspicion, stalledAt: stalls[findLastStartedSpanIndex(stalls, at)]!.from };
}

/** The faults of a link that can explain a gap between its heartbeats. */
export type GapFaults = Pick<PairScoringContext['truth'], 'senderStalls' | 'observerStalls' | 'blocked'>;

/** Attributes the suspicion of a live peer to a fault that was active during the gap that led to it. */
export function attributeSuspicion(
  { senderStalls, observerStalls, blocked }: GapFaults,
  gapStart: Ms,
  at: Ms,
  interval: Ms,
): Pick<FalsePositive, 'cause' | 'byObserver'> {
  const byObserver = hasOverlappingSpan(observerStalls, gapStart, at);
  if (byObserver || hasOverlappingSpan(senderStalls, gapStart, at)) return { cause: 'stall', byObserver };
  // A partition also explains the suspicion if it healed up to one heartbeat interval before the gap began,
  // because heartbeats need that long to resume.
  const wasPartitioned = hasOverlappingSpan(blocked, gapStart - interval, at);
  return { cause: wasPartitioned ? 'partition' : 'clean', byObserver };
}

/** Returns the send time of the last heartbeat that arrived before `time`, or 0 if none did. */
function findLastSendTime({ fresh }: PairScoringContext, time: Ms): Ms {
  const nextRow = lowerBound(fresh.at, time);
  return nextRow === 0 ? 0 : fresh.sentAt[nextRow - 1]!;
}

/**
 * Adds a false positive for each suspicion that outlasted its allowance, unless the start of that suspicion
 * was already counted as a false positive.
 */
function addPersistentSuspicions(
  falsePositives: FalsePositive[],
  persistent: readonly PersistentSuspicion[],
): FalsePositive[] {
  if (persistent.length === 0) return falsePositives;
  const countedStarts = new Set(falsePositives.filter(({ excused }) => !excused).map(({ at }) => at));
  const persisted = persistent
    .filter(({ since }) => !countedStarts.has(since))
    .map(
      ({ overdue }): FalsePositive => ({
        at: overdue[0]!.from,
        until: overdue.at(-1)!.until,
        cause: 'clean',
        byObserver: false,
        excused: false,
        persisted: true,
      }),
    );
  return [...falsePositives, ...persisted].sort((a, b) => a.at - b.at);
}

// The functions below decide which crashes are scored, and whether each was detected.

/**
 * Returns whether a peer's incarnation ended in a crash that this observer should detect. The crash must lie
 * in a scored phase, and the observer must be running and have heard from that incarnation.
 */
function endsInObservableCrash(
  { truth: { observed }, scored, fresh, isProbed }: PairScoringContext,
  life: NodeIncarnation,
): boolean {
  const crashTime = life.until;
  if (!life.crashed || crashTime < observed.from || crashTime >= observed.until) return false;
  if (!covers(scored, crashTime)) return false;
  if (isProbed) return true;
  for (let row = lowerBound(fresh.at, life.from); row < fresh.at.length; row++) {
    const sentAt = fresh.sentAt[row]!;
    if (sentAt >= life.from && sentAt <= crashTime) return true;
  }
  return false;
}

/** Whether the time of a crash is too uncertain to score it, or another node was restarting at that time. */
function shouldDiscardCrash(view: PairScoringContext, life: NodeIncarnation): boolean {
  const { interval, widestBracket = MAX_CRASH_UNCERTAINTY_FRACTION * interval, restarts = [] } = view;
  return life.bracket > widestBracket || covers(mergeSpans(restarts), life.until);
}

/**
 * Returns the time at which the peer restarts, the observer goes down or the trial ends. The observer's last
 * opinion before then decides whether a crash was detected.
 */
export function findDetectionHorizon({ truth, end }: PairScoringContext, life: NodeIncarnation): Ms {
  const nextLife = truth.lives[truth.lives.indexOf(life) + 1];
  return Math.min(nextLife?.from ?? end, truth.observed.until, end);
}

/** Decides whether the crash that ended an incarnation was detected, and how long that took. */
function scoreCrash(view: PairScoringContext, opinion: OpinionTimeline, life: NodeIncarnation): CrashOutcome {
  const { truth, fresh, interval, end } = view;
  const crashTime = life.until;
  const lastSendTime = fresh.sentAt[lowerBound(fresh.sentAt, crashTime) - 1] ?? crashTime;
  const crash = nameCrash(truth, life);
  const share = ((crashTime - lastSendTime) % interval) / interval;

  const nextLife = truth.lives[truth.lives.indexOf(life) + 1];
  const horizon = findDetectionHorizon(view, life);
  const flipsBeforeHorizon = lowerBound(opinion.flips, horizon);
  const flipsAfterCrash = flipsBeforeHorizon - opinion.flipsUntil(crashTime);

  if (opinion.opinionAfter(flipsBeforeHorizon) !== 'trust') {
    const suspectedAt = opinion.flips[flipsBeforeHorizon - 1] ?? 0;
    const already = suspectedAt <= crashTime;
    const time = already ? 0 : suspectedAt - crashTime;
    return { crash, share, kind: 'detected', time, already, wavered: flipsAfterCrash > 1 };
  }

  const hasRestarted = nextLife !== undefined && horizon === nextLife.from;
  const undetected: CrashOutcome = {
    crash,
    share,
    kind: hasRestarted ? 'missed' : 'censored',
    time: horizon - crashTime,
    already: false,
    wavered: flipsAfterCrash > 0,
  };
  const observerEnded = horizon < end ? horizon === truth.observed.until : view.stopped;
  return observerEnded ? { ...undetected, observerEnded } : undetected;
}

/** Names a crash by its node and incarnation, as in `n1.0`. */
export function nameCrash({ sender }: PairGroundTruth, { incarnation }: NodeIncarnation): string {
  return `${sender}.${incarnation}`;
}

// The function below derives the score of one phase from the score of the whole trial.

/**
 * Narrows the score of a whole trial to the spans in `view.scored`, such as one phase. This is much faster
 * than scoring the opinion again.
 */
export function narrowScoreToPhase(
  view: PairScoringContext,
  opinion: OpinionTimeline,
  whole: PairScore,
): PairScore {
  const { truth, scored } = view;
  const time = view.time ?? computeObservedTime(view);
  const { alive, up, observedTime, reachable, crashed, imprecise } = time;
  const suspected = intersectSpans(whole.suspected, scored);
  const crashNames = crashed.map((life) => nameCrash(truth, life));
  const { unreachable, retrust } = measurePartitionReactionTimes(view, opinion, up);
  return {
    crashes: whole.crashes.filter(({ crash }) => crashNames.includes(crash)),
    discarded: imprecise.map((life) => nameCrash(truth, life)),
    falsePositives: whole.falsePositives.filter(({ at, persisted }) =>
      covers(persisted || at === view.unheardSuspicionAt ? scored : alive, at),
    ),
    observedTime,
    persistent: whole.persistent
      .map((suspicion) => ({ ...suspicion, overdue: intersectSpans(suspicion.overdue, scored) }))
      .filter(({ overdue }) => overdue.length > 0),
    extraTime: intersectSpans(whole.extraTime, scored),
    suspected,
    allowed: intersectSpans(whole.allowed, scored),
    readmissions: countReadmissions(view, opinion, time),
    reachable,
    suspectedReachable:
      reachable === observedTime ? suspected : intersectSpans(whole.suspectedReachable, scored),
    unreachable,
    retrust,
  };
}

/** Whether a time lies in one of the spans, which must be disjoint and sorted. */
function covers(spans: readonly TimeSpan[], time: Ms): boolean {
  const latest = spans[findLastStartedSpanIndex(spans, time)];
  return latest !== undefined && time < latest.until;
}
