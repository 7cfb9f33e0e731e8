/** The rule `leader-elected`: nodes that can elect a leader, or get a lease, do so in time. */

import type { Ms } from '../../../../base/model/cluster.ts';
import type { LeadershipRule } from '../../../../base/model/rules.ts';
import type { ResultWarning } from '../../../../base/result.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import { formatList } from '../../../../base/util/text.ts';
import type { LeadershipLog, RecordedTrial } from '../../../../trace/trace.ts';
import type { RuleDefinition, RuleWarningContext } from '../../rules/definition.ts';
import { notCalmEnough, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { defineLeadershipRule, formatLeadershipTime, type LeadershipInput } from './define.ts';
import { findElectorateSpans, findLeaderlessSpans } from './electorate.ts';
import type { MajoritySpan } from './majority.ts';
import { getStores } from './store-access.ts';
import { findPossibleTerms, listAnnouncedLeaders } from './terms.ts';

/**
 * A fault that lasts this share of the limit should have led to an election. A judgement call: crashes are
 * stretched to outlast the slowest failover, which makes them at least 30% of the allowance.
 */
const MIN_ELECTION_SHARE = 0.25;

export const LEADER_ELECTED_RULE: RuleDefinition<LeadershipRule> = defineLeadershipRule({
  demands: {
    election: (limit) => `a connected majority has a leader within ${limit}`,
    lease: (limit) => `a candidate that can reach the store owns the lease within ${limit}`,
  },
  scenario: 'leader-freeze',
  judge: judgeElection,
  warn: warnOfShortFault,
});

function judgeElection({ trial, log, within, isComplete }: LeadershipInput): RuleOutcome {
  const unexercised = notCalmEnough(
    getStores(trial).length > 0 ? 'no-calm-store' : 'no-calm-majority',
    within,
  );
  if (!isComplete) return unexercised;
  const terms = findPossibleTerms(trial, log, within);
  let isExercised = false;
  for (const majority of findElectorateSpans(trial, log.existsFrom)) {
    const gaps = findLeaderlessSpans(majority, terms);
    const gap = gaps.find(({ from, until }) => until - from > within);
    if (gap) return describeMissingLeader(trial, log, { ...gap, nodes: majority.nodes }, within);
    const hasElected = gaps.some(({ until }) => until < majority.until);
    isExercised ||= hasElected || majority.until - majority.from > within;
  }
  return isExercised ? RULE_HELD : unexercised;
}

function describeMissingLeader(
  trial: RecordedTrial,
  log: LeadershipLog,
  { from, until, nodes }: MajoritySpan,
  within: Ms,
): RuleOutcome {
  const announced = listAnnouncedLeaders(log.events, from);
  const latest = announced.at(-1);
  const rivals = announced.filter((node) => node !== latest && nodes.includes(node));
  const length = formatDurationSpaced(until - from);
  const isLost = latest !== undefined && !nodes.includes(latest);
  const period = `for ${length} ${isLost ? `after losing the leader ${latest}` : 'while connected'}`;
  let description = `${formatList(nodes)} elected no leader ${period}, from ${formatLeadershipTime(trial, from)}`;
  if (getStores(trial).length > 0)
    description = `nobody owned the lease for ${length} while ${formatList(nodes)} could reach the store, from ${formatLeadershipTime(trial, from)}`;
  if (log.events.every(({ kind }) => kind !== 'announced'))
    description += ': no log line matched a `leads` pattern';
  else if (log.stepDowns === 'unknown' && rivals.length > 0)
    description = `several nodes lead at once, or none: ${formatList([...rivals, latest!])} each announced leadership, and none took over ${period} (\`stepsDown\` tells which)`;
  const node = nodes[0]!;
  const peer = isLost ? latest : nodes.at(-1)!;
  return {
    kind: 'violated',
    violation: description,
    symptom: { kind: 'defect', defect: 'no-leader', description, node, peer, since: from, at: from + within },
  };
}

/** Warns if a majority elected nobody during a long fault, which still ended too early to fail the rule. */
function warnOfShortFault(
  { within }: LeadershipRule,
  { scenario, row, leadership }: RuleWarningContext,
): ResultWarning | undefined {
  const waited = leadership?.longestFailedElection ?? 0;
  if (scenario.chaos || waited < MIN_ELECTION_SHARE * within) return undefined;
  const limit = formatDurationSpaced(within);
  const what = leadership?.hasStore
    ? `no node of ${row} got the lease`
    : `a majority of ${row} elected no leader`;
  return {
    id: 'unjudged-election',
    message: `${what} for ${formatDurationSpaced(waited)}, but the fault ended before the limit of ${limit}`,
    advice: scenario.isBuiltIn
      ? 'to judge such a wait, copy the scenario with `flatline explain scenario:NAME`, and give it a longer fault or a shorter `truth.allowance`'
      : 'lengthen the fault, or set a shorter `truth.allowance`',
    candidate: row,
  };
}
