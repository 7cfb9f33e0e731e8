/** The table of each configuration's traffic, memory and CPU time, with a bar under each figure. */
import type { MeasuredOverhead } from '../../../../harness/base/measured.ts';
import type { TableBlock, TableCell } from '../../../model.ts';
import { buildCostTable } from '../../../sections/overhead.ts';
import { type Html, html } from '../../markup.ts';
import type { RunPageContext } from '../page.ts';

/** Returns undefined if the run measured no detector. */
export function renderCostTables(
  { mainGroups }: RunPageContext,
  measured: MeasuredOverhead | undefined,
): Html | undefined {
  // A configuration costs the same in every project.
  const groups = new Map(
    mainGroups.map((group) => [group.configurations.map(({ label }) => label).join(), group]),
  );
  const tables = [...groups.values()].flatMap((group) => buildCostTable(group, measured) ?? []);
  return tables.length > 0 ? html`${tables.map(renderTable)}` : undefined;
}

function renderTable({ columns, rows, notes = [] }: TableBlock): Html {
  const renderCell = ({ text, bar }: TableCell): Html =>
    html`<td>${text}${rows.length > 1 && bar !== undefined && html`<i aria-hidden="true" style="width:${Math.ceil(100 * bar)}%"></i>`}</td>`;
  const body = rows.map(
    ({ cells: [name, ...figures] }) =>
      html`<tr><th scope="row">${name!.text}</th>${figures.map(renderCell)}</tr>\n`,
  );
  return html`<table class="costs"><thead><tr>${columns.map(({ head }) => html`<th scope="col">${head}</th>`)}</tr></thead>
<tbody>${body}</tbody></table><p class="say">${notes.join(' ')}</p>`;
}
