/** Measures the leadership of a cluster that declares `leads`. */
import type { Ms } from '../../../../base/model/cluster.ts';
import type { Row } from '../../../../base/result/row.ts';
import { asClusterSystem } from '../../../../base/subject.ts';
import { roundToMicroseconds } from '../../../../base/util/units.ts';
import { isLogUnmatched } from '../../../../trace/programs/judged-pairs.ts';
import { intersectSpans, mergeSpans, subtractSpans, type TimeSpan } from '../../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { getActualScoredSpans } from '../../trial/truth.ts';
import { listLeaderChanges } from './elections.ts';
import { findElectorateSpans, findLeaderlessSpans } from './electorate.ts';
import { type KeyLog, splitByKey } from './keys.ts';
import { addOwnerCuts, countOwnerCuts, type OwnerCuts } from './owner-cuts.ts';
import { findOwnerOverlap, findRunningTerms } from './owners.ts';
import { getStores } from './store-access.ts';
import { findOverlaps, findOwnTerms, findPossibleTerms } from './terms.ts';

export interface LeadershipEvidence {
  /** The longest scored time for which several nodes led at once. Undefined unless step-downs are logged. */
  readonly longestOverlap: Ms | undefined;
  /** The longest time for which a majority waited for a leader and got none, until the faults changed. */
  readonly longestFailedElection: Ms;
  /** The longest scored time in which no running node led. Undefined unless step-downs are logged. */
  readonly longestVacancy: Ms | undefined;
  /** The longest overlap of two owners that a stall of the host could explain, or 0. */
  readonly longestDoubtfulOverlap: Ms;
  readonly ownerCuts?: OwnerCuts | undefined;
  /** The scored changes of leader. */
  readonly elections: number;
  readonly needlessElections: number;
  /** Whether any line matched a `leads` pattern. */
  readonly hasAnnouncement: boolean;
  readonly hasStore: boolean;
  /** Whether the patterns are flatline's own, which are known to match. */
  readonly isBuiltIn: boolean;
  readonly peerLog: (typeof PEER_LOG_STATES)[number];
}

/**
 * What the definition's `log` showed, from the weakest evidence to the strongest: there is none, no line matched
 * and none had to, no line matched in spite of faults, or a line matched.
 */
const PEER_LOG_STATES = ['absent', 'quiet', 'unmatched', 'matched'] as const;

/** Whether the logs say nothing about peers, so that only leadership can be judged. */
export function isLeadsOnly(leadership: LeadershipEvidence | undefined): boolean {
  return leadership?.peerLog === 'absent' || leadership?.peerLog === 'unmatched';
}

/** Whether a cluster owes suspicions that its log did not show. The nodes of a lease owe none. */
export function hasUnexplainedSilence(leadership: LeadershipEvidence | undefined): boolean {
  return leadership?.peerLog === 'unmatched' && !leadership.hasStore;
}

/** Returns undefined unless the trial ran a cluster that declares `leads`. */
export function collectLeadershipEvidence(trial: RecordedTrial): LeadershipEvidence | undefined {
  const log = trial.product?.leadership;
  if (!log) return undefined;
  const ofKeys = splitByKey(log)
    .map((own) => collectKeyEvidence(trial, own))
    .reduce<LeadershipEvidence | undefined>(mergeLeadershipEvidence, undefined);
  return ofKeys && { ...ofKeys, ownerCuts: countOwnerCuts(trial) };
}

function collectKeyEvidence(trial: RecordedTrial, log: KeyLog): LeadershipEvidence {
  const scored = getActualScoredSpans(trial);
  const hasStore = getStores(trial).length > 0;
  const isExact = log.stepDowns === 'logged';
  const running = findRunningTerms(trial, log);
  const overlaps = intersectSpans(findOverlaps(hasStore ? running : findOwnTerms(trial, log)), scored);
  const ownerOverlap = hasStore && isExact ? findOwnerOverlap(trial, log) : undefined;
  const changes = listLeaderChanges(trial, log).filter(
    ({ at }) => at > 0 && scored.some(({ from, until }) => from <= at && at < until),
  );
  return {
    longestOverlap: isExact ? findLongestDuration(overlaps) : undefined,
    longestFailedElection: findLongestDuration(findFailedElections(trial, log)),
    longestVacancy: isExact ? findLongestDuration(subtractSpans(scored, mergeSpans(running))) : undefined,
    longestDoubtfulOverlap: ownerOverlap?.kind === 'doubtful' ? ownerOverlap.length : 0,
    elections: changes.length,
    needlessElections: changes.filter(({ isNeedless }) => isNeedless).length,
    hasAnnouncement: log.events.some(({ kind }) => kind === 'announced'),
    hasStore,
    isBuiltIn: trial.plan.pattern?.file === undefined,
    peerLog: classifyPeerLog(trial),
  };
}

export function mergeLeadershipEvidence(
  a: LeadershipEvidence | undefined,
  b: LeadershipEvidence | undefined,
): LeadershipEvidence | undefined {
  if (!a || !b) return a ?? b;
  return {
    longestOverlap: selectLonger(a.longestOverlap, b.longestOverlap),
    longestFailedElection: Math.max(a.longestFailedElection, b.longestFailedElection),
    longestVacancy: selectLonger(a.longestVacancy, b.longestVacancy),
    longestDoubtfulOverlap: Math.max(a.longestDoubtfulOverlap, b.longestDoubtfulOverlap),
    ownerCuts: addOwnerCuts(a.ownerCuts, b.ownerCuts),
    elections: a.elections + b.elections,
    needlessElections: a.needlessElections + b.needlessElections,
    hasAnnouncement: a.hasAnnouncement || b.hasAnnouncement,
    hasStore: a.hasStore,
    isBuiltIn: a.isBuiltIn,
    peerLog: PEER_LOG_STATES.findLast((state) => state === a.peerLog || state === b.peerLog)!,
  };
}

export function summarizeElections(leadership: LeadershipEvidence): NonNullable<Row['leadership']> {
  const { elections, longestVacancy, hasStore } = leadership;
  return {
    elections,
    ...(longestVacancy !== undefined && { longestVacancy: roundToMicroseconds(longestVacancy) }),
    hasStore,
    lacksSuspicions: isLeadsOnly(leadership),
  };
}

function findFailedElections(trial: RecordedTrial, log: KeyLog): TimeSpan[] {
  const terms = findPossibleTerms(trial, log, Number.POSITIVE_INFINITY);
  return findElectorateSpans(trial, log.existsFrom).flatMap((electorate) =>
    findLeaderlessSpans(electorate, terms).filter(({ until }) => until === electorate.until),
  );
}

function classifyPeerLog({ plan, product }: RecordedTrial): LeadershipEvidence['peerLog'] {
  if (asClusterSystem(plan.pattern)?.lacksLog) return 'absent';
  if (product?.reported) return 'matched';
  return isLogUnmatched(plan, product) ? 'unmatched' : 'quiet';
}

function selectLonger(a: Ms | undefined, b: Ms | undefined): Ms | undefined {
  return a === undefined || b === undefined ? (a ?? b) : Math.max(a, b);
}

function findLongestDuration(spans: readonly TimeSpan[]): Ms {
  return spans.reduce((longest, { from, until }) => Math.max(longest, until - from), 0);
}
