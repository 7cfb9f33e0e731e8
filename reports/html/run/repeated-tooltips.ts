/**
 * The tables of all scenarios repeat the same column headers and configurations. To keep the page small, each
 * tooltip is written once, and the page script copies it on hover.
 */
import type { ReportBlock, TableBlock } from '../../model.ts';

/**
 * Returns the blocks without the tooltips that an earlier table already has.
 * @param seenTooltips The latest tooltip for each header text. Pass the same map for all blocks, in page
 * order.
 */
export function removeRepeatedTooltips(
  blocks: readonly ReportBlock[],
  seenTooltips: Map<string, string>,
): ReportBlock[] {
  return blocks.map((block) => {
    if (block.kind === 'table') return removeTableTooltips(block, seenTooltips);
    return block.kind === 'details'
      ? { ...block, blocks: removeRepeatedTooltips(block.blocks, seenTooltips) }
      : block;
  });
}

function removeTableTooltips(table: TableBlock, seenTooltips: Map<string, string>): TableBlock {
  const isNew = (text: string, tooltip: string | undefined): tooltip is string => {
    if (tooltip === undefined || seenTooltips.get(text) === tooltip) return false;
    seenTooltips.set(text, tooltip);
    return true;
  };
  const columns = table.columns.map(({ definition, ...column }) => ({
    ...column,
    ...(isNew(column.head, definition) && { definition }),
  }));
  // `data-setting` is dropped too, because the page script finds these rows by the label in their first cell.
  const rows = table.rows.map(({ setting: _, cells, ...row }) => {
    const { tooltip, ...head } = cells[0]!;
    return { ...row, cells: cells.with(0, { ...head, ...(isNew(head.text, tooltip) && { tooltip }) }) };
  });
  return { ...table, columns, rows };
}
