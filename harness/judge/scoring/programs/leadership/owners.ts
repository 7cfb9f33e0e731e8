/** Checks that no two running nodes own the lease of a system with a store. */
import {
  getCrashedNode,
  getCrashKind,
  getNodeWithKilledProcess,
  getStalledNode,
} from '../../../../base/effects.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../../base/model/fault.ts';
import { sumBy } from '../../../../base/stats/arrays.ts';
import { isInVirtualTime } from '../../../../base/subject.ts';
import { mergeSpans, subtractSpans, type TimeSpan } from '../../../../trace/timeline.ts';
import type { ActualFaultTiming, LeadershipLog, RecordedTrial } from '../../../../trace/trace.ts';
import { getSystemAllowance } from '../../trial/allowance.ts';
import { listDisturbances } from './majority.ts';
import { disturbsStoreAccess, getStores } from './store-access.ts';
import { findOverlaps, findOwnTerms, type LeaderTerm } from './terms.ts';

/**
 * An owner has this share of its system's allowance to learn that its lease is gone. Without a model, that is
 * more than the sum of the duration settings, so it covers a renewal and the lease itself. A judgement call.
 */
const GRACE_SHARE_OF_ALLOWANCE = 0.25;

/**
 * A setting that has nothing to do with the lease can inflate the allowance. A takeover lasts at least a lease
 * less one renewal, so this many of them cover the next renewal.
 */
const GRACE_IN_TAKEOVERS = 2;

/** However quick the takeover, an owner may have to reconnect to its store. A judgement call. */
const MIN_TAKEOVER_GRACE_MS: Ms = 5000;

/** A pause that costs a lease also lasts a lease less one renewal, so this many of them cover the next one. */
const GRACE_IN_PAUSES = 2;

/** In a handover, the new owner's line can precede the old owner's by this much. Judgement calls. */
const MAX_HANDOVER_MS = { virtual: 10, live: 100 } as const;

/** A live node can be late by this much without a stall that was measured. A judgement call. */
const MAX_UNMEASURED_STALL_MS: Ms = 250;

/** A stall is recorded at the next sample, which is up to this much after its end. */
const MAX_STALL_RECORDING_DELAY_MS: Ms = 200;

export type OwnerOverlap =
  | { readonly kind: 'none' }
  /** The trial ended while an owner still had time to learn that its lease is gone. */
  | { readonly kind: 'cut-short' }
  /** A stall of the host could explain the overlap. */
  | { readonly kind: 'doubtful'; readonly length: Ms }
  | {
      readonly kind: 'proven';
      readonly span: TimeSpan;
      /** The time from which nothing can explain the overlap. */
      readonly at: Ms;
      /** In the order in which they got the lease. */
      readonly owners: readonly NodeId[];
    };

/** Returns the strongest evidence of two owners in a trial whose step-downs are logged. */
export function findOwnerOverlap(trial: RecordedTrial, log: LeadershipLog): OwnerOverlap {
  const running = findRunningTerms(trial, log);
  const accountable = running.flatMap((term) => removeFromTerm(term, findGraceSpans(trial, log, term.node)));
  const overlaps = findOverlaps(accountable);
  const isVirtual = isInVirtualTime(trial.plan.pattern);
  const handover = MAX_HANDOVER_MS[isVirtual ? 'virtual' : 'live'];
  const findTolerance = (overlap: TimeSpan): Ms =>
    isVirtual ? handover : MAX_UNMEASURED_STALL_MS + sumHostStalls(trial, overlap);

  const span = overlaps.find((overlap) => overlap.until - overlap.from > findTolerance(overlap));
  if (span) {
    const at = span.from + findTolerance(span);
    const terms = findOwnTerms(trial, log).filter(({ node, from, until }) => {
      const isAccountable = accountable.some(
        (term) => term.node === node && term.from <= at && at < term.until,
      );
      return isAccountable && from <= at && at < until;
    });
    const owners = terms.toSorted((a, b) => a.from - b.from).map(({ node }) => node);
    return { kind: 'proven', span, at, owners };
  }
  const length = Math.max(0, ...overlaps.map(({ from, until }) => until - from));
  if (length > handover) return { kind: 'doubtful', length };
  const isOpen = findOverlaps(running).some(({ until }) => until >= trial.end.end);
  return { kind: isOpen ? 'cut-short' : 'none' };
}

/**
 * Returns the terms without the time in which their node was frozen. A term ends when one of its node's
 * processes is killed. A node that is shutting down still runs.
 */
export function findRunningTerms(trial: RecordedTrial, log: LeadershipLog): LeaderTerm[] {
  const disturbances = listDisturbances(trial);
  return findOwnTerms(trial, log).flatMap((term) => {
    const frozen = disturbances.filter(({ effect }) => getStalledNode(effect) === term.node);
    const stops = disturbances
      .filter(({ effect }) => (getCrashedNode(effect) ?? getNodeWithKilledProcess(effect)) === term.node)
      .filter(({ from }) => term.from <= from && from < term.until)
      .filter(
        ({ effect, from }) => !(log.coversShutdowns && isCleanShutdown(trial, effect, { ...term, from })),
      )
      .map(({ from }) => ({ from, until: term.until }));
    return removeFromTerm(term, [...frozen, ...stops]);
  });
}

/**
 * Whether an effect is a shutdown during which no other fault, not even a delay, is between an owner and its
 * store. Otherwise an owner that has released the lease may only be waiting for the answer.
 * @param rest the part of the owner's term that follows the start of the effect
 */
function isCleanShutdown(trial: RecordedTrial, stop: FaultEffect, rest: LeaderTerm): boolean {
  if (getCrashKind(stop) !== 'stopped') return false;
  return !trial.faultRecords.some(({ faultEvent, began, ended }) => {
    const { effect } = trial.plan.faultEvents[faultEvent]!;
    if (effect === stop || began[0] >= rest.until || ended[1] <= rest.from) return false;
    return disturbsStoreAccess(effect, rest.node, getStores(trial));
  });
}

/** Returns the periods in which a node has just woken, and cannot yet know that its lease is gone. */
function findGraceSpans(trial: RecordedTrial, log: LeadershipLog, node: NodeId): TimeSpan[] {
  const longest = GRACE_SHARE_OF_ALLOWANCE * getSystemAllowance(trial);
  const freezes = trial.faultRecords
    .filter(({ faultEvent }) => getStalledNode(trial.plan.faultEvents[faultEvent]!.effect) === node)
    .sort((a, b) => a.began[0] - b.began[0]);
  const rivals = findOwnTerms(trial, log)
    .filter((term) => term.node !== node)
    .sort((a, b) => a.from - b.from);
  const spans: TimeSpan[] = [];
  for (const freeze of freezes) {
    const [frozenAt] = freeze.began;
    const [, wokenAt] = freeze.ended;
    const length = wokenAt - frozenAt;
    // A rival may ask for a lease that expired during the pause only after it.
    const takeover = rivals.find(({ from }) => from > frozenAt)?.from ?? Number.POSITIVE_INFINITY;
    const canHaveCostLease = takeover <= wokenAt + length;
    const earned = canHaveCostLease
      ? Math.min(longest, GRACE_IN_PAUSES * length, deriveGraceFromTakeover(trial, freeze, takeover))
      : 0;
    const interrupted = Math.min(longest, (spans.at(-1)?.until ?? 0) - frozenAt);
    const grace = Math.max(earned, interrupted);
    if (grace > 0) spans.push({ from: freeze.ended[0], until: wokenAt + grace });
  }
  return spans;
}

/** Returns Infinity if another fault may have hastened the takeover, or held the owner up. */
function deriveGraceFromTakeover(
  { faultRecords }: RecordedTrial,
  freeze: ActualFaultTiming,
  takeover: Ms,
): Ms {
  const [frozenAt] = freeze.began;
  const grace = Math.max(MIN_TAKEOVER_GRACE_MS, GRACE_IN_TAKEOVERS * (takeover - frozenAt));
  const isDisturbed = faultRecords.some(
    (other) =>
      other !== freeze && other.began[0] < freeze.ended[1] + grace && other.ended[1] > frozenAt - grace,
  );
  return isDisturbed ? Number.POSITIVE_INFINITY : grace;
}

/** Returns the total length of the measured stalls of the host that may have touched a period. */
function sumHostStalls({ harnessLags }: RecordedTrial, { from, until }: TimeSpan): Ms {
  const touching = harnessLags.filter(
    ({ at, late }) => at >= from && at - late - MAX_STALL_RECORDING_DELAY_MS <= until,
  );
  return sumBy(touching, ({ late }) => late);
}

function removeFromTerm(term: LeaderTerm, holes: readonly TimeSpan[]): LeaderTerm[] {
  return subtractSpans([term], mergeSpans(holes)).map(({ from, until }) => ({
    node: term.node,
    from,
    until,
  }));
}
