/**
 * Compares the checks of a connection system. Its scenarios provoke a defect instead of sampling a rate, so
 * one trial that fails a check is evidence, although it is too little for a statistical test.
 */
import type { CheckVerdict, ComparisonVerdict } from '../../../base/result/checks.ts';
import type { UnjudgedComparison } from '../measures.ts';
import type { MatchedRowPair } from '../pairs.ts';
import { CHECK_METRIC } from '../result.ts';
import type { ConnectionOutcomes } from './connection-rows.ts';

/**
 * Returns a comparison for each check of the new side, and for each rule that only the old side violated.
 * Returns none for other kinds of subject.
 */
export function measureConnectionChecks({ a, b }: MatchedRowPair): UnjudgedComparison[] {
  const checksB = listChecks(b.connection, a.connection);
  const checksA = listChecks(a.connection, b.connection);
  return checksB.map(({ condition, phase, verdict }): UnjudgedComparison => {
    const before = checksA.find((old) => old.condition === condition && old.phase === phase);
    const failedA = countFailure(before?.verdict);
    const failedB = countFailure(verdict);
    return {
      metric: CHECK_METRIC,
      label: condition,
      unit: 'count',
      margin: 'rate',
      a: failedA,
      b: failedB,
      test: null,
      ratio: Number.NaN,
      identical: false,
      decided: decideByFailures(failedA, failedB),
      ...(!before && { unjudged: 'the old side lacks this check' }),
      evidence: 'the verdict of the check',
    };
  });
}

/** Names the checks and rules that have a verdict on the old side, but none on the new one. */
export function listLostChecks({ a, b }: MatchedRowPair): string[] {
  const isDecided = ({ verdict }: { verdict: CheckVerdict }): boolean => countFailure(verdict) !== null;
  const decided = listChecks(b.connection, a.connection).filter(isDecided);
  const { checks = [], heldRules = [] } = a.connection ?? {};
  const lostChecks = checks
    .filter(isDecided)
    .filter(
      (old) => !decided.some(({ condition, phase }) => old.condition === condition && old.phase === phase),
    );
  const judgedRules = [...(b.connection?.heldRules ?? []), ...decided.map(({ rule }) => rule)];
  return [
    ...lostChecks.map(({ condition }) => condition),
    ...heldRules.filter((rule) => !judgedRules.includes(rule)),
  ];
}

/** A rule that held is no check, unless the other side has one for it. */
function listChecks(
  own: ConnectionOutcomes | undefined,
  other: ConnectionOutcomes | undefined,
): ConnectionOutcomes['checks'] {
  const { checks = [], heldRules = [] } = own ?? {};
  const held = (other?.checks ?? []).filter(
    ({ rule }) =>
      rule !== undefined && heldRules.includes(rule) && !checks.some((check) => check.rule === rule),
  );
  return [...checks, ...held.map((check) => ({ ...check, verdict: 'pass' as const }))];
}

/** Returns 1 for a failed check, 0 for a passed one, and null for any other. */
function countFailure(verdict: CheckVerdict | undefined): number | null {
  if (verdict === 'fail') return 1;
  return verdict === 'pass' ? 0 : null;
}

function decideByFailures(a: number | null, b: number | null): ComparisonVerdict {
  if (a === null || b === null) return 'inconclusive';
  if (a === b) return 'no difference';
  return b > a ? 'worse' : 'better';
}
