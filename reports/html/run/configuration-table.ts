/**
 * The "Configurations" section of the run page: a table with the values behind the charts, for the most
 * important configurations.
 */
import { showsOnlyLeadership } from '../../../harness/judge/scoring/leadership/leads-only.ts';
import { buildConfigurationTables } from '../../sections/configuration-table.ts';
import { type Html, html } from '../markup.ts';
import { renderCurrentConfigurationForm } from './advice.ts';
import {
  type DisplayedScenarioGroup,
  isSingleSystemRun,
  type RunPageContext,
  renderForEachGroup,
} from './page.ts';
import { renderCompactTable, renderResponsiveTable } from './stacked.ts';

export function renderConfigurationsSection(page: RunPageContext): Html {
  const { groups } = page;
  const hasTimesToCompare = groups.some(
    ({ configurations }) => configurations.filter(({ slowest }) => slowest !== null).length > 1,
  );
  const isLeadsOnly = showsOnlyLeadership(page.result.scenarios);
  if (!isLeadsOnly && groups.every(({ configurations }) => configurations.length < 2)) return html``;
  return html`<section aria-labelledby="trades:"><h2 id="trades:">${chooseConfigurationsHeading(page)}</h2>
<div class="trades"><div>${renderForEachGroup(page, renderGroupTables)}</div>${hasTimesToCompare && renderCurrentConfigurationForm(page)}</div></section>`;
}

export function chooseConfigurationsHeading(page: RunPageContext): string {
  if (showsOnlyLeadership(page.result.scenarios)) return 'Leadership';
  return isSingleSystemRun(page) ? 'System and model' : 'Configurations';
}

/** Renders the tables of a group without their titles, because the group's heading replaces them. */
function renderGroupTables(group: DisplayedScenarioGroup): Html {
  const comparesDetectors = group.cluster !== 'real' && group.configurations.every(({ cluster }) => !cluster);
  const renderTable = comparesDetectors ? renderCompactTable : renderResponsiveTable;
  return html`${buildConfigurationTables(group, 'below').map(({ title: _, ...table }) => renderTable(table))}`;
}
