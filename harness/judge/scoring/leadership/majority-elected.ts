/** The rule `majority-elected`: a node that hears no majority does not become the leader. */
import { getCrashedNode, getPartitionedLinks, getStalledNode } from '../../../base/effects.ts';
import type { FaultEffect, LeadershipRule, NodeId } from '../../../base/model.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { mergeSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { RuleDefinition } from '../rules/definition.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../rules/outcome.ts';
import { isOwnClaim, listAnnouncements } from './announcements.ts';
import { defineLeadershipRule, formatLeadershipTime, type LeadershipInput } from './define.ts';

/** The survivor of a pair has to take over alone. */
const MIN_VOTERS = 3;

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

/** Returns the periods in which a node ran, and for certain could hear at most half of the voters. */
function findMinoritySpans(trial: RecordedTrial, voters: readonly NodeId[], node: NodeId): TimeSpan[] {
  const faults = trial.faultRecords.map(({ faultEvent, began, ended }) => ({
    from: began[1],
    until: Math.min(ended[0], trial.end.end),
    effect: trial.plan.faultEvents[faultEvent]!.effect,
  }));
  const edges = [...new Set(faults.flatMap(({ from, until }) => [from, until]))].sort((a, b) => a - b);
  const spans = edges.slice(1).map((until, i) => ({ from: edges[i]!, until }));
  return mergeSpans(
    spans.filter(({ from: at }) => {
      const effects = faults
        .filter(({ from, until }) => from <= at && at < until)
        .map(({ effect }) => effect);
      return runsInMinority(node, voters, effects);
    }),
  );
}

function runsInMinority(node: NodeId, voters: readonly NodeId[], effects: readonly FaultEffect[]): boolean {
  const stopped = effects.map((effect) => getCrashedNode(effect) ?? getStalledNode(effect));
  // A node that wakes may find votes from before its freeze.
  if (stopped.includes(node)) return false;
  const running = voters.filter((voter) => !stopped.includes(voter));
  const cut = effects.flatMap((effect) => getPartitionedLinks(effect));
  // The set grows while it is read, because a node can relay votes.
  const heard = new Set([node]);
  for (const receiver of heard) {
    const unheard = new Set(cut.filter(({ to }) => to === receiver).map(({ from }) => from));
    for (const sender of running) if (!unheard.has(sender)) heard.add(sender);
  }
  return 2 * heard.size <= voters.length;
}
