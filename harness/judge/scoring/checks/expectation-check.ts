/** Writes the outcomes of a rule or an expectation as a check. */
import type { Expectation, WithSourceLocation } from '../../../base/model/checks.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { describeOutcomeReason } from '../rules/reasons.ts';
import { findMainNotJudged, type OutcomeTotals } from '../rules/totals.ts';
import { nameExpectation } from './names.ts';

export interface CountedExpectation {
  readonly expectation: Expectation & WithSourceLocation;
  readonly totals: OutcomeTotals;
}

/** Returns undefined for an expectation about a node that nobody monitored, of which no node owes an opinion. */
export function checkStatedExpectation(counted: CountedExpectation, row: string): CheckResult | undefined {
  if (counted.totals.judged > 0 && !awaitsLogin(counted)) return buildJudgedCheck(counted, row);
  const reason = findMainNotJudged(counted.totals)?.reason ?? 'unfinished-phase';
  if (reason === 'unmonitored') return undefined;
  const check = buildInconclusiveCheck(counted, row, describeOutcomeReason(reason));
  return reason === 'unmatched-log' ? { ...check, moreObservedTime: null } : check;
}

/** At least one trial must have been judged. */
export function buildJudgedCheck(counted: CountedExpectation, row: string): CheckResult {
  const { rule, opinion } = counted.expectation;
  const { held, judged, firstViolation, firstDefiniteViolation } = counted.totals;
  const identity = identifyCheck(counted, row);
  const count = `held in ${held} of ${judged} trials${rule ? ' that exercised it' : ''}`;
  if (!firstViolation) return { ...identity, verdict: 'pass', why: count };
  const { trial, violation, cause, canBePolicy, symptom } = firstDefiniteViolation ?? firstViolation;
  const suspicion = opinion === 'trust' && symptom && { trial, peer: symptom.peer, at: symptom.at };
  return {
    ...identity,
    ...(canBePolicy && { level: 'warn' }),
    verdict: 'fail',
    why: `${count}; in trial ${trial}, ${violation}`,
    ...(!rule && {
      violation: { expected: opinion, ...(cause && { cause }), ...(suspicion && { suspicion }) },
    }),
  };
}

export function buildInconclusiveCheck(counted: CountedExpectation, row: string, why: string): CheckResult {
  const check: CheckResult = { ...identifyCheck(counted, row), verdict: 'inconclusive', why };
  if (!awaitsLogin(counted)) return check;
  return { ...check, why: describeOutcomeReason('awaits-login'), awaitsLogin: true, moreObservedTime: null };
}

function awaitsLogin({ totals }: CountedExpectation): boolean {
  return totals.notJudged.some(({ reason }) => reason === 'awaits-login');
}

function identifyCheck(
  { expectation, totals }: CountedExpectation,
  row: string,
): Omit<CheckResult, 'verdict' | 'why'> {
  const { text, where, level, phase, rule } = expectation;
  return {
    condition: text,
    name: nameExpectation(expectation),
    kind: 'expectation',
    where,
    level,
    row,
    phase,
    ...(rule && { rule: { ...rule, exercised: totals.judged, held: totals.held } }),
  };
}
