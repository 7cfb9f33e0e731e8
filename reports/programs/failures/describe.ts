/** Words a failure's title, evidence and commands, the same way in every format. */

import { isInvariant } from '../../../harness/base/model/rules.ts';
import type { CheckResult } from '../../../harness/base/result/checks.ts';
import type { Failure } from '../../../harness/base/result/failure.ts';
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { formatList } from '../../../harness/base/util/text.ts';
import { formatHint } from '../../checks/failed-check.ts';
import { describeReduction, listLiveReplay, listShrunkFaults } from '../../findings/shrunk.ts';
import type { DisplayedVerdict, LabelledValue, ReportLength } from '../../model.ts';
import { listAcceptanceFacts } from './acceptance.ts';
import { formatFailureLocation } from './excerpt.ts';

export function getFailureVerdict({ level }: Failure): DisplayedVerdict {
  return level === 'warn' ? 'warning' : 'fail';
}

export function getFailureScenario(
  { scenarios }: Pick<Result, 'scenarios'>,
  failure: Failure,
): ScenarioResult {
  return scenarios.find(({ id }) => id === failure.scenario)!;
}

/** Names the scenario, and the configuration if the run has several, as in `silent › feed`. */
export function formatFailureSubject(result: Pick<Result, 'scenarios'>, failure: Failure): string {
  const labels = new Set(result.scenarios.flatMap(({ rows }) => rows.map(({ label }) => label)));
  const { title } = getFailureScenario(result, failure);
  return labels.size > 1 ? `${title} › ${failure.row}` : title;
}

/** Formats the title line without the verdict, as in `silent: the client …  (src/client.js:54:7)`. */
export function formatFailureTitle(result: Pick<Result, 'scenarios'>, failure: Failure): string {
  const { headline, location } = failure;
  const place = location ? `  (${formatFailureLocation(location)})` : '';
  return `${formatFailureSubject(result, failure)}: ${headline}${place}`;
}

/** Adds a failure's cause and line to a reason, as far as they are known. */
export function appendCauseAndLine(reason: string, failure: Failure | undefined): string {
  const cause = failure?.diagnosis ? `; cause: ${failure.diagnosis.cause}` : '';
  const place = failure?.location ? ` (${formatFailureLocation(failure.location)})` : '';
  return reason + cause + place;
}

/** Lists the diagnosis, or else the scenario's hint. */
export function listDiagnosisFacts(
  result: Result,
  failure: Failure,
  length: ReportLength = 'full',
): LabelledValue[] {
  const { diagnosis, symptom } = failure;
  if (diagnosis && length === 'brief')
    return [
      ['cause', diagnosis.cause],
      ['fix', diagnosis.fix],
    ];
  if (diagnosis)
    return [
      ['cause', diagnosis.cause],
      ['evidence', diagnosis.evidence],
      ['fix', diagnosis.fix],
      ...listStackFacts(failure),
    ];
  // A hint is about the scenario's own checks.
  const hint =
    symptom.kind === 'error' || symptom.kind === 'defect'
      ? undefined
      : formatHint(getFailureScenario(result, failure));
  return hint === undefined ? listStackFacts(failure) : [['hint', hint]];
}

export function listStackFacts({ stack = [] }: Failure): LabelledValue[] {
  return stack.map((text, i) => [i === 0 ? 'stack' : '', { text, code: true }]);
}

/** Lists the violated checks of the scenario that is shown, and names the other scenarios. */
export function listViolationFacts(result: Result, failure: Failure): LabelledValue[] {
  return [...listCheckFacts(result, failure), ...listOtherScenarioFacts(result, failure)];
}

export function listCheckFacts(result: Result, failure: Failure): LabelledValue[] {
  const scenario = getFailureScenario(result, failure);
  const own = scenario.checks.filter(({ row, condition }) =>
    failure.checks.some(
      (check) => check.scenario === scenario.id && check.row === row && check.condition === condition,
    ),
  );
  // An endless suspicion only invalidates a threshold. Another check says which connection was missing.
  const telling = own.filter(({ endless }) => !endless);
  const descriptions = new Set((telling.length > 0 ? telling : own).map(describeViolation));
  return [...descriptions].map((text, i) => [i === 0 ? 'check' : '', text]);
}

function listOtherScenarioFacts({ scenarios }: Result, failure: Failure): LabelledValue[] {
  const others = scenarios.filter(
    ({ id }) => id !== failure.scenario && failure.checks.some((check) => check.scenario === id),
  );
  return others.length > 0 ? [['also in', formatList(others.map(({ title }) => title))]] : [];
}

/** The reason of a rule can describe another failure of the same search, so only its counts are shown. */
function describeViolation(check: CheckResult): string {
  if (!check.rule) return describeCheckReason(check);
  const { exercised, held } = check.rule;
  // Give the count only if it shows a violation. A search counts only one failing step of each trial.
  return exercised > 1 && held < exercised
    ? `${check.condition} (violated in ${exercised - held} of ${exercised} trials)`
    : check.condition;
}

/** The start of a violated expectation's reason, which adds nothing if there is only one trial. */
const SINGLE_TRIAL_PREFIX = 'held in 0 of 1 trials; in trial 1, ';

/** States why a check did not pass. The reason of an expectation says in plain words what was expected. */
export function describeCheckReason({ kind, condition, rule, verdict, why }: CheckResult): string {
  if (isInvariant(rule) && verdict === 'inconclusive') return `${rule.name}: ${why}`;
  return kind === 'threshold' || rule ? `${condition}: ${why}` : why.replace(SINGLE_TRIAL_PREFIX, '');
}

/** Lists the faults that remain of a chaos trial. Returns no facts for a failure that was not shrunk. */
export function listShrinkFacts({ shrunk = [] }: Result, failure: Failure): LabelledValue[] {
  const entry = failure.shrunk === undefined ? undefined : shrunk[failure.shrunk];
  return entry ? [['shrunk', describeReduction(entry)], ...listShrunkFaults(entry)] : [];
}

export function listFailureCommands(result: Result, failure: Failure): LabelledValue[] {
  const entry = failure.shrunk === undefined ? undefined : result.shrunk?.[failure.shrunk];
  return [
    ['reproduce', { text: failure.reproduce, code: true }],
    ...(entry ? listLiveReplay(entry) : []),
    ...listAcceptanceFacts(result, failure),
  ];
}
