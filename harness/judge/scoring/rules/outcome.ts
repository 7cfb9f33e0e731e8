/** The three results of a rule or an expectation in one trial, and how the results of its parts add up. */

import type { Ms } from '../../../base/model/cluster.ts';
import type { ExpectationViolation } from '../../../base/result/checks.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { type OutcomeReason, selectOutcomeReason } from './reasons.ts';

export interface ViolatedOutcome extends Pick<ExpectationViolation, 'cause'> {
  readonly kind: 'violated';
  /** What happened. */
  readonly violation: string;
  /** Absent if no single node is to blame at a certain time. */
  readonly symptom?: Symptom;
  /** Set if the subject may have acted on purpose, or did no harm. A check with only such violations warns. */
  readonly canBePolicy?: true;
}

/** A violation by one node at a certain time. */
export interface RuleViolation extends ViolatedOutcome {
  readonly symptom: Symptom;
}

export interface RuleNotJudged {
  readonly kind: 'not-judged';
  readonly reason: OutcomeReason;
  /** The time without faults that the trial lacked, if that is the reason. */
  readonly neededCalm?: Ms;
  /** Says who still suspected a live peer when the trial ended, if anybody did. */
  readonly openSuspicion?: string;
}

export type RuleOutcome = ViolatedOutcome | { readonly kind: 'held' } | RuleNotJudged;

export const RULE_HELD: RuleOutcome = { kind: 'held' };

export function notJudged(reason: OutcomeReason): RuleNotJudged {
  return { kind: 'not-judged', reason };
}

export function notCalmEnough(reason: OutcomeReason, neededCalm: Ms): RuleNotJudged {
  return { kind: 'not-judged', reason, neededCalm };
}

/** Combines the parts of a rule, such as its sockets and its timers. The rule held only if every part did. */
export function combineParts(parts: readonly RuleOutcome[]): RuleOutcome {
  const violations = parts.filter((part) => part.kind === 'violated');
  const violated = violations.find(({ canBePolicy }) => !canBePolicy) ?? violations[0];
  if (violated) return violated;
  const reason = selectOutcomeReason(
    parts.flatMap((part) => (part.kind === 'not-judged' ? part.reason : [])),
  );
  return reason === undefined ? RULE_HELD : notJudged(reason);
}

/**
 * Combines the occasions on which a trial exercised a rule, such as its calls of close(). The rule held if it
 * did so on one occasion, and was violated on none.
 * @param ifNone the reason for a trial without an occasion
 */
export function combineOccasions(occasions: readonly RuleOutcome[], ifNone: OutcomeReason): RuleOutcome {
  if (occasions.length === 0) return notJudged(ifNone);
  const judged = occasions.filter(({ kind }) => kind !== 'not-judged');
  return combineParts(judged.length > 0 ? judged : occasions);
}
