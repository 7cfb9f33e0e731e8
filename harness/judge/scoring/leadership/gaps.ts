/** Says what a scenario could not check about leadership. */
import { isLeadershipRule, type LeadershipRule } from '../../../base/model.ts';
import type { CheckResult, UncheckedRule } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import type { LeadershipEvidence } from './evidence.ts';

/**
 * A fault that lasts this share of the limit should have led to an election. A judgement call: crashes are
 * stretched to outlast the slowest failover, which makes them at least 30% of the allowance.
 */
const MIN_ELECTION_SHARE = 0.25;

const NO_ANNOUNCEMENT = 'no log line matched a `leads` pattern';
const DOUBTFUL_OVERLAP = 'a stall of this machine could explain the overlap of two owners';

type EvidenceByRow = ReadonlyMap<string, Evidence>;

/** @param checks all checks, including the rules that held */
export function listUncheckedRules(checks: readonly CheckResult[], evidence: EvidenceByRow): UncheckedRule[] {
  return checks.flatMap(({ rule, row, verdict }): UncheckedRule[] => {
    const leadership = evidence.get(row)?.cluster?.leadership;
    if (!leadership || !isLeadershipRule(rule) || verdict !== 'inconclusive') return [];
    return [{ name: rule.name, row, why: explainUnchecked(rule, leadership) }];
  });
}

function explainUnchecked({ name, within }: LeadershipRule, leadership: LeadershipEvidence): string {
  const limit = formatDurationSpaced(within);
  if (name === 'leader-elected')
    return leadership.hasStore
      ? `no candidate had the store free of faults for more than ${limit}`
      : `no majority was free of faults for more than ${limit}`;
  if (leadership.longestOverlap === undefined) return 'the definition has no `stepsDown` pattern';
  if (name === 'single-leader') return `the cluster was never free of faults for more than ${limit}`;
  if (!leadership.hasAnnouncement) return NO_ANNOUNCEMENT;
  return leadership.longestDoubtfulOverlap > 0
    ? DOUBTFUL_OVERLAP
    : 'the trial ended before a former owner had to know that its lease was gone';
}

/** Takes out the checks of `single-owner` that a doubtful overlap in any trial makes inconclusive. */
export function separateDoubtfulOwnerChecks(
  checks: readonly CheckResult[],
  evidence: EvidenceByRow,
): { doubtful: CheckResult[]; others: CheckResult[] } {
  const isDoubtful = ({ rule, row, verdict }: CheckResult): boolean =>
    rule?.name === 'single-owner' &&
    verdict !== 'fail' &&
    (evidence.get(row)?.cluster?.leadership?.longestDoubtfulOverlap ?? 0) > 0;
  const why = `not judged, because ${DOUBTFUL_OVERLAP}`;
  return {
    doubtful: checks
      .filter(isDoubtful)
      .map((check) => ({ ...check, verdict: 'inconclusive', why, moreObservedTime: null })),
    others: checks.filter((check) => !isDoubtful(check)),
  };
}

/** Whether a cluster owes suspicions that its log did not show. The nodes of a lease owe none. */
export function hasUnexplainedSilence(row: string, evidence: EvidenceByRow): boolean {
  const leadership = evidence.get(row)?.cluster?.leadership;
  return leadership?.peerLog === 'unmatched' && !leadership.hasStore;
}

/** Warns of what the logs of a cluster with `leads` leave open. */
export function warnOfUnclearLogs(evidence: EvidenceByRow): ResultWarning[] {
  return [...evidence].flatMap(([candidate, { cluster }]): ResultWarning[] => {
    if (!cluster?.leadership) return [];
    const { hasAnnouncement, isBuiltIn, peerLog, longestDoubtfulOverlap } = cluster.leadership;
    const warnings: ResultWarning[] = [];
    if (!hasAnnouncement && !isBuiltIn)
      warnings.push({
        id: 'unmatched-leads',
        message: `no log line of ${candidate} matched a \`leads\` pattern`,
        advice: 'either no node ever led, or the pattern is wrong (inspect the logs with --keep-logs)',
        candidate,
      });
    if (peerLog === 'unmatched')
      warnings.push({
        id: 'unmatched-log',
        message: `no log line of ${candidate} matched the patterns of \`log\`, so only its leadership was judged`,
        advice: 'remove `log` if the nodes do not monitor each other, or else correct it (see --keep-logs)',
        candidate,
      });
    if (longestDoubtfulOverlap > 0)
      warnings.push({
        id: 'doubtful-overlap',
        message: `two nodes of ${candidate} owned the lease at once for ${formatDurationSpaced(longestDoubtfulOverlap)}, which a stall of this machine could explain`,
        advice:
          'run it again on an idle machine; an overlap that recurs is real, and a threshold on leader_overlap fails it',
        candidate,
      });
    return warnings;
  });
}

/** Warns if a majority elected nobody during a long fault, which still ended too early to fail the rule. */
export function warnOfShortFaults(checks: readonly CheckResult[], evidence: EvidenceByRow): ResultWarning[] {
  return checks.flatMap(({ rule, row, verdict }): ResultWarning[] => {
    if (!isLeadershipRule(rule) || rule.name !== 'leader-elected' || verdict === 'fail') return [];
    const leadership = evidence.get(row)?.cluster?.leadership;
    const waited = leadership?.longestFailedElection ?? 0;
    if (waited < MIN_ELECTION_SHARE * rule.within) return [];
    const limit = formatDurationSpaced(rule.within);
    const what = leadership?.hasStore
      ? `no node of ${row} got the lease`
      : `a majority of ${row} elected no leader`;
    return [
      {
        id: 'unjudged-election',
        message: `${what} for ${formatDurationSpaced(waited)}, but the fault ended before the limit of ${limit}`,
        advice: 'lengthen the fault, or set a shorter `truth.allowance`',
        candidate: row,
      },
    ];
  });
}
