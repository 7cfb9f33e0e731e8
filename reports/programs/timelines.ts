/** Builds the text of `flatline explain` for a run whose trials have timelines. */
import type { Result } from '../../harness/base/result.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import type { ExplainedTrial, TimelineExplanation } from '../../harness/judge/explain/timelines.ts';
import {
  buildReportFileNames,
  createDrawingBlock,
  createTextBlock,
  type Report,
  type ReportBlock,
} from '../model.ts';
import { drawTextTimeline } from './failures/text-timeline.ts';
import { buildDetailedFailureBlock } from './sections/failures.ts';

/** A judgement call: a few screens. The HTML page has all rows. */
const MAX_PRINTED_ROWS = 150;

export function buildTimelineReport(result: Result, shown: TimelineExplanation): Report<TimelineExplanation> {
  const blocks =
    shown.kind === 'failures'
      ? shown.failures.map((failure) => buildDetailedFailureBlock(result, failure))
      : buildTrialBlocks(shown);
  return {
    title: formatTitle(result, shown),
    facts: [],
    sections: [{ blocks }],
    files: buildReportFileNames('timeline'),
    result: shown,
  };
}

function formatTitle({ id, scenarios }: Result, shown: TimelineExplanation): string {
  if (shown.kind === 'failures') {
    const counts = [...Map.groupBy(shown.failures, ({ level }) => level)].map(([level, { length }]) =>
      pluralize(length, level === 'warn' ? 'warning' : 'failure'),
    );
    return `${counts.join(' and ')} in run ${id}`;
  }
  const { title } = scenarios.find((scenario) => scenario.id === shown.scenario)!;
  return `Timeline of ${title} › ${shown.row}, ${shown.timeline.mode} trial ${shown.trial}`;
}

function buildTrialBlocks({ timeline }: ExplainedTrial): ReportBlock[] {
  const omitted = timeline.rows.length - MAX_PRINTED_ROWS;
  const notes = [
    ...(omitted > 0 ? [`The HTML page has ${pluralize(omitted, 'more row')}.`] : []),
    ...timeline.notes,
  ];
  return [
    createTextBlock('Times count from the end of the warm-up, unlike those of --at.', 'aside'),
    createDrawingBlock((width) => drawTextTimeline(timeline, (_, index) => index < MAX_PRINTED_ROWS, width)),
    ...notes.map((note) => createTextBlock(note)),
  ];
}
