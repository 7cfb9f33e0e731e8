/** The rule `single-owner`: a lease excludes all other nodes. */

import type { NodeId } from '../../../../base/model/cluster.ts';
import type { LeadershipRule } from '../../../../base/model/rules.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import { formatList } from '../../../../base/util/text.ts';
import type { RuleDefinition } from '../../rules/definition.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { defineLeadershipRule, formatLeadershipTime, type LeadershipInput } from './define.ts';
import { countOwnerCuts, warnOfUntestedCuts } from './owner-cuts.ts';
import { findOwnerOverlap } from './owners.ts';

export const SINGLE_OWNER_RULE: RuleDefinition<LeadershipRule> = defineLeadershipRule({
  demands: { lease: () => 'no two running nodes own the lease at once' },
  scenario: 'leader-freeze',
  isSafetyRule: true,
  judge: judgeSingleOwner,
  warn: (_, { leadership, row }) => warnOfUntestedCuts(leadership?.ownerCuts, row),
});

function judgeSingleOwner({ trial, recorded, log }: LeadershipInput): RuleOutcome {
  if (log.stepDowns === 'unknown') return notJudged('no-step-down-pattern');
  if (log.events.every(({ kind }) => kind !== 'announced')) return notJudged('no-announcement');
  const overlap = findOwnerOverlap(trial, log);
  if (overlap.kind === 'none') {
    const cuts = countOwnerCuts(trial);
    return cuts && cuts.untested === cuts.aimed ? notJudged('no-owner-at-cut') : RULE_HELD;
  }
  if (overlap.kind !== 'proven') {
    // The reason must agree with the warning `doubtful-overlap`.
    const isDoubtful = findOwnerOverlap(recorded, log).kind === 'doubtful';
    return notJudged(isDoubtful ? 'doubtful-overlap' : 'owner-in-grace');
  }

  const { span, at, owners } = overlap;
  const length = formatDurationSpaced(span.until - span.from);
  const description = `${formatList(owners)} owned the lease at once for ${length} while running, from ${formatLeadershipTime(trial, span.from)}`;
  const [node, peer] = owners as [NodeId, NodeId];
  return {
    kind: 'violated',
    violation: description,
    symptom: { kind: 'defect', defect: 'several-leaders', description, node, peer, since: span.from, at },
  };
}
