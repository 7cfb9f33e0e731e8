/** Formats the results of `flatline detectors check`. */
import { escapeForTerminal } from '../../base/util/escape.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import type { RuleVerdict } from '../../judge/candidates/contract/checked-detector.ts';
import { formatVerdictSummary } from '../../judge/candidates/contract/verdicts.ts';

/** Counts the rules that hold in one line, and lists the others, the broken ones first. */
export function formatRuleVerdicts(label: string, verdicts: readonly RuleVerdict[]): string {
  const rules = verdicts.filter(({ warning }) => !warning);
  const shown = [
    ...rules.filter(({ broken }) => broken),
    ...rules.filter(({ notJudged }) => notJudged),
    ...verdicts.filter(({ warning }) => warning),
  ];
  const details = [...shown.flatMap(formatRuleVerdict), ...formatMisfits(rules)];
  return escapeForTerminal([formatRuleCounts(label, rules), ...details].join('\n'));
}

function formatMisfits(rules: readonly RuleVerdict[]): string[] {
  const lines = rules.flatMap(({ sentence, unfitIntervals }) => {
    const intervals = unfitIntervals?.map((interval) => formatDurationSpaced(interval)).join(' or ');
    return intervals === undefined ? [] : `  ! not with a heartbeat every ${intervals}: ${sentence}`;
  });
  return lines.length === 0
    ? []
    : [...lines, '      To get a verdict at your own interval, pass --interval.'];
}

function formatRuleCounts(label: string, rules: readonly RuleVerdict[]): string {
  const unjudged = rules.filter(({ notJudged }) => notJudged).length;
  if (unjudged === 0) return formatVerdictSummary(label, rules);
  const held = rules.filter(({ broken, notJudged }) => !broken && !notJudged).length;
  return `✗ ${label}: ${held} of ${rules.length} rules hold, and ${unjudged} could not be judged`;
}

export function formatRuleVerdict({ sentence, broken, warning, notJudged }: RuleVerdict): string[] {
  if (notJudged) return [`  ? not judged: ${sentence}`];
  const violation = broken ?? warning;
  if (!violation) return [`  ✓ ${sentence}`];
  const details = [...violation.what.split('\n'), ...(violation.fix ? [`fix: ${violation.fix}`] : [])];
  return [`  ${broken ? '✗' : '! advice not met:'} ${sentence}`, ...details.map((line) => `      ${line}`)];
}
