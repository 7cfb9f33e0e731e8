/** The rule `majority-elected`: a node that hears no majority does not become the leader. */
import type { LeadershipRule } from '../../../../base/model/rules.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import type { RuleDefinition } from '../../rules/definition.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { isOwnClaim, listAnnouncements } from './announcements.ts';
import { defineLeadershipRule, formatLeadershipTime, type LeadershipInput } from './define.ts';
import { findMinoritySpans, MIN_VOTERS } from './minority.ts';

export const MAJORITY_ELECTED_RULE: RuleDefinition<LeadershipRule> = defineLeadershipRule({
  demands: { election: (limit) => `no node is elected after ${limit} without a majority` },
  scenario: 'lasting-isolation',
  isSafetyRule: true,
  judge: judgeMajorities,
});

/** Some systems let each side of a partition have a leader, so a violation only warns unless there are terms. */
function judgeMajorities({ trial, log, within }: LeadershipInput): RuleOutcome {
  const voters = trial.plan.nodes.map(({ id }) => id);
  const { changes } = listAnnouncements(trial, log);
  if (voters.length < MIN_VOTERS || !changes.some(isOwnClaim)) return notJudged('not-recorded');
  const minorities = new Map(voters.map((node) => [node, findMinoritySpans(trial, voters, node)]));
  const elections = changes.filter(isOwnClaim).flatMap(({ node, at }) => {
    const span = minorities.get(node)!.find(({ from, until }) => from <= at && at < until);
    return span ? [{ node, at, since: span.from }] : [];
  });
  const late = elections.find(({ at, since }) => at - since > within);
  if (!late) {
    if (elections.length > 0) return notJudged('early-minority-election');
    const isExercised = [...minorities.values()].flat().some(({ from, until }) => until - from > within);
    return isExercised ? RULE_HELD : notJudged('no-lasting-minority');
  }

  const { node, at, since } = late;
  const peer = voters.find((other) => other !== node)!;
  const description = `${node} led from ${formatLeadershipTime(trial, at)}, after ${formatDurationSpaced(at - since)} without a majority`;
  return {
    kind: 'violated',
    violation: description,
    symptom: { kind: 'defect', defect: 'minority-election', description, node, peer, since, at },
    ...(changes.every(({ term }) => term === undefined) && { canBePolicy: true }),
  };
}
