/** Lays out a check that did not pass like a failed test: a title line, followed by labelled evidence. */
import { isChaosRule, isLeadershipRule } from '../../harness/base/model/rules.ts';
import type { CheckResult } from '../../harness/base/result/checks.ts';
import type { Finding } from '../../harness/base/result/findings.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import type { DisplayedVerdict } from '../model.ts';
import { formatHeartbeatInterval } from '../wording/quantities.ts';
import { capitalizeFirstLetter, formatAbbreviatedList, MAX_LISTED_NAMES } from '../wording/text.ts';
import { shortenBuiltInLocation } from './check-location.ts';
import { suggestPassingSetting } from './passing-setting.ts';

export type CheckFinding = Extract<Finding, { readonly condition: string }>;

export interface FailedCheck {
  readonly verdict: DisplayedVerdict;
  /** The line that names the scenario, the configurations and the condition. The verdict is not included. */
  readonly summary: string;
  readonly evidence: readonly (readonly [label: string, text: string])[];
  /** The first of the merged findings. `evidence` shows the measurements of its first configuration. */
  readonly example: CheckFinding;
  /** A sentence that names the configurations that passed all checks. */
  readonly passed: string | undefined;
}

/** Formats a check's title line, as in `lossy › phi: false_positive_rate < 5/h  (lossy.yaml:8:24)`. */
export function formatCheckTitle(
  scenario: string,
  configurations: string,
  { condition, where }: Pick<CheckResult, 'condition' | 'where'>,
): string {
  return `${scenario} › ${configurations}: ${condition}  (${shortenBuiltInLocation(where)})`;
}

/**
 * Merges the findings for a check that did not pass into one title and one list of evidence.
 * @param findings the findings of one or more scenarios for the same condition
 * @param toDecide the text that tells the user how to get a verdict for an inconclusive check
 */
export function buildFailedCheck(
  findings: readonly CheckFinding[],
  scenarios: Result['scenarios'],
  nameOf: (label: string) => string,
  toDecide: string | undefined,
): FailedCheck {
  const example = findings[0]!;
  const { kind, checked, reason, cause, undecidable, passed } = example;
  const titles = [...new Set(findings.map(({ scenario }) => scenario))];
  const names = [...new Set(findings.flatMap(({ candidates }) => candidates))].map(nameOf);
  const sample = [
    ...(names.length > 1 ? [names[0]] : []),
    ...(titles.length > 1 ? [`in ${example.scenario}`] : []),
  ].join(' ');
  const scenario = scenarios.find(({ title }) => title === example.scenario);
  const isUneven = findings.some(({ candidates }) => candidates.length < names.length);
  const evidence: [string, string | undefined][] = [
    [
      undecidable ? 'undecidable' : nameEvidenceSource(example, scenarios),
      sample === '' ? reason : `${sample}: ${reason}`,
    ],
    ['likely cause', cause],
    ...(kind === 'failed check' && scenario ? suggestPassingSetting(example.candidates[0]!, scenario) : []),
    ...(kind === 'failed check'
      ? listHints(
          titles,
          scenarios.filter((hinted) => isHintAbout(hinted, example.condition)),
        )
      : []),
    ['to decide', toDecide],
    ['note', isUneven ? 'not every configuration is affected in every scenario' : undefined],
  ];
  return {
    verdict: kind === 'failed check' ? 'fail' : 'inconclusive',
    summary: formatCheckTitle(
      formatScenarioList(titles, scenarios),
      formatNamesOrCount(names, checked),
      example,
    ),
    evidence: evidence.filter((line): line is [string, string] => line[1] !== undefined),
    example,
    passed: passed && `${formatAbbreviatedList(passed.map(nameOf))} passed all checks.`,
  };
}

function nameEvidenceSource(finding: CheckFinding, scenarios: Result['scenarios']): string {
  const { checks = [] } = scenarios.find(({ title }) => title === finding.scenario) ?? {};
  const check = checks.find(
    ({ row, condition }) => row === finding.candidates[0] && condition === finding.condition,
  );
  if (check?.isSimulated) return 'simulated';
  return check?.measured?.isCalculated ? 'calculated' : 'measured';
}

/** Returns a scenario's hint on one line, however its author wrapped it. */
export function formatHint({ hint }: Pick<ScenarioResult, 'hint'>): string | undefined {
  return hint?.trim().replace(/\s+/g, ' ');
}

/** Whether a scenario's hint can concern a check. That of a chaos search is about its bounds, and not about leaders. */
export function isHintAbout({ checks, searchesLeadership }: ScenarioResult, condition: string): boolean {
  const isSearch = searchesLeadership || checks.some(({ rule }) => isChaosRule(rule));
  return !(isSearch && checks.some((check) => check.condition === condition && isLeadershipRule(check.rule)));
}

/** Lists the distinct hints of the scenarios with these titles. A hint that not all share names its own. */
function listHints(titles: readonly string[], scenarios: Result['scenarios']): [string, string][] {
  const hinted = scenarios.filter(({ title, hint }) => hint !== undefined && titles.includes(title));
  return [...Map.groupBy(hinted, (scenario) => formatHint(scenario)!)].map(([hint, sharing]) => {
    if (sharing.length === titles.length) return ['hint', hint];
    return ['hint', `${formatAbbreviatedList(sharing.map(({ title }) => title))}: ${hint}`];
  });
}

/** Formats a failed check's evidence as a paragraph, for formats that have no room for a list. */
export function formatEvidenceParagraph({ evidence, passed }: FailedCheck): string {
  const sentences = evidence.map(([label, text]) => {
    const isPunctuated = label === 'hint' && /[.?!]$/.test(text);
    return `${capitalizeFirstLetter(label)}: ${text}${isPunctuated ? '' : '.'}`;
  });
  return [...sentences, ...(passed ? [passed] : [])].join(' ');
}

/** Lists a few configurations by name (`chen and phi`), and counts many (`18 of 21 configurations`). */
export function formatNamesOrCount(names: readonly string[], total: number): string {
  return names.length > MAX_LISTED_NAMES
    ? `${names.length} of ${total} configurations`
    : formatAbbreviatedList(names);
}

/**
 * Lists the affected scenarios: `crash and gc-pause`, or `crash at 50 ms and 100 ms` in an interval sweep.
 */
function formatScenarioList(titles: readonly string[], scenarios: Result['scenarios']): string {
  const formatNames = (names: readonly string[]): string =>
    names.length > MAX_LISTED_NAMES ? `${names.length} scenarios` : formatAbbreviatedList(names);
  const swept = scenarios.filter(
    ({ title, sweep, project }) => sweep && project === undefined && titles.includes(title),
  );
  if (titles.length === 1 || swept.length < titles.length) return formatNames(titles);
  const intervals = [...new Set(swept.map(({ interval }) => interval))].sort((a, b) => a - b);
  const names = [...new Set(swept.map(({ name }) => name))];
  return `${formatNames(names)} at ${formatAbbreviatedList(intervals.map(formatHeartbeatInterval))}`;
}
