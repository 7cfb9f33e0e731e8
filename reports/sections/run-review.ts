/** Builds the page of `summary.md`: the screen of a run, its conditions, its chart and its command. */

import { showsOnlyLeadership } from '../../harness/base/result/subject.ts';
import type { Result } from '../../harness/base/result.ts';
import { lacksLivePeers } from '../../harness/judge/scoring/totals/summary.ts';
import { buildTradeoffChart } from '../charts/tradeoff/index.ts';
import type { LabelledValue, ReportBlock, ReportContent, ReportEnding, ReportSection } from '../model.ts';
import { selectFeaturedGroups } from './answer.ts';
import { buildConditionBlocks, buildDefaultsBlocks } from './conditions.ts';
import { buildReview } from './review.ts';
import { isSingleDetectorTest, isVerdictRun } from './run-kind.ts';

/** `report --figure` writes `tradeoff.svg`, which a report must not overwrite. */
const CHART_FILE = 'summary-chart';

/** A run of many projects would get a chart that is longer than the page. */
const MAX_CHART_PANELS = 4;

/** @param command repeats the run */
export function buildRunReview(
  result: Result,
  content: ReportContent,
  ending: ReportEnding,
  command: readonly LabelledValue[],
): ReportContent {
  // The first section of a detector's suite lists the verdicts, which the page and the checks already have.
  const sections = isSingleDetectorTest(result) ? content.sections.slice(1) : content.sections;
  return buildReview({ ...content, sections: sections.map(omitCheckEvidence) }, ending, [
    ...buildConditionBlocks(result),
    ...buildDefaultsBlocks(result),
    ...buildChartBlocks(result),
    { kind: 'facts', facts: command },
  ]);
}

/** The page explains each check that did not pass, and the table of checks has the value of every row. */
function omitCheckEvidence(section: ReportSection): ReportSection {
  if (!section.more) return section;
  return { ...section, blocks: section.blocks.filter((block) => block.kind !== 'details' || !block.verdict) };
}

function buildChartBlocks(result: Result): ReportBlock[] {
  if (isVerdictRun(result)) return [];
  const groups = selectFeaturedGroups(result).map(({ group }) => group);
  const charted = groups.filter((group) => !lacksLivePeers(group) && !showsOnlyLeadership(group.scenarios));
  return [
    {
      kind: 'chart',
      title: 'Trade-off',
      file: CHART_FILE,
      spec: () => buildTradeoffChart(charted.slice(0, MAX_CHART_PANELS)),
    },
  ];
}
