/** A check that did not pass, laid out like a failed test: a title line, then labelled evidence. */
import type { Check, Finding, Result } from '../harness/base/result.ts';
import type { Verdict } from './model.ts';
import { showHeartbeatInterval } from './quantities.ts';
import { fewOf, MOST_NAMES, sentence } from './text.ts';

export type CheckFinding = Extract<Finding, { readonly condition: string }>;

export interface FailedCheck {
  readonly verdict: Verdict;
  /** The title line without the verdict. */
  readonly summary: string;
  readonly evidence: readonly (readonly [label: string, text: string])[];
  /** The finding that the evidence comes from. Its first candidate is the one that was measured. */
  readonly example: CheckFinding;
  /** A sentence that names the configurations that passed all checks. */
  readonly passed: string | undefined;
}

/** `lossy › phi: false_positive_rate < 5/h  (lossy.yaml:8:24)` */
export function checkSummary(
  scenario: string,
  who: string,
  { condition, where }: Pick<Check, 'condition' | 'where'>,
): string {
  return `${scenario} › ${who}: ${condition}  (${where})`;
}

/**
 * @param alike what one or more scenarios found for the same condition
 * @param toDecide how to decide an inconclusive check
 */
export function failedCheckOf(
  alike: readonly CheckFinding[],
  scenarios: Result['scenarios'],
  nameOf: (label: string) => string,
  toDecide: string | undefined,
): FailedCheck {
  const example = alike[0]!;
  const { kind, checked, reason, cause, undecidable, passed } = example;
  const titles = [...new Set(alike.map(({ scenario }) => scenario))];
  const names = [...new Set(alike.flatMap(({ candidates }) => candidates))].map(nameOf);
  const sample = [
    ...(names.length > 1 ? [names[0]] : []),
    ...(titles.length > 1 ? [`in ${example.scenario}`] : []),
  ].join(' ');
  const isUneven = alike.some(({ candidates }) => candidates.length < names.length);
  const evidence: [string, string | undefined][] = [
    [undecidable ? 'undecidable' : 'measured', sample === '' ? reason : `${sample}: ${reason}`],
    ['likely cause', cause],
    ['to decide', toDecide],
    ['note', isUneven ? 'not every configuration is affected in every scenario' : undefined],
  ];
  return {
    verdict: kind === 'failed check' ? 'fail' : 'inconclusive',
    summary: checkSummary(placesText(titles, scenarios), namesOrCount(names, checked), example),
    evidence: evidence.filter((line): line is [string, string] => line[1] !== undefined),
    example,
    passed: passed && `${fewOf(passed.map(nameOf))} passed all checks.`,
  };
}

/** The evidence as a paragraph, for places without room for a list. */
export function evidenceProse({ evidence, passed }: FailedCheck): string {
  const sentences = evidence.map(([label, text]) => `${sentence(label)}: ${text}.`);
  return [...sentences, ...(passed ? [passed] : [])].join(' ');
}

/** `chen and phi`, or `18 of 21 configurations`. */
export function namesOrCount(names: readonly string[], total: number): string {
  return names.length > MOST_NAMES ? `${names.length} of ${total} configurations` : fewOf(names);
}

/** `crash and gc-pause`, or in a sweep `crash at 50 ms and 100 ms`. */
function placesText(titles: readonly string[], all: Result['scenarios']): string {
  const some = (names: readonly string[]): string =>
    names.length > MOST_NAMES ? `${names.length} scenarios` : fewOf(names);
  const swept = all.filter(
    ({ title, sweep, project }) => sweep && project === undefined && titles.includes(title),
  );
  if (titles.length === 1 || swept.length < titles.length) return some(titles);
  const intervals = [...new Set(swept.map(({ interval }) => interval))].sort((a, b) => a - b);
  const names = [...new Set(swept.map(({ name }) => name))];
  return `${some(names)} at ${fewOf(intervals.map(showHeartbeatInterval))}`;
}
