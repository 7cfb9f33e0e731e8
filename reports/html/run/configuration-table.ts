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
import { renderResponsiveTable } from './stacked.ts';

export function renderConfigurationsSection(page: RunPageContext): Html {
  const { groups } = page;
  const hasTimesToCompare = groups.some(
    ({ configurations }) => configurations.filter(({ slowest }) => slowest !== null).length > 1,
  );
  const isLeadsOnly = showsOnlyLeadership(page.result.scenarios);
  if (!isLeadsOnly && groups.every(({ configurations }) => configurations.length < 2)) return html``;
  const heading = isSingleSystemRun(page) ? 'System and model' : 'Configurations';
  return html`<section aria-labelledby="trades:"><h2 id="trades:">${isLeadsOnly ? 'Leadership' : heading}</h2>
<div class="trades"><div>${renderForEachGroup(page, renderGroupTables)}</div>${hasTimesToCompare && renderCurrentConfigurationForm(page)}</div></section>`;
}

/** Renders the tables of a group without their titles, because the group's heading replaces them. */
function renderGroupTables(group: DisplayedScenarioGroup): Html {
  return html`${buildConfigurationTables(group, 'below').map(({ title: _, ...table }) => renderResponsiveTable(table))}`;
}
