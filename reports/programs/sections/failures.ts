/** Reports each distinct failure with its diagnosis, its timeline, its source line and its commands. */
import type {
  Diagnosis,
  Failure,
  SourceLocation,
  TimelineRow,
} from '../../../harness/base/result/failure.ts';
import type { Result } from '../../../harness/base/result.ts';
import { buildFailureExplainCommandLine } from '../../incident/command.ts';
import { createDrawingBlock, createWarningBlock, type LabelledValue, type ReportBlock } from '../../model.ts';
import { isAdvice } from '../failures/advice.ts';
import { findBriefFix } from '../failures/brief-fix.ts';
import {
  formatFailureSubject,
  formatFailureTitle,
  getFailureVerdict,
  listDiagnosisFacts,
  listFailureCommands,
  listOtherScenarioFacts,
  listShrinkFacts,
  listViolationFacts,
} from '../failures/describe.ts';
import { drawExcerpt } from '../failures/excerpt.ts';
import { drawTextTimeline, isKeyRow } from '../failures/text-timeline.ts';

/** @param isFirstInTitle whether the report's title states the first failure, which then needs no heading */
export function buildFailureBlocks(result: Result, isFirstInTitle = false): ReportBlock[] {
  return (result.failures ?? []).flatMap((failure, i) => {
    if (i === 0 && isFirstInTitle) return buildSummaryBody(result, failure);
    const block = buildFailureBlock(result, failure);
    return isAdvice(result, failure) ? { ...block, more: true } : block;
  });
}

/** Builds the block that a run's report shows. A warning has no timeline there. */
export function buildFailureBlock(result: Result, failure: Failure): ReportBlock {
  return addTitle(result, failure, buildSummaryBody(result, failure));
}

/** Builds the block that `flatline explain` shows, with the rows around the evidence too. */
export function buildDetailedFailureBlock(result: Result, failure: Failure): ReportBlock {
  const commands = listFailureCommands(result, failure);
  const body = buildBodyWithTimeline(result, failure, ({ emphasis }) => emphasis !== 'rest', commands);
  return addTitle(result, failure, body);
}

function addTitle(result: Result, failure: Failure, blocks: readonly ReportBlock[]): ReportBlock {
  const summary = formatFailureTitle(result, failure);
  return { kind: 'details', verdict: getFailureVerdict(failure), summary, open: true, blocks };
}

/**
 * Builds the failures of one level for a screen, the worst last. A diagnosis takes the place of the timeline,
 * except in a run of one scenario, such as the one that reproduces a failure.
 */
export function buildScreenFailureBlocks(result: Result, level: Failure['level']): ReportBlock[] {
  const failures = (result.failures ?? []).filter(
    (failure) => failure.level === level && !isAdvice(result, failure),
  );
  return failures.toReversed().flatMap((failure) => {
    if (!failure.diagnosis || result.scenarios.length === 1)
      return addTitle(result, failure, moveDrawingsFirst(buildSummaryBody(result, failure)));
    return level === 'warn'
      ? buildBriefWarning(result, failure, failure.diagnosis)
      : buildBriefFailure(result, failure);
  });
}

/** A long timeline would otherwise push the cause and the fix off the screen. */
function moveDrawingsFirst(blocks: readonly ReportBlock[]): ReportBlock[] {
  return [...blocks.filter(({ kind }) => kind === 'code'), ...blocks.filter(({ kind }) => kind !== 'code')];
}

/** Takes two lines, because nearly every client gets some warnings. */
function buildBriefWarning(result: Result, failure: Failure, diagnosis: Diagnosis): ReportBlock[] {
  const { location } = failure;
  const place = location ? `  ${location.file}:${location.line}` : '';
  const caller = location?.caller === undefined ? '' : `, called from ${location.caller}`;
  const others = new Set(failure.checks.map(({ scenario }) => scenario)).size - 1;
  const subject = formatFailureSubject(result, failure) + (others > 0 ? ` and ${others} more` : '');
  const title = `${subject}: ${diagnosis.cause}${place}${caller}`;
  const fix = findBriefFix(diagnosis);
  const command = buildFailureExplainCommandLine(result, failure) ?? failure.reproduce;
  return [
    { kind: 'list', items: [createWarningBlock(title)] },
    { kind: 'code', lines: [{ text: fix === undefined ? `for the fix: ${command}` : `    ${fix}` }] },
  ];
}

function buildBriefFailure(result: Result, failure: Failure): ReportBlock {
  const { location } = failure;
  const facts = [
    ...listDiagnosisFacts(result, failure),
    ...listOtherScenarioFacts(result, failure),
    ...listShrinkFacts(result, failure),
  ];
  // The title names the location, so the excerpt needs no heading.
  const excerpt = location
    ? [createDrawingBlock((width) => drawExcerpt(keepFaultyLine(location), width).slice(1))]
    : [];
  return addTitle(result, failure, [
    { kind: 'facts', verdict: 'fail', facts },
    ...excerpt,
    { kind: 'facts', verdict: 'fail', facts: listCommandsWithExplain(result, failure) },
  ]);
}

function keepFaultyLine(location: SourceLocation): SourceLocation {
  return { ...location, excerpt: location.excerpt.filter(({ line }) => line === location.line) };
}

function listCommandsWithExplain(result: Result, failure: Failure): LabelledValue[] {
  const commands = listFailureCommands(result, failure);
  const explain = buildFailureExplainCommandLine(result, failure);
  if (explain !== undefined) commands.push(['explain', { text: explain, code: true }]);
  return commands;
}

function buildSummaryBody(result: Result, failure: Failure): ReportBlock[] {
  const commands = listCommandsWithExplain(result, failure);
  if (failure.level === 'fail') return buildBodyWithTimeline(result, failure, isKeyRow, commands);
  const diagnosis = listDiagnosisFacts(result, failure, 'brief');
  return [
    {
      kind: 'facts',
      verdict: 'warning',
      facts: [...diagnosis, ...listViolationFacts(result, failure), ...commands],
    },
  ];
}

function buildBodyWithTimeline(
  result: Result,
  failure: Failure,
  isShown: (row: TimelineRow) => boolean,
  commands: readonly LabelledValue[],
): ReportBlock[] {
  const { timeline, location } = failure;
  const verdict = getFailureVerdict(failure);
  const evidence = [
    ...listDiagnosisFacts(result, failure),
    ...listViolationFacts(result, failure),
    ...listShrinkFacts(result, failure),
  ];
  const notes = timeline.notes.map((note, i): LabelledValue => [i === 0 ? 'note' : '', note]);
  const blocks: ReportBlock[] = [
    { kind: 'facts', verdict, facts: evidence },
    createDrawingBlock((width) => drawTextTimeline(timeline, isShown, width)),
    createDrawingBlock((width) => (location ? drawExcerpt(location, width) : [])),
    { kind: 'facts', verdict, facts: [...notes, ...commands] },
  ];
  return blocks.filter((block) => !isEmpty(block));
}

function isEmpty(block: ReportBlock): boolean {
  return (
    (block.kind === 'facts' && block.facts.length === 0) ||
    (block.kind === 'code' && block.lines.length === 0)
  );
}
