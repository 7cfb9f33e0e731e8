/** Describes the checks that did not pass. */

import type { Finding } from '../../harness/base/result.ts';
import { greatest } from '../../harness/base/stats/arrays.ts';
import { type CheckFinding, evidenceProse, failedCheckOf } from '../failed-check.ts';
import { eachText, longer, timeText } from './longer-run.ts';
import type { Said, Statement } from './statement.ts';

export function isCheck(finding: Finding): finding is CheckFinding {
  return 'condition' in finding;
}

export function keyOf({ kind, condition, undecidable, endless }: CheckFinding): string {
  return `${kind} ${condition} ${undecidable} ${endless}`;
}

/** One statement for what all scenarios found of the same check. */
export function checkStatement(
  alike: readonly CheckFinding[],
  result: Said,
  nameOf: (label: string) => string,
): Statement {
  const { kind, next, observe: needed } = alike[0]!;
  const scenarios = result.scenarios.filter(({ title }) => alike.some(({ scenario }) => scenario === title));
  const observe = greatest(alike.map((finding) => finding.observe ?? 0));
  const time = timeText(next, observe, scenarios, result) + eachText(next, scenarios);
  const toDecide = needed === undefined ? undefined : longer(next, observe, time);
  const check = failedCheckOf(alike, result.scenarios, nameOf, toDecide);
  return {
    kind,
    text: `${check.verdict.toUpperCase()}  ${check.summary}`,
    more: evidenceProse(check),
    check,
  };
}
