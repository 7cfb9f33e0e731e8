/** Formats the results of `flatline detectors check`. */
import { escapeForTerminal } from '../../base/util/escape.ts';
import type { RuleVerdict } from '../../judge/candidates/contract/checked-detector.ts';
import { formatVerdictSummary } from '../../judge/candidates/contract/verdicts.ts';

export function formatRuleVerdicts(
  label: string,
  rules: readonly RuleVerdict[],
  onlyViolations: boolean,
): string {
  const shown = onlyViolations ? rules.filter(({ broken }) => broken) : rules;
  return escapeForTerminal([formatRuleCounts(label, rules), ...shown.flatMap(formatRuleVerdict)].join('\n'));
}

function formatRuleCounts(label: string, rules: readonly RuleVerdict[]): string {
  const unjudged = rules.filter(({ notJudged }) => notJudged).length;
  if (unjudged === 0) return formatVerdictSummary(label, rules);
  const held = rules.filter(({ broken, notJudged }) => !broken && !notJudged).length;
  return `✗ ${label}: ${held} of ${rules.length} rules hold, and ${unjudged} could not be judged`;
}

export function formatRuleVerdict({ sentence, broken, notJudged }: RuleVerdict): string[] {
  if (notJudged) return [`  ? not judged: ${sentence}`];
  if (!broken) return [`  ✓ ${sentence}`];
  const details = [...broken.what.split('\n'), ...(broken.fix ? [`fix: ${broken.fix}`] : [])];
  return [`  ✗ ${sentence}`, ...details.map((line) => `      ${line}`)];
}
