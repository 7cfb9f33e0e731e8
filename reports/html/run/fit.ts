/** The "Fitted settings" section of the run page. */

import type { ReportBlock } from '../../model.ts';
import { buildFitBlocks, FITTED_SETTINGS_HEADING } from '../../sections/fit.ts';
import { bindUnitsToNumbers, renderHtmlBlocks } from '../blocks.ts';
import { type Html, html } from '../markup.ts';
import { type RunPageContext, renderForEachGroup } from './page.ts';

export async function renderFitSection(page: RunPageContext): Promise<Html> {
  const parts = await Promise.all(
    page.groups.map((group) => {
      const [first, ...others] = buildFitBlocks(group, page.result);
      if (first?.kind !== 'table') return Promise.resolve(html``);
      // The section's heading replaces the title of the first table.
      const { title: _, ...untitled } = first;
      return renderHtmlBlocks([untitled, ...others.map(bindUnitsInCells)]);
    }),
  );
  if (parts.every(({ text }) => text === '')) return html``;
  return html`<section aria-labelledby="fit:"><h2 id="fit:">${FITTED_SETTINGS_HEADING}</h2>
${renderForEachGroup(page, (_, index) => parts[index]!)}</section>`;
}

function bindUnitsInCells(block: ReportBlock): ReportBlock {
  if (block.kind !== 'table') return block;
  const rows = block.rows.map((row) => ({
    ...row,
    cells: row.cells.map((cell) => ({ ...cell, text: bindUnitsToNumbers(cell.text) })),
  }));
  return { ...block, rows };
}
