/** The rule `leader-agreed`: in the end, connected nodes name the same leader. */
import type { LeadershipRule } from '../../../../base/model/rules.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import type { RuleDefinition } from '../../rules/definition.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { type Announcement, isOwnClaim, listAnnouncements } from './announcements.ts';
import { defineLeadershipRule, formatLeadershipTime, type LeadershipInput } from './define.ts';
import { findElectorateSpans } from './electorate.ts';

export const LEADER_AGREED_RULE: RuleDefinition<LeadershipRule> = defineLeadershipRule({
  demands: {
    election: (limit) => `nodes that have been connected for ${limit} name the same leader at the end`,
    lease: (limit) => `nodes that have reached the store for ${limit} name the same owner at the end`,
  },
  needsGroup: 'peer',
  scenario: 'leader-crash',
  judge: judgeAgreement,
});

function judgeAgreement({ trial, log, within, isComplete }: LeadershipInput): RuleOutcome {
  if (!isComplete) return notJudged('unfinished-trial');
  const { end } = trial.end;
  const calm = findElectorateSpans(trial).find(({ from, until }) => until >= end && end - from > within);
  if (!calm) return notJudged('no-settled-views');
  const { changes, standing } = listAnnouncements(trial, log);
  const current = changes.some(isOwnClaim) ? standing : omitSilentWinners(standing);
  // Without logged step-downs, a node may have withdrawn its own claim.
  const views = current.filter(
    (view) => calm.nodes.includes(view.node) && (log.stepDowns === 'logged' || !isOwnClaim(view)),
  );
  if (views.length > 1 && views.every(({ leader }) => leader === views[0]!.leader)) return RULE_HELD;

  // The news of a late election may still be on its way.
  const settled = views.filter(({ at }) => end - at > within).sort((a, b) => b.at - a.at);
  const reference = settled.find(isOwnClaim) ?? settled[0];
  // Two nodes that each name themselves violate another rule.
  const dissent = settled.find((view) => !isOwnClaim(view) && view.leader !== reference?.leader);
  if (!reference || !dissent) return notJudged('no-settled-views');
  const since = Math.max(calm.from, reference.at, dissent.at);
  const description = `${describeView(dissent)} as the leader and ${describeView(reference)} for ${formatDurationSpaced(end - since)} while connected, from ${formatLeadershipTime(trial, since)} until the end`;
  return {
    kind: 'violated',
    violation: description,
    symptom: {
      kind: 'defect',
      defect: 'disputed-leader',
      description,
      node: dissent.node,
      peer: reference.node,
      since,
      at: since + within,
    },
  };
}

/** If only followers announce a leader, the last line of the winner still names its predecessor. */
function omitSilentWinners(views: readonly Announcement[]): Announcement[] {
  return views.filter((view) => !views.some(({ leader, at }) => leader === view.node && at >= view.at));
}

function describeView(view: Announcement): string {
  return `${view.node} named ${isOwnClaim(view) ? 'itself' : view.leader}`;
}
