/** Reports each distinct failure with its diagnosis, its timeline, its source line and its commands. */
import type { Failure, TimelineRow } from '../../../harness/base/result/failure.ts';
import type { Result } from '../../../harness/base/result.ts';
import { buildFailureExplainCommandLine } from '../../incident/command.ts';
import { createDrawingBlock, type LabelledValue, type ReportBlock } from '../../model.ts';
import { isAdvice } from '../failures/advice.ts';
import {
  formatFailureTitle,
  getFailureVerdict,
  listDiagnosisFacts,
  listFailureCommands,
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

/** Builds the block that ends a run of one scenario. There, a warning has a timeline too. */
export function buildReproducedFailureBlock(result: Result, failure: Failure): ReportBlock {
  const body = buildBodyWithTimeline(result, failure, isKeyRow, listCommandsWithExplain(result, failure));
  return addTitle(result, failure, moveDrawingsFirst(body));
}

/** A long timeline would otherwise push the cause and the fix off the screen. */
function moveDrawingsFirst(blocks: readonly ReportBlock[]): ReportBlock[] {
  return [...blocks.filter(({ kind }) => kind === 'code'), ...blocks.filter(({ kind }) => kind !== 'code')];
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
