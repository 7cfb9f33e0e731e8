/** Finds suspicions that outlast their allowance although the peer is up and reachable. */
import type { Ms } from '../../../base/model/cluster.ts';
import { findLastStartedSpanIndex } from '../../../base/stats/arrays.ts';
import type { FreshHeartbeats } from '../../../candidates/replay/fresh.ts';
import {
  intersectSpans,
  mergeSpans,
  type OpinionTimeline,
  subtractSpans,
  type TimeSpan,
} from '../../../trace/timeline.ts';
import { computeAllowanceEnd } from './allowance.ts';
import type { PairGroundTruth } from './truth.ts';

interface PairScoringInput {
  readonly truth: PairGroundTruth;
  readonly fresh: FreshHeartbeats;
  readonly scored: readonly TimeSpan[];
  readonly uncounted?: readonly TimeSpan[] | undefined;
}

/** The time spans of an observer–peer pair that determine whether a suspicion counts against the subject. */
export interface PairTimeSpans {
  /** The spans in which both the observer and the peer were up. */
  readonly running: readonly TimeSpan[];
  /**
   * The periods in which both nodes were up, and no fault, such as a partition or a pause, justified a
   * suspicion.
   */
  readonly healthy: readonly TimeSpan[];
  /**
   * The periods in which the scenario's `truth` key allows suspecting the live peer, such as during a
   * partition.
   */
  readonly excused: readonly TimeSpan[];
  readonly observedTime: readonly TimeSpan[];
}

/** A suspicion of a live, reachable peer that outlasted its allowance. */
export interface PersistentSuspicion {
  /** The time from which the peer was up, reachable and suspected. */
  readonly since: Ms;
  /** The scored spans in which the suspicion continued after the allowance had ended. Never empty. */
  readonly overdue: readonly TimeSpan[];
  /** Whether the suspicion lasted until either node crashed or the trial ended. */
  readonly endless: boolean;
}

/**
 * Returns the spans in which nothing prevents trust: both nodes are up and not stalled, the link works, and
 * the observer monitors the peer. Each span starts a new allowance.
 */
export function findHealthySpans({ truth }: PairScoringInput, running: readonly TimeSpan[]): TimeSpan[] {
  const { blocked, senderStalls, observerStalls, lacking = [], reconnecting = [] } = truth;
  const obstacles = mergeSpans([...blocked, ...senderStalls, ...observerStalls, ...lacking, ...reconnecting]);
  return subtractSpans(truth.watched ? intersectSpans(running, truth.watched) : running, obstacles);
}

/**
 * Finds the suspicions that outlasted their allowance although the peer was up and reachable.
 * @returns `persistent`, the suspicions that count as false positives, and `pastAllowance`, all suspected
 * time after an allowance had ended. The two differ if the allowance is only an estimate, because a suspicion
 * may then outlast it up to a limit.
 */
export function findPersistentSuspicions(
  view: PairScoringInput,
  suspicions: readonly TimeSpan[],
  { running, healthy, excused }: PairTimeSpans,
): { readonly persistent: PersistentSuspicion[]; readonly pastAllowance: TimeSpan[] } {
  const persistent: PersistentSuspicion[] = [];
  const pastAllowance: TimeSpan[] = [];
  const { allowance } = view.truth;
  if (!allowance) return { persistent, pastAllowance };
  for (const { from: since, until } of intersectSpans(suspicions, healthy)) {
    const end = computeAllowanceEnd(allowance, view.fresh, since);
    if (end >= until) continue;
    pastAllowance.push({ from: end, until });
    const endless =
      suspicions[findLastStartedSpanIndex(suspicions, since)]!.until >=
      running[findLastStartedSpanIndex(running, since)]!.until;
    const due =
      allowance.estimateLimit !== undefined && !endless
        ? computeAllowanceEnd({ ...allowance, afterRecovery: allowance.estimateLimit }, view.fresh, since)
        : end;
    if (due >= until) continue;
    // A suspicion that never ends is a defect, also where a recording repeats.
    const counted = view.uncounted && !endless ? subtractSpans(view.scored, view.uncounted) : view.scored;
    const overdue = subtractSpans(intersectSpans([{ from: due, until }], counted), excused);
    if (overdue.length > 0) persistent.push({ since, overdue, endless });
  }
  return { persistent, pastAllowance };
}

/**
 * Returns the observed time in which the observer still suspected a peer after a restart or a healed
 * partition, but was within its allowance. A suspicion in this time is not a false positive.
 */
export function findSuspectedTimeWithinAllowance(
  view: PairScoringInput,
  suspicions: readonly TimeSpan[],
  time: PairTimeSpans,
  pastAllowance: readonly TimeSpan[],
): TimeSpan[] {
  if (!view.truth.allowance) return [];
  const carriedOver = time.observedTime.flatMap(({ from, until }): TimeSpan[] => {
    const suspicion = suspicions[findLastStartedSpanIndex(suspicions, from)];
    if (!suspicion || suspicion.until <= from || !beganBeforeRecovery(suspicion.from, from, view, time))
      return [];
    return [{ from, until: Math.min(until, suspicion.until) }];
  });
  if (carriedOver.length === 0) return carriedOver;
  const { blocked, senderStalls, observerStalls } = view.truth;
  return subtractSpans(
    carriedOver,
    mergeSpans([...pastAllowance, ...blocked, ...senderStalls, ...observerStalls]),
  );
}

/**
 * Returns whether a suspicion that lasts from `from` to `now` is left over from a time in which it was not
 * wrong. Such times are a restart of either node, a period in which the observer did not monitor the peer,
 * and a fault during which the scenario allows suspicions.
 */
function beganBeforeRecovery(
  from: Ms,
  now: Ms,
  { truth }: PairScoringInput,
  { running, excused }: PairTimeSpans,
): boolean {
  const index = findLastStartedSpanIndex(running, now);
  const hasRestarted = index > 0 || truth.observed.incarnation > 0;
  if (hasRestarted && from <= running[index]!.from) return true;
  const watchedSince = truth.watched?.[findLastStartedSpanIndex(truth.watched, now)]?.from;
  if (watchedSince !== undefined && from < watchedSince) return true;
  const lastExcuse = excused[findLastStartedSpanIndex(excused, now)];
  return lastExcuse !== undefined && from < lastExcuse.until;
}

/**
 * How often a peer recovered while it was suspected (`expected`), and how often the observer then trusted it
 * again (`seen`).
 */
interface ReadmissionCounts {
  readonly expected: number;
  readonly seen: number;
}

/**
 * How often recovered peers were trusted again, counted separately after restarts and after healed faults. A
 * subject can handle one case and not the other, because a restart gives it a new detector.
 */
export type PeerReadmissionCounts = Readonly<Record<'restart' | 'heal', ReadmissionCounts>>;

export const ZERO_READMISSION_COUNTS: PeerReadmissionCounts = {
  restart: { expected: 0, seen: 0 },
  heal: { expected: 0, seen: 0 },
};

export function countReadmissions(
  { scored }: PairScoringInput,
  opinion: OpinionTimeline,
  { running, healthy }: PairTimeSpans,
): PeerReadmissionCounts {
  let counts = ZERO_READMISSION_COUNTS;
  // Skip the first period in which the peer was up and reachable. That period begins when the observer
  // starts, so there is no earlier suspicion to end.
  for (let i = 1; i < healthy.length; i++) {
    const { from, until } = healthy[i]!;
    const isScored = from < (scored[findLastStartedSpanIndex(scored, from)]?.until ?? 0);
    if (!isScored || opinion.at(from) === 'trust') continue;
    const isAfterRestart =
      findLastStartedSpanIndex(running, from) > findLastStartedSpanIndex(running, healthy[i - 1]!.from);
    const wasSeen = opinion.flipsUntil(until) > opinion.flipsUntil(from);
    const { expected, seen } = isAfterRestart ? counts.restart : counts.heal;
    const counted = { expected: expected + 1, seen: seen + Number(wasSeen) };
    counts = isAfterRestart
      ? { restart: counted, heal: counts.heal }
      : { restart: counts.restart, heal: counted };
  }
  return counts;
}
