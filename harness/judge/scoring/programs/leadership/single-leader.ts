/** The rule `single-leader`: a split brain ends in time. */

import type { NodeId } from '../../../../base/model/cluster.ts';
import type { LeadershipRule } from '../../../../base/model/rules.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import { formatList } from '../../../../base/util/text.ts';
import { intersectSpans, type TimeSpan } from '../../../../trace/timeline.ts';
import type { RuleDefinition } from '../../rules/definition.ts';
import { notCalmEnough, notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { defineLeadershipRule, formatLeadershipTime, type LeadershipInput } from './define.ts';
import { findMajoritySpans, listDisturbances, omitSteadyClockOffsets } from './majority.ts';
import { findOverlaps, findOwnTerms } from './terms.ts';

export const SINGLE_LEADER_RULE: RuleDefinition<LeadershipRule> = defineLeadershipRule({
  demands: { election: (limit) => `of the leaders of a connected majority, one remains within ${limit}` },
  scenario: 'leader-freeze',
  isSafetyRule: true,
  judge: judgeSingleLeader,
});

/**
 * Several leaders are a violation only within a connected majority, because Raft permits a stale leader outside
 * it. The rule holds only once the whole cluster has been connected for long enough.
 */
function judgeSingleLeader({ trial, log, within }: LeadershipInput): RuleOutcome {
  if (log.stepDowns === 'unknown') return notJudged('no-step-down-pattern');
  const unexercised = notCalmEnough('no-calm-cluster', within);
  const isLong = ({ from, until }: TimeSpan): boolean => until - from > within;
  // A clock that stays wrong can delay an election, but does not keep two leaders from hearing each other.
  const disturbances = omitSteadyClockOffsets(listDisturbances(trial));
  const majorities = findMajoritySpans(trial, disturbances).filter(isLong);
  const allTerms = findOwnTerms(trial, log);
  const [found] = majorities.flatMap((majority) => {
    const terms = allTerms.filter(({ node }) => majority.nodes.includes(node));
    const overlap = intersectSpans(findOverlaps(terms), [majority]).find(isLong);
    return overlap ? [{ terms, overlap }] : [];
  });
  if (!found) {
    const wasCalm = majorities.some(({ nodes }) => nodes.length === trial.plan.nodes.length);
    return wasCalm ? RULE_HELD : unexercised;
  }

  const { terms, overlap } = found;
  const at = overlap.from + within;
  const leaders = terms.filter(({ from, until }) => from <= at && at < until).map(({ node }) => node);
  const length = formatDurationSpaced(overlap.until - overlap.from);
  const description = `${formatList(leaders)} led at once for ${length} while connected, from ${formatLeadershipTime(trial, overlap.from)}`;
  const [node, peer] = leaders as [NodeId, NodeId];
  return {
    kind: 'violated',
    violation: description,
    symptom: { kind: 'defect', defect: 'several-leaders', description, node, peer, since: overlap.from, at },
  };
}
