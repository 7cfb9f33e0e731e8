/** The rule `one-leader-per-term`, which Raft calls election safety. */
import { losesState } from '../../../../base/effects.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { LeadershipRule } from '../../../../base/model/rules.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import type { RuleDefinition } from '../../rules/definition.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { type Announcement, isOwnClaim, listAnnouncements } from './announcements.ts';
import { defineLeadershipRule, formatLeadershipTime, type LeadershipInput } from './define.ts';

export const ONE_LEADER_PER_TERM_RULE: RuleDefinition<LeadershipRule> = defineLeadershipRule({
  demands: {
    election: () => 'no two nodes lead in the same term',
    lease: () => 'no two nodes own the lease in the same term',
  },
  needsGroup: 'term',
  scenario: 'leader-crash',
  isSafetyRule: true,
  judge: judgeTerms,
});

function judgeTerms({ trial, log }: LeadershipInput): RuleOutcome {
  const withTerm = listAnnouncements(trial, log).changes.filter(({ term }) => term !== undefined);
  if (withTerm.length === 0) return notJudged('no-term');
  // A follower can log its own new term beside the name of the former leader.
  const wins = withTerm.some(isOwnClaim) ? withTerm.filter(isOwnClaim) : withTerm;
  const winners = new Map<string | undefined, Announcement>();
  for (const win of wins) {
    const earlier = winners.get(win.term);
    if (earlier && earlier.leader !== win.leader && !wasStateWiped(trial, earlier.at, win.at))
      return describeSharedTerm(trial, earlier, win);
    winners.set(win.term, win);
  }
  return RULE_HELD;
}

/** A node that has lost its files cannot know that it has voted. */
function wasStateWiped({ plan, faultRecords }: RecordedTrial, from: Ms, until: Ms): boolean {
  return faultRecords.some(
    ({ faultEvent, began, ended }) =>
      losesState(plan.faultEvents[faultEvent]!.effect) && began[0] <= until && ended[1] >= from,
  );
}

function describeSharedTerm(trial: RecordedTrial, first: Announcement, second: Announcement): RuleOutcome {
  const { leader: peer, at: since } = first;
  const { leader: node, at, term } = second;
  const description = `${peer} and ${node} both led in term ${term}, from ${formatLeadershipTime(trial, since)} and from ${formatLeadershipTime(trial, at)}`;
  return {
    kind: 'violated',
    violation: description,
    symptom: { kind: 'defect', defect: 'shared-term', description, node, peer, since, at },
  };
}
