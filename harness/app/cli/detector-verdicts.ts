/** Formats the results of `flatline detectors check`. */
import { escapeForTerminal } from '../../base/util/escape.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import { pluralize } from '../../base/util/text.ts';
import type { RuleVerdict } from '../../judge/contract/checked-detector.ts';
import { formatVerdictSummary } from '../../judge/contract/verdicts.ts';

/** Counts the rules that hold in one line, and lists the others, the broken ones first. */
export function formatRuleVerdicts(label: string, verdicts: readonly RuleVerdict[]): string {
  const rules = verdicts.filter(({ warning }) => !warning);
  const details = [
    ...rules.filter(({ broken }) => broken).flatMap(formatRuleVerdict),
    ...formatUnjudged(rules),
    ...verdicts.filter(({ warning }) => warning).flatMap(formatRuleVerdict),
    ...rules.flatMap(formatShortening),
    ...formatMisfits(rules),
  ];
  return escapeForTerminal([formatVerdictSummary(label, rules), ...details].join('\n'));
}

/** If more rules than this are unjudged for one reason, they are only counted. */
const MAX_LISTED_UNJUDGED_RULES = 5;

function formatUnjudged(rules: readonly RuleVerdict[]): string[] {
  const byReason = Map.groupBy(
    rules.filter(({ notJudged }) => notJudged),
    ({ notJudged }) => notJudged,
  );
  return [...byReason].flatMap(([reason, unjudged]) => [
    `  ? ${pluralize(unjudged.length, 'rule')} not judged, because ${reason}`,
    ...(unjudged.length > MAX_LISTED_UNJUDGED_RULES
      ? []
      : unjudged.map(({ sentence }) => `      ${sentence}`)),
  ]);
}

function formatShortening({ sentence, shortened }: RuleVerdict): string[] {
  if (!shortened) return [];
  const used = shortened.heartbeats.toLocaleString('en-US');
  const planned = shortened.plannedHeartbeats.toLocaleString('en-US');
  return [
    `  ! checked with only ${used} of ${planned} heartbeats, because this detector is slow to query: ${sentence}`,
  ];
}

function formatMisfits(rules: readonly RuleVerdict[]): string[] {
  const lines = rules.flatMap(({ sentence, unfitIntervals }) => {
    const intervals = unfitIntervals?.map((interval) => formatDurationSpaced(interval)).join(' or ');
    return intervals === undefined
      ? []
      : `  ! does not hold with a heartbeat every ${intervals}: ${sentence}`;
  });
  return lines.length === 0
    ? []
    : [...lines, '      To get a verdict at your own interval, pass --interval.'];
}

export function formatRuleVerdict({ sentence, broken, warning }: RuleVerdict): string[] {
  const violation = broken ?? warning;
  if (!violation) return [`  ✓ ${sentence}`];
  const details = [...violation.what.split('\n'), ...(violation.fix ? [`fix: ${violation.fix}`] : [])];
  return [`  ${broken ? '✗' : '! advice not met:'} ${sentence}`, ...details.map((line) => `      ${line}`)];
}
