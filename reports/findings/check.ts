/** Describes the checks that did not pass. */

import type { Finding } from '../../harness/base/result/findings.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { benefitsFromMoreLinks } from '../../harness/judge/scoring/checks/more-links.ts';
import { buildFailedCheck, type CheckFinding, formatEvidenceParagraph } from '../checks/failed-check.ts';
import {
  describeLongerRun,
  formatSimulationTimeHint,
  formatSingleTraceHint,
  suggestAutomaticLength,
} from './longer-run.ts';
import type { FindingStatement, ResultWithFindings } from './statement.ts';

export function isCheckFinding(finding: Finding): finding is CheckFinding {
  return 'condition' in finding;
}

/** Returns a key that is equal for findings about the same check and outcome in different scenarios. */
export function checkGroupingKey({ kind, condition, undecidable, endless }: CheckFinding): string {
  return `${kind} ${condition} ${undecidable} ${endless}`;
}

/** Builds one statement from the findings that several scenarios produced for the same check. */
export function buildCheckStatement(
  findings: readonly CheckFinding[],
  result: ResultWithFindings,
  nameOf: (label: string) => string,
): FindingStatement {
  const { kind, next, condition, observe: needed } = findings[0]!;
  const scenarios = result.scenarios.filter(({ title }) =>
    findings.some(({ scenario }) => scenario === title),
  );
  const observe = findMax(findings.map((finding) => finding.observe ?? 0));
  const time =
    formatSimulationTimeHint(next, observe, scenarios, result) +
    formatSingleTraceHint(next, scenarios) +
    suggestAutomaticLength(scenarios);
  const needsLinks = scenarios.every(({ cluster, checks }) =>
    checks.some((check) => check.condition === condition && benefitsFromMoreLinks(cluster, check.metric)),
  );
  const toDecide =
    needed === undefined ? undefined : describeLongerRun(next, observe, time, needsLinks, scenarios[0]);
  const check = buildFailedCheck(findings, result.scenarios, nameOf, toDecide);
  return {
    kind,
    text: `${check.verdict.toUpperCase()}  ${check.summary}`,
    more: formatEvidenceParagraph(check),
    check,
  };
}
