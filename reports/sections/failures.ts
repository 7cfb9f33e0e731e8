/** Reports each distinct failure with its diagnosis, its timeline, its source line and its commands. */
import type { Failure } from '../../harness/base/result/failure.ts';
import type { Result } from '../../harness/base/result.ts';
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
import { createDrawingBlock, type LabelledValue, type ReportBlock } from '../model.ts';

/** @param isFirstInTitle whether the report's title states the first failure, which then needs no heading */
export function buildFailureBlocks(result: Result, isFirstInTitle = false): ReportBlock[] {
  return (result.failures ?? []).flatMap((failure, i): ReportBlock[] => {
    const blocks =
      failure.level === 'warn' ? buildWarningBody(result, failure) : buildFailureBody(result, failure);
    if (i === 0 && isFirstInTitle) return blocks;
    const summary = formatFailureTitle(result, failure);
    return [{ kind: 'details', verdict: getFailureVerdict(failure), summary, open: true, blocks }];
  });
}

export function buildFailureBody(result: Result, failure: Failure): ReportBlock[] {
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
    createDrawingBlock((width) => drawTextTimeline(timeline, isKeyRow, width)),
    createDrawingBlock((width) => (location ? drawExcerpt(location, width) : [])),
    { kind: 'facts', verdict, facts: [...notes, ...listFailureCommands(result, failure)] },
  ];
  return blocks.filter((block) => !isEmpty(block));
}

function buildWarningBody(result: Result, failure: Failure): ReportBlock[] {
  const facts = [
    ...listDiagnosisFacts(result, failure),
    ...listViolationFacts(result, failure),
    ...listFailureCommands(result, failure),
  ];
  return [{ kind: 'facts', verdict: 'warning', facts }];
}

function isEmpty(block: ReportBlock): boolean {
  return (
    (block.kind === 'facts' && block.facts.length === 0) ||
    (block.kind === 'code' && block.lines.length === 0)
  );
}
