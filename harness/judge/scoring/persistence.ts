/** Finds suspicions that outlast their allowance although the peer is up and reachable. */
import type { Ms } from '../../base/model.ts';
import { lastStartedIndex } from '../../base/stats/arrays.ts';
import { difference, intersection, type Span, type Timeline, union } from '../../trace/timeline.ts';
import type { Fresh } from '../candidates/fresh.ts';
import { allowanceEnd } from './allowance.ts';
import type { PairTruth } from './truth.ts';

interface JudgedPair {
  readonly truth: PairTruth;
  readonly fresh: Fresh;
  readonly scored: readonly Span[];
}

export interface PairTimes {
  /** When both nodes were up. */
  readonly running: readonly Span[];
  /** The part of it without any fault that explains a suspicion. */
  readonly healthy: readonly Span[];
  /** When the truth policy allows suspicions. */
  readonly excused: readonly Span[];
  readonly observedTime: readonly Span[];
}

export interface PersistentSuspicion {
  /** Since when the peer was up, reachable and suspected. */
  readonly since: Ms;
  /** The scored time after the allowance. Never empty. */
  readonly overdue: readonly Span[];
  /** The observer never trusted the peer again, until one of them crashed or the trial ended. */
  readonly endless: boolean;
}

/** When nothing stands in the way of trust: both nodes are up and running, the link works, and the observer watches the peer. Each span starts a new allowance. */
export function healthySpans({ truth }: JudgedPair, running: readonly Span[]): Span[] {
  const { blocked, senderStalls, observerStalls, lacking = [], reconnecting = [] } = truth;
  const obstacles = union([...blocked, ...senderStalls, ...observerStalls, ...lacking, ...reconnecting]);
  return difference(truth.watched ? intersection(running, truth.watched) : running, obstacles);
}

/** @returns `pastAllowance` also has suspicions that outlasted a mere estimate and then ended, which are not persistent */
export function findPersistentSuspicions(
  view: JudgedPair,
  suspicions: readonly Span[],
  { running, healthy, excused }: PairTimes,
): { readonly persistent: PersistentSuspicion[]; readonly pastAllowance: Span[] } {
  const persistent: PersistentSuspicion[] = [];
  const pastAllowance: Span[] = [];
  const { allowance } = view.truth;
  if (!allowance) return { persistent, pastAllowance };
  for (const { from: since, until } of intersection(suspicions, healthy)) {
    const end = allowanceEnd(allowance, view.fresh, since);
    if (end >= until) continue;
    pastAllowance.push({ from: end, until });
    const endless =
      suspicions[lastStartedIndex(suspicions, since)]!.until >=
      running[lastStartedIndex(running, since)]!.until;
    const due =
      allowance.isEstimate && !endless
        ? allowanceEnd({ ...allowance, afterRecovery: Number.POSITIVE_INFINITY }, view.fresh, since)
        : end;
    if (due >= until) continue;
    const overdue = difference(intersection([{ from: due, until }], view.scored), excused);
    if (overdue.length > 0) persistent.push({ since, overdue, endless });
  }
  return { persistent, pastAllowance };
}

/**
 * The observed time in which the observer had not yet caught up with a restart or a heal, and was still within its allowance.
 * A suspicion then is no mistake.
 */
export function findAllowedTime(
  view: JudgedPair,
  suspicions: readonly Span[],
  time: PairTimes,
  pastAllowance: readonly Span[],
): Span[] {
  if (!view.truth.allowance) return [];
  const carriedOver = time.observedTime.flatMap(({ from, until }): Span[] => {
    const suspicion = suspicions[lastStartedIndex(suspicions, from)];
    if (!suspicion || suspicion.until <= from || !spansRecovery(suspicion.from, from, view, time)) return [];
    return [{ from, until: Math.min(until, suspicion.until) }];
  });
  if (carriedOver.length === 0) return carriedOver;
  const { blocked, senderStalls, observerStalls } = view.truth;
  return difference(carriedOver, union([...pastAllowance, ...blocked, ...senderStalls, ...observerStalls]));
}

/** Whether a suspicion that lasts from `from` to `now` covers a restart of either node, or an unwatched or excused time. */
function spansRecovery(from: Ms, now: Ms, { truth }: JudgedPair, { running, excused }: PairTimes): boolean {
  const index = lastStartedIndex(running, now);
  const hasRestarted = index > 0 || truth.observed.incarnation > 0;
  if (hasRestarted && from <= running[index]!.from) return true;
  const watchedSince = truth.watched?.[lastStartedIndex(truth.watched, now)]?.from;
  if (watchedSince !== undefined && from < watchedSince) return true;
  const lastExcuse = excused[lastStartedIndex(excused, now)];
  return lastExcuse !== undefined && from < lastExcuse.until;
}

/** How often an observer suspected a peer when it recovered, and how often it then trusted the peer again. */
interface ReadmissionCounts {
  readonly expected: number;
  readonly seen: number;
}

/** A subject can handle one kind of recovery and not the other: a restart gives it a new detector. */
export type Readmissions = Readonly<Record<'restart' | 'heal', ReadmissionCounts>>;

export const NO_READMISSIONS: Readmissions = {
  restart: { expected: 0, seen: 0 },
  heal: { expected: 0, seen: 0 },
};

export function countReadmissions(
  { scored }: JudgedPair,
  opinion: Timeline,
  { running, healthy }: PairTimes,
): Readmissions {
  let counts = NO_READMISSIONS;
  // the first span starts with the observer, which has no opinion to revise
  for (let i = 1; i < healthy.length; i++) {
    const { from, until } = healthy[i]!;
    const isScored = from < (scored[lastStartedIndex(scored, from)]?.until ?? 0);
    if (!isScored || opinion.at(from) === 'trust') continue;
    const isFirstOfLife = lastStartedIndex(running, from) > lastStartedIndex(running, healthy[i - 1]!.from);
    const kind = isFirstOfLife ? 'restart' : 'heal';
    const wasSeen = opinion.flipsUntil(until) > opinion.flipsUntil(from);
    const { expected, seen } = counts[kind];
    counts = { ...counts, [kind]: { expected: expected + 1, seen: seen + Number(wasSeen) } };
  }
  return counts;
}
