/** Describes the checks that did not pass. */

import type { Finding } from '../../harness/base/result.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { type CheckFinding, evidenceProse, failedCheckOf } from '../failed-check.ts';
import { eachText, longer, timeText } from './longer-run.ts';
import type { Said, Statement } from './statement.ts';

export function isCheck(finding: Finding): finding is CheckFinding {
  return 'condition' in finding;
}

/** Returns a key that is equal for findings about the same check and outcome in different scenarios. */
export function keyOf({ kind, condition, undecidable, endless }: CheckFinding): string {
  return `${kind} ${condition} ${undecidable} ${endless}`;
}

/** Builds one statement from the findings that several scenarios produced for the same check. */
export function checkStatement(
  findings: readonly CheckFinding[],
  result: Said,
  nameOf: (label: string) => string,
): Statement {
  const { kind, next, observe: needed } = findings[0]!;
  const scenarios = result.scenarios.filter(({ title }) =>
    findings.some(({ scenario }) => scenario === title),
  );
  const observe = findMax(findings.map((finding) => finding.observe ?? 0));
  const time = timeText(next, observe, scenarios, result) + eachText(next, scenarios);
  const toDecide = needed === undefined ? undefined : longer(next, observe, time);
  const check = failedCheckOf(findings, result.scenarios, nameOf, toDecide);
  return {
    kind,
    text: `${check.verdict.toUpperCase()}  ${check.summary}`,
    more: evidenceProse(check),
    check,
  };
}
