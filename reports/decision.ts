/** The decision about a group's configurations, in the form that charts, tables and advice share. */

import { findHeadlineAnswer } from '../harness/judge/scoring/answer.ts';
import { resolveFalsePositiveBudget } from '../harness/judge/scoring/budget.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../harness/judge/scoring/summary.ts';
import { findFastestWithinBudget, isRunTooShortToChoose } from '../harness/judge/scoring/within-budget.ts';
import { findBestConfigurations, isTooBriefToRank } from './ranking.ts';

export type Decision =
  | {
      readonly kind: 'winners';
      /** Several if they tie, in the order of the headline. */
      readonly winners: readonly ConfigurationSummary[];
      /** False if the others are ruled out, but the run is too short to show that this one is within budget. */
      readonly isProven: boolean;
      /** The faster configurations that may also be within the budget. */
      readonly undecided: readonly ConfigurationSummary[];
    }
  /** The run names no winner. The leader is the best so far. */
  | { readonly kind: 'leader'; readonly leader: ConfigurationSummary; readonly isProven: boolean }
  | { readonly kind: 'none' };

/** Reads the headline's answer at the group's budget. It chooses nothing of its own. */
export function readDecision(group: ScenarioGroup): Decision {
  const budget = resolveFalsePositiveBudget(group);
  const fastest = findFastestWithinBudget(group, budget);
  const isProven = !isRunTooShortToChoose(fastest) && !isTooBriefToRank(group);
  const answer = findHeadlineAnswer(group);
  const winners = findBestConfigurations(group);
  if (winners.length > 0) {
    const labels = (answer && 'undecided' in answer && answer.undecided) || [];
    const undecided = group.configurations.filter(({ label }) => labels.includes(label));
    return { kind: 'winners', winners, isProven, undecided };
  }
  const { verdict, setting: leader } = fastest;
  // A sweep also names the fastest at an interval whose traffic failed a check.
  if (!leader || verdict === 'over budget' || leader.flaw === 'failed a check') return { kind: 'none' };
  // Runs of real systems are often too short to prove that a measured rate exceeds the budget.
  if (group.cluster === 'real' && (leader.perHour.value ?? 0) > budget) return { kind: 'none' };
  // The answer makes no choice if all rivals failed a check. The one that is left wins if it is within budget.
  const isOnlyOneLeft = answer?.kind === 'nobody without false positives' && answer.settings === 1;
  if (isOnlyOneLeft && isProven && !leader.flaw)
    return { kind: 'winners', winners: [leader], isProven, undecided: [] };
  return { kind: 'leader', leader, isProven };
}

/** Lists the winners, or else the leader. */
export function listChosenConfigurations(decision: Decision): readonly ConfigurationSummary[] {
  if (decision.kind === 'winners') return decision.winners;
  return decision.kind === 'leader' ? [decision.leader] : [];
}
