/** The "Overhead" section of the run page: traffic, CPU time and memory. */

import type { MeasuredOverhead } from '../../../../harness/base/measured.ts';
import { type Html, html } from '../../markup.ts';
import type { RunPage } from '../page.ts';
import { renderHeartbeatWireCostCard, renderProcessOverheadCard } from './cards.ts';
import { renderCostTables } from './costs.ts';
import { renderLinkTrafficTable } from './links.ts';
import { chooseInitialClusterSize, renderClusterSizeInput } from './nodes.ts';
import { renderPatternTrafficTable } from './patterns.ts';

/** Renders the overhead section. The result is empty if the run counted no traffic and measured no detector. */
export function renderOverheadSection(run: RunPage, measured: MeasuredOverhead | undefined): Html {
  const page = run.own;
  const nodes = chooseInitialClusterSize(page.result.scenarios);
  const links = renderLinkTrafficTable(run, nodes);
  const patterns = renderPatternTrafficTable(page);
  const costs = renderCostTables(page, measured);
  if (!links && !patterns && !costs) return html``;
  const shouldExtrapolate = links !== undefined;
  return html`<section class="overhead" aria-labelledby="overhead:"><div class="top"><h2 id="overhead:">Overhead</h2>${shouldExtrapolate && renderClusterSizeInput(nodes)}</div>
${costs}${links}${patterns}
<div class="cards">${renderHeartbeatWireCostCard(page)}${renderProcessOverheadCard(page)}</div></section>`;
}
