/**
 * Arranges a benchmark or a gate for a terminal: what ran, the table, what failed, and the verdict with the
 * answer. Each stands once. The method, the conditions and the hints are in the sections of the report.
 */

import type { MeasuredOverhead } from '../../../harness/base/measured.ts';
import { listInvalidReasons } from '../../../harness/base/result/outcome.ts';
import type { Result } from '../../../harness/base/result.ts';
import { groupScenarios } from '../../../harness/judge/scoring/totals/summary.ts';
import { omitExplainedFindings } from '../../checks/explained.ts';
import type { FailedCheck } from '../../checks/failed-check.ts';
import { describeUncheckedRun } from '../../checks/index.ts';
import { summarizeCalculatedPass } from '../../findings/calculation.ts';
import { formatRunHeadline, isHeadline, listStatements, qualifyHeadline } from '../../findings/index.ts';
import { ANSWER_KINDS, type FindingStatement } from '../../findings/statement.ts';
import { createTextBlock, type ReportBlock, type ReportScreen } from '../../model.ts';
import { buildLiveCaveatBlocks } from '../../programs/sections/live-caveats.ts';
import { buildRealSystemBlocks, isRedundantWithSystemBlock } from '../../programs/sections/real-systems.ts';
import { buildSetupBlocks } from '../../programs/sections/supplied-setup.ts';
import {
  buildCommandBlock,
  buildGroupTables,
  buildStatementBlocks,
  buildSystemTables,
  condenseStatements,
  selectFeaturedGroups,
} from '../answer.ts';
import { buildConditionBlocks, describeAssumptions, describeUnsuited } from '../conditions.ts';
import { findFitHint } from '../fit-hint.ts';
import { buildKnownFailureBlocks, buildKnownFailureRemarks } from '../known-failures.ts';
import { isDetectorSuite, isSingleDetectorTest } from '../run-kind.ts';
import { buildSkippedScenarioBlocks } from '../skipped.ts';
import { buildScreenCheckBlocks, formatVerdictLine } from './checks.ts';
import { formatHeading } from './heading.ts';
import { buildScreenWarningBlocks } from './warnings.ts';

/** The kinds of statement that the verdict line sums up. */
const CHECK_KINDS: readonly FindingStatement['kind'][] = [
  'failed check',
  'inconclusive check',
  'passed all checks',
  'check verdict',
];

interface Conclusion extends Pick<ReportScreen, 'answer'> {
  readonly title: string;
  readonly belowTitle: readonly ReportBlock[];
  /** The statements that the title and the blocks below it make. */
  readonly stated: readonly FindingStatement[];
}

/** @param arrangeProblems puts the blocks of the checks, the worst first, among the failures of programs */
export function buildBenchmarkScreen(
  run: Result,
  measured: MeasuredOverhead | undefined,
  arrangeProblems: (checks: readonly ReportBlock[]) => ReportBlock[],
): ReportScreen {
  const statements = listScreenStatements(run);
  const { belowTitle, stated, ...titles } = conclude(run, statements);
  const others = statements.filter(
    (statement) => !stated.includes(statement) && !statement.check && statement.kind !== 'passed all checks',
  );
  const failed = statements.flatMap(({ check }) => check ?? []);
  return {
    head: buildHead(run, measured),
    aboveTitle: [
      ...others.flatMap((statement) => buildFindingBlocks(run, statement)),
      ...buildScreenWarningBlocks(run),
      ...buildSetupBlocks(run, 'brief'),
      ...buildKnownFailureBlocks(run),
      ...buildKnownFailureRemarks(run),
      ...buildLiveCaveatBlocks(run),
      ...buildSkippedScenarioBlocks(run, 'brief'),
      ...describeUnsuited(run.scenarios).map((text) => createTextBlock(text)),
      ...arrangeProblems(buildScreenCheckBlocks(run, failed)),
    ],
    ...titles,
    belowTitle: [...belowTitle, ...(isDetectorSuite(run) ? namePassing(failed) : buildLimitsOfAnswer(run))],
  };
}

/** Returns the statements in their brief form, without those that only repeat the table. */
function listScreenStatements(run: Result): FindingStatement[] {
  const all = listStatements(omitExplainedFindings(run));
  const hasAdvice = all.some(({ check }) => check?.example.observe !== undefined);
  const statements = all
    .filter(({ kind }) => !(isDetectorSuite(run) && ANSWER_KINDS.includes(kind)))
    .map(shortenStatement)
    // An inconclusive check has said how long to run.
    .map((statement) =>
      hasAdvice && statement.kind === 'too short to choose'
        ? { kind: statement.kind, text: statement.text }
        : statement,
    )
    .filter(({ text, more }) => text !== '' || more !== undefined);
  return condenseStatements(statements);
}

function shortenStatement({
  text,
  brief = text,
  more = '',
  caveats = more,
  ...statement
}: FindingStatement): FindingStatement {
  return { ...statement, text: brief, ...(caveats !== '' && { more: caveats }) };
}

function buildHead(run: Result, measured: MeasuredOverhead | undefined): ReportBlock[] {
  const scenarios = groupScenarios(run.scenarios).flatMap((group) => group.scenarios);
  if (scenarios.length === 0) return [];
  const assumptions = describeAssumptions(scenarios, 'brief').map((text) => createTextBlock(text));
  if (isSingleDetectorTest(run))
    return [
      createTextBlock(`${scenarios[0]!.rows[0]!.label} in ${formatHeading(scenarios, [])}`),
      ...assumptions,
    ];
  const tables = buildGroupTables(run, measured, 'brief');
  if (scenarios.some(({ cluster }) => cluster === 'real'))
    return [...buildConditionBlocks(run), ...buildSystemTables(run), ...tables];
  const tabled = selectFeaturedGroups(run).map(({ group }) => group);
  return [createTextBlock(formatHeading(scenarios, tabled)), ...tables, ...assumptions];
}

function conclude(run: Result, statements: readonly FindingStatement[]): Conclusion {
  const [first] = statements;
  const answer = statements.find(({ kind }) => ANSWER_KINDS.includes(kind));
  const withAnswer = (title: string, stated: readonly FindingStatement[]): Conclusion => ({
    title,
    belowTitle: answer ? buildAnswerBlocks(run, answer) : [],
    stated: answer ? [...stated, answer] : stated,
  });
  const headline = formatRunHeadline(run);
  if (first && CHECK_KINDS.includes(first.kind) && !isSpoiled(run, first)) {
    const summedUp = statements.filter(({ kind }) => CHECK_KINDS.includes(kind));
    const conclusion = withAnswer(qualifyHeadline(run, formatVerdictLine(run), true), summedUp);
    return answer && answer.text !== '' ? { ...conclusion, answer: answer.text } : conclusion;
  }
  if (!isSingleDetectorTest(run) && !isHeadline(listStatements(omitExplainedFindings(run))[0], run))
    return withAnswer(headline, []);
  if (!first || first.text === '') {
    const [unchecked = headline] = describeUncheckedRun(run);
    return withAnswer(qualifyHeadline(run, unchecked, false), []);
  }
  const title = qualifyHeadline(run, first.text, false);
  if (first.kind === 'interrupted') return withAnswer(title, [first]);
  return { title, belowTitle: buildEvidenceBlocks(run, first), stated: [first] };
}

/** Puts an answer on a line of its own. */
function buildAnswerBlocks(run: Result, answer: FindingStatement): ReportBlock[] {
  if (isRedundantWithSystemBlock(run, answer)) return [];
  return [...(answer.text === '' ? [] : [createTextBlock(answer.text)]), ...buildEvidenceBlocks(run, answer)];
}

function buildEvidenceBlocks(run: Result, statement: FindingStatement): ReportBlock[] {
  const systemBlocks = buildRealSystemBlocks(run, statement);
  if (systemBlocks.length > 0) return systemBlocks;
  return [
    ...(statement.more === undefined ? [] : [createTextBlock(statement.more)]),
    ...buildCommandBlock(statement),
  ];
}

/** Whether an invalid scenario fails a run whose checks all hold, as an invalid live repeat can. */
function isSpoiled({ scenarios }: Result, first: FindingStatement): boolean {
  return (
    first.kind === 'check verdict' &&
    scenarios.some((scenario) => listInvalidReasons(scenario).length > 0 && scenario.checks.length > 0)
  );
}

function buildFindingBlocks(run: Result, statement: FindingStatement): ReportBlock[] {
  const systemBlocks = buildRealSystemBlocks(run, statement);
  if (systemBlocks.length > 0) return [createTextBlock(statement.text), ...systemBlocks];
  return isRedundantWithSystemBlock(run, statement) ? [] : buildStatementBlocks(statement);
}

/** A suite is too short to rank anything, so its answer is who passed. */
function namePassing(failed: readonly FailedCheck[]): ReportBlock[] {
  return failed.flatMap(({ passed }) => (passed === undefined ? [] : [createTextBlock(passed)]));
}

/** States the conditions of a calculated pass, and a setting that would beat the winner. */
function buildLimitsOfAnswer(run: Result): ReportBlock[] {
  const groups = selectFeaturedGroups(run).map(({ group }) => group);
  const conditions = groups.flatMap((group) =>
    summarizeCalculatedPass(group).map((text) => (groups.length > 1 ? `${group.title}: ${text}` : text)),
  );
  const { sentence } = findFitHint(run);
  return [...conditions, ...(sentence === undefined ? [] : [sentence])].map((text) => createTextBlock(text));
}
