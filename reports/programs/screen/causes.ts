/** Shows each cause of a suite once, with its line, its fix and the command that prints its timeline. */
import type { Failure, SourceLocation } from '../../../harness/base/result/failure.ts';
import type { Result } from '../../../harness/base/result.ts';
import { escapeToSingleLine } from '../../../harness/base/util/escape.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import type { ScenarioVerdict } from '../../checks/scenario-verdicts.ts';
import type { LabelledValue, ReportBlock } from '../../model.ts';
import { capitalizeFirstLetter } from '../../wording/text.ts';
import { isAdvice } from '../failures/advice.ts';
import {
  formatFailureSubject,
  getFailureScenario,
  getFailureVerdict,
  listCheckFacts,
  listDiagnosisFacts,
} from '../failures/describe.ts';
import { formatFailureLocation } from '../failures/excerpt.ts';
import { buildReproducedFailureBlock } from '../sections/failures.ts';
import { buildVerdictBlock, describeReason, findHint } from '../sections/scenario-verdicts.ts';
import { countScreenLines, SCREEN_COLUMNS } from './line-count.ts';

/** An empty line follows each cause, so that two fit on a terminal of 24 rows. */
const MAX_CAUSE_LINES = 11;
const MAX_SOURCE_CHARACTERS = SCREEN_COLUMNS - '  reproduce  '.length;

/**
 * Builds a block for each failure of a level, the worst last. A run of one scenario, such as the one that
 * reproduces a failure, shows them whole.
 */
export function buildCauseBlocks(result: Result, level: Failure['level']): ReportBlock[] {
  const failures = (result.failures ?? []).filter((failure) => failure.level === level).toReversed();
  if (result.scenarios.length === 1)
    return failures.map((failure) => buildReproducedFailureBlock(result, failure));
  return failures
    .filter((failure) => !isAdvice(result, failure))
    .map((failure) => buildCauseBlock(result, failure));
}

/** Builds one block for all scenarios that did not pass for the same reason, which no failure explains. */
export function buildReasonBlocks(verdicts: readonly ScenarioVerdict[]): ReportBlock[] {
  const groups = Map.groupBy(verdicts, (judged) =>
    [judged.verdict, describeReason(judged), findHint(judged)].join('\n'),
  );
  return Array.from(groups.values(), ([first, ...others]) =>
    buildVerdictBlock(first!, first!.scenario.title + formatOtherScenarios(others.length)),
  );
}

/** Leaves out the evidence, and before that the source, if the block would be too long with them. */
function buildCauseBlock(result: Result, failure: Failure): ReportBlock {
  const { diagnosis, location, level } = failure;
  const verdict = getFailureVerdict(failure);
  const fix: LabelledValue[] = diagnosis ? [['fix', diagnosis.fix]] : listHint(result, failure);
  const line: LabelledValue[] = location ? [['line', { text: formatLine(location), code: true }]] : [];
  // The file of a shrunk failure is not on the machine of whoever reads a CI log, and has other known failures.
  const command =
    failure.shrunk === undefined ? failure.reproduce : getFailureScenario(result, failure).again;
  const build = (evidence: readonly LabelledValue[], source: readonly LabelledValue[]): ReportBlock => ({
    kind: 'details',
    verdict,
    summary: formatCauseTitle(result, failure),
    open: true,
    blocks: [
      {
        kind: 'facts',
        verdict,
        facts: [...evidence, ...fix, ...line, ...source, ['reproduce', { text: command, code: true }]],
      },
    ],
  });
  const evidence = level === 'warn' && diagnosis ? [] : listEvidence(result, failure);
  const source = level === 'fail' && location ? quoteSource(location) : [];
  const longer = [build(evidence, source), build(evidence, [])];
  return longer.find((block) => countScreenLines(block) <= MAX_CAUSE_LINES) ?? build([], []);
}

function formatCauseTitle(result: Result, failure: Failure): string {
  const cause = failure.diagnosis?.cause ?? capitalizeFirstLetter(failure.headline);
  const scenarios = new Set([failure.scenario, ...failure.checks.map(({ scenario }) => scenario)]);
  return `${cause}  (${formatFailureSubject(result, failure)}${formatOtherScenarios(scenarios.size - 1)})`;
}

function formatOtherScenarios(count: number): string {
  return count > 0 ? ` and ${pluralize(count, 'more scenario')}` : '';
}

function listEvidence(result: Result, failure: Failure): LabelledValue[] {
  const { diagnosis, crashReason } = failure;
  if (!diagnosis) return listCheckFacts(result, failure).slice(0, 1);
  const isErrorStated = crashReason === undefined || diagnosis.evidence.includes(crashReason);
  const error: LabelledValue[] = isErrorStated ? [] : [['error', crashReason]];
  return [...error, ['evidence', diagnosis.evidence]];
}

function listHint(result: Result, failure: Failure): LabelledValue[] {
  return listDiagnosisFacts(result, failure).filter(([name]) => name === 'hint');
}

function formatLine(location: SourceLocation): string {
  return escapeToSingleLine(`${location.isNearby ? 'near ' : ''}${formatFailureLocation(location)}`);
}

/** A line that is too long, as in a minified file, is left to the timeline's excerpt, which cuts it. */
function quoteSource({ excerpt, line }: SourceLocation): LabelledValue[] {
  const faulty = excerpt.find((shown) => shown.line === line);
  const text = faulty && escapeToSingleLine(`${line}| ${faulty.text.trim()}`);
  return text === undefined || text.length > MAX_SOURCE_CHARACTERS ? [] : [['', { text, code: true }]];
}
