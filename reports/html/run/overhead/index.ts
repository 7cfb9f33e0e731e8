/** The "Overhead" section of the run page: traffic, CPU time and memory. */

import { type Html, html } from '../../markup.ts';
import type { RunPage } from '../page.ts';
import { renderHeartbeatWireCostCard, renderProcessOverheadCard } from './cards.ts';
import { renderLinkTrafficTable } from './links.ts';
import { chooseInitialClusterSize, renderClusterSizeInput } from './nodes.ts';
import { renderPatternTrafficTable } from './patterns.ts';

/**
 * Renders the overhead section. The result is empty if the run counted no traffic, as with real systems and
 * replayed traces.
 */
export function renderOverheadSection(run: RunPage): Html {
  const page = run.own;
  const nodes = chooseInitialClusterSize(page.result.scenarios);
  const links = renderLinkTrafficTable(run, nodes);
  const patterns = renderPatternTrafficTable(page);
  if (!links && !patterns) return html``;
  const shouldExtrapolate = links !== undefined;
  return html`<section class="overhead" aria-labelledby="overhead:"><div class="top"><h2 id="overhead:">Overhead</h2>${shouldExtrapolate && renderClusterSizeInput(nodes)}</div>
${links}${patterns}
<div class="cards">${renderHeartbeatWireCostCard(page)}${renderProcessOverheadCard(page)}</div></section>`;
}
