/**
 * Arranges a report as one page for a review: the answer as its title, and then the content of the screen.
 * The sections of the report follow as details, without what the page has shown.
 */
import {
  createTextBlock,
  type ReportBlock,
  type ReportContent,
  type ReportEnding,
  type ReportSection,
  selectEssentials,
  type TableBlock,
} from '../model.ts';
import { omitShownContent, selectColumns } from './shown-content.ts';

/** A wider table has to be scrolled in a comment on a pull request. */
const MAX_PAGE_COLUMNS = 7;

/** @param additions what a reviewer needs besides the screen, such as the conditions and the command */
export function buildReview(
  report: ReportContent,
  { verdict, screen }: ReportEnding,
  additions: readonly ReportBlock[],
): ReportContent {
  const { head = [], title: conclusion = report.title, answer, aboveTitle, belowTitle } = screen;
  const title = answer ?? conclusion;
  const heading = createTextBlock(title);
  const fromScreen = selectEssentials([
    ...(answer === undefined ? [] : [createTextBlock(conclusion, verdict)]),
    ...omitShownContent(belowTitle, [heading]),
    ...head
      .filter((block) => block.kind !== 'table' || !block.isDetail)
      .map((block) => (block.kind === 'table' ? narrowTable(block) : block)),
    ...(answer === undefined ? aboveTitle : aboveTitle.map(closeEvidence)),
  ]);
  const page = [...fromScreen, ...omitShownContent(additions, fromScreen)];
  const shown = [heading, ...page];
  const { named = [], unnamed = [] } = Object.groupBy(report.sections, ({ heading }) =>
    heading === undefined ? 'unnamed' : 'named',
  );
  const folds: ReportSection[] = [
    { heading: 'Details', blocks: unnamed.flatMap(({ blocks }) => blocks) },
    ...named,
    { heading: 'Setup', blocks: [{ kind: 'facts', facts: report.facts }] },
  ];
  return {
    title,
    facts: [],
    sections: [
      { blocks: page },
      ...folds
        .map((fold): ReportSection => ({ ...fold, more: true, blocks: omitShownContent(fold.blocks, shown) }))
        .filter(({ blocks }) => blocks.length > 0),
    ],
  };
}

/** Leaves the last minor columns to the details, and all of them if there are no rows to compare. */
function narrowTable(table: TableBlock): TableBlock {
  const excess = table.columns.length - (table.rows.length > 1 ? MAX_PAGE_COLUMNS : 0);
  if (excess <= 0) return table;
  const dropped = table.columns.filter(({ minor }) => minor).slice(-excess);
  return selectColumns(
    table,
    table.columns.map((column) => !dropped.includes(column)),
  );
}

/** If a page recommends a configuration, it only names the checks that ruled out the others. */
function closeEvidence(block: ReportBlock): ReportBlock {
  return block.kind === 'details' ? { ...block, open: false } : block;
}
