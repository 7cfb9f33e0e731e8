/** The rule `leader-steps-down`: a leader that hears no majority does not go on beside its successor. */

import type { Ms } from '../../../../base/model/cluster.ts';
import type { LeadershipRule } from '../../../../base/model/rules.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import type { TimeSpan } from '../../../../trace/timeline.ts';
import type { RuleDefinition } from '../../rules/definition.ts';
import { combineOccasions, notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { defineLeadershipRule, formatLeadershipTime, type LeadershipInput } from './define.ts';
import { findMinoritySpans, MIN_VOTERS } from './minority.ts';
import { findOwnTerms, type LeaderTerm } from './terms.ts';

/** This rule only warns: Raft permits a leader without a majority, because it can commit nothing. */
export const LEADER_STEPS_DOWN_RULE: RuleDefinition<LeadershipRule> = defineLeadershipRule({
  demands: { election: (limit) => `a leader without a majority steps down within ${limit}` },
  scenario: 'leader-isolation',
  level: 'warn',
  appliesTo: ({ isTimedForCluster, scenario }) => isTimedForCluster && !scenario.chaos,
  judge: judgeIsolatedLeaders,
});

function judgeIsolatedLeaders(input: LeadershipInput): RuleOutcome {
  const { trial, log } = input;
  const voters = trial.plan.nodes.map(({ id }) => id);
  if (voters.length < MIN_VOTERS || log.stepDowns === 'unknown') return notJudged('not-recorded');
  const terms = findOwnTerms(trial, log);
  const occasions = voters.flatMap((node) =>
    findMinoritySpans(trial, voters, node).flatMap((isolation) => {
      const term = listTermsAt(terms, isolation.from).find((other) => other.node === node);
      return term ? judgeIsolation(input, terms, term, isolation) : [];
    }),
  );
  return combineOccasions(occasions, 'no-isolated-leader');
}

function judgeIsolation(
  { trial, within }: LeadershipInput,
  terms: readonly LeaderTerm[],
  { node, until }: LeaderTerm,
  isolation: TimeSpan,
): RuleOutcome {
  const since = isolation.from;
  const at = since + within;
  if (isolation.until <= at) return notJudged('no-isolated-leader');
  if (until <= at) return RULE_HELD;
  const peer = listTermsAt(terms, at).find((term) => term.from > since)?.node;
  if (peer === undefined) return notJudged('no-successor');

  const length = formatDurationSpaced(Math.min(until, isolation.until) - since);
  const description = `${node} kept leading for ${length} without a majority, from ${formatLeadershipTime(trial, since)}, while ${peer} took over`;
  return {
    kind: 'violated',
    violation: description,
    symptom: { kind: 'defect', defect: 'isolated-leader', description, node, peer, since, at },
  };
}

function listTermsAt(terms: readonly LeaderTerm[], at: Ms): LeaderTerm[] {
  return terms.filter(({ from, until }) => from <= at && at < until);
}
